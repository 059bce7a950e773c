/**
 * Diff: what a change of manifests does to traffic.
 *
 * In: two translations. Out: findings, each with a request that shows it. Requests are routed with the engine's own tables.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { ADDRESS_SCOPES, type AddressScope } from '../../control-plane/graph/addresses/address-scope.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import type { StatusPlan } from '../../control-plane/planning/status-plan.js';
import type { Translation } from '../../control-plane/translation/translation.js';
import { compareConditions } from './compare-conditions.js';
import { compareSocket } from './compare-socket.js';
import { FindingSet } from './finding-set.js';
import type { Diff } from './finding.js';
import { Side } from './side.js';

const DESCRIPTIONS: Readonly<Record<AddressScope, string>> = {
  cluster: 'a cluster IP',
  private: 'an internal address',
  dedicated: 'an address of its own Gateway',
  shared: 'the address that all Gateways share',
};

/** The widest address of a route. */
interface Exposure {
  readonly scope: AddressScope;
  readonly parent: string;
}

/** Reports the routes that more clients can reach than before, because their Gateway or its address has changed. */
function compareAddresses(before: StatusPlan, after: StatusPlan, findings: FindingSet): void {
  const old = exposuresOf(before);
  for (const [subject, now] of exposuresOf(after)) {
    const was = old.get(subject);
    if (!was || !isWider(now, was)) continue;
    const message = `moves to a wider address: from ${describe(was)} to ${describe(now)}`;
    findings.add({ kind: 'unprotected', subject, paths: [], message });
  }
}

function describe({ scope, parent }: Exposure): string {
  return `${DESCRIPTIONS[scope]} (${parent})`;
}

function isWider(a: Exposure, b: Exposure): boolean {
  return ADDRESS_SCOPES.indexOf(a.scope) > ADDRESS_SCOPES.indexOf(b.scope);
}

function nameOf({
  kind = '',
  namespace = '',
  name,
}: {
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
}): string {
  return `${kind} ${namespace}/${name}`;
}

/** By route. */
function exposuresOf(plan: StatusPlan): ReadonlyMap<string, Exposure> {
  const scopes = new Map<string, AddressScope>();
  for (const { object, status } of plan)
    if (status.shape === 'gateway' || status.shape === 'listenerset')
      scopes.set(nameOf(object), status.scope ?? 'shared');

  const exposures = new Map<string, Exposure>();
  for (const { object, status } of plan) {
    for (const { parentRef, conditions } of status.shape === 'route' ? status.parents : []) {
      const parent = nameOf(parentRef);
      const [scope, known] = [scopes.get(parent), exposures.get(nameOf(object))];
      if (scope === undefined || conditions.some((one) => one.type === 'Accepted' && isBad(one))) continue;
      if (!known || isWider({ scope, parent }, known)) exposures.set(nameOf(object), { scope, parent });
    }
  }
  return exposures;
}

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
