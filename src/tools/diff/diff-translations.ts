/**
 * Diff: what a change of manifests does to traffic.
 *
 * In: two translations. Out: findings, each with a request that shows it. Requests are routed with the engine's own tables.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { compareAddresses } from './compare-addresses.js';
import { compareConditions } from './compare-conditions.js';
import { compareSocket } from './compare-socket.js';
import { FindingSet } from './finding-set.js';
import type { Diff } from './finding.js';
import { Side } from './side.js';

/** A translation with the Services of its input, whose selectors decide where requests will go. */
type Version = Translation & { readonly services: ClusterSnapshot['Service'] };

export function diffTranslations(before: Version, after: Version): Diff {
  const sides = [
    new Side(before.configuration, before.services),
    new Side(after.configuration, after.services),
  ] as const;
  const findings = new FindingSet();
  for (const name of new Set(sides.flatMap(({ sockets }) => [...sockets.keys()])))
    compareSocket(name, sides, findings);
  compareAddresses(before.statuses, after.statuses, findings);
  compareConditions(before.statuses, after.statuses, findings);
  return findings.toDiff();
}
