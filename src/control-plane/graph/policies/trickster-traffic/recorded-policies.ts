/**
 * The access policies in the record of hostnames. A restore can bring a route back long before its policy, so a recorded
 * policy that is not back yet is replaced by one that closes its targets.
 *
 * A line is `policy NAMESPACE/NAME TARGETS PROTOCOLS`, such as `policy shop/office HTTPRoute/shop,Gateway/edge/https all`.
 * The last word is `http` for a policy that leaves TCP, TLS and UDP open. A line that begins with `awaited` instead names
 * a policy that a restore has not brought back.
 */
import { parseNamespacedName } from '../../../../shared/formats/object-keys.js';
import { updateMap } from '../../../../shared/util/collections/versioned-map.js';
import { perObject } from '../../../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../../../apis/cluster-snapshot.js';
import { TRICKSTER_GROUP } from '../../../apis/groups.js';
import { KINDS } from '../../../apis/kinds.js';
import { keyOf, type KubernetesObject } from '../../../apis/meta.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { blockedNamespaces } from '../../../apis/source-gaps.js';
import { mayCheckAddress, restrictsAccess } from '../../checks/trickster-traffic-policy.js';
import { RESTORED_LINE } from '../../conflicts/host-record.js';

type Policy = TricksterTrafficPolicy & KubernetesObject;
type Policies = ClusterSnapshot['TricksterTrafficPolicy'];

const POLICY_LINES = /^(policy|awaited) ([^\s/]+\/\S+) (\S+) (all|http)$/gm;
const AWAITED_LINES = /^(awaited) ([^\s/]+\/\S+) (\S+) (all|http)$/gm;

/** Adds a policy that fails closed for each one that a restore has not brought back. */
export class AwaitedPolicies {
  #record = '';
  #recorded: readonly Policy[] = [];
  #completed: { readonly given: Policies; readonly result: Policies } | undefined;

  /** Returns the same policies for the same input, because passes compare them by identity. */
  addTo(cluster: ClusterSnapshot, record: string): ClusterSnapshot {
    if (record !== this.#record) {
      this.#record = record;
      this.#recorded = expectedPolicies(record);
      this.#completed = undefined;
    }
    if (this.#recorded.length === 0) return cluster;
    const given = cluster.TricksterTrafficPolicy;
    if (this.#completed?.given !== given) {
      const missing = this.#recorded.filter((policy) => !given.has(keyOf(policy)));
      const entries = missing.map((policy) => [keyOf(policy), policy] as const);
      this.#completed = { given, result: updateMap(given, entries) };
    }
    return { ...cluster, TricksterTrafficPolicy: this.#completed.result };
  }
}

/**
 * The lines that the record should have. A restored record lists only the missing policies, so that deleting one that is
 * back opens its route. A missing policy stays listed after the restore for as long as one of its targets exists.
 *
 * @param cluster with the selectors of policies resolved.
 */
export function planPolicyLines(
  record: string,
  cluster: ClusterSnapshot,
): { readonly awaited: readonly string[]; readonly present: readonly string[] } {
  const isRestored = record.startsWith(RESTORED_LINE);
  const policies: ReadonlyMap<string, Policy> = cluster.TricksterTrafficPolicy;
  const blocked = blockedNamespaces(cluster);
  const isUnknown = ({ metadata }: Policy): boolean => blocked.includes(metadata.namespace);
  const isMissing = (policy: Policy): boolean => {
    const found = policies.get(keyOf(policy));
    return !found || found.isAwaited === true;
  };
  const awaited = expectedPolicies(record).filter(
    (policy) => isMissing(policy) && (isRestored || isUnknown(policy) || hasTarget(policy, cluster)),
  );
  const unknown = blocked.length === 0 ? [] : policiesIn(record, POLICY_LINES).filter(isUnknown);
  const present = [
    ...[...policies.values()].filter(({ isAwaited }) => isAwaited !== true),
    ...unknown.filter((policy) => !policies.has(keyOf(policy))),
  ];
  return { awaited: linesOf('awaited', awaited), present: linesOf('policy', present) };
}

function expectedPolicies(record: string): readonly Policy[] {
  return policiesIn(record, record.startsWith(RESTORED_LINE) ? POLICY_LINES : AWAITED_LINES);
}

function policiesIn(record: string, lines: RegExp): readonly Policy[] {
  return Array.from(record.matchAll(lines), ([, , key = '', targets = '', protocols]) => ({
    apiVersion: `${TRICKSTER_GROUP}/v1alpha1` as const,
    kind: 'TricksterTrafficPolicy' as const,
    metadata: parseNamespacedName(key),
    spec: {
      targetRefs: targets.split(',').map((target) => {
        const [kind = '', name = '', sectionName] = target.split('/');
        return { kind, name, ...(sectionName !== undefined && { sectionName }) };
      }),
    },
    isAwaited: true,
    failsOnlyHttp: protocols === 'http',
  }));
}

function hasTarget({ metadata, spec: { targetRefs = [] } }: Policy, cluster: ClusterSnapshot): boolean {
  return targetRefs.some((ref) =>
    KINDS.some(({ kind }) => kind === ref.kind && cluster[kind].has(`${metadata.namespace}/${ref.name}`)),
  );
}

function linesOf(word: string, policies: readonly Policy[]): readonly string[] {
  return policies.flatMap((policy) => entryOf(policy).map((entry) => `${word} ${entry}\n`)).sort();
}

const entryOf = perObject((policy: Policy): readonly string[] => {
  const targets = (policy.spec.targetRefs ?? []).map(({ kind, name, sectionName }) =>
    [kind, name, ...(sectionName === undefined ? [] : [sectionName])].join('/'),
  );
  // The names of an invalid policy can be any text.
  const printable = targets.filter((target) => /^[\w./-]+$/.test(target));
  if (printable.length === 0 || !restrictsAccess(policy)) return [];
  return [`${keyOf(policy)} ${printable.join()} ${mayCheckAddress(policy) ? 'all' : 'http'}`];
});
