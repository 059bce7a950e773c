/** Resolves `targetSelectors` to `targetRefs`, so that everything else knows only one way to name a target. */

import { aboutField, type Message, messageText } from '../../../shared/causes/problem-message.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { perObject } from '../../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import { parentRefsOf } from '../../apis/gateway/default-gateways.js';
import type { KubernetesObject } from '../../apis/meta.js';
import type { PolicyTargetRef } from '../../apis/policy/policy-targets.js';
import type { TricksterTrafficPolicy } from '../../apis/policy/traffic/trickster-traffic-policy.js';
import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import type { Checked } from '../checks/checked.js';
import { Memo, sameItems } from '../memory/memo.js';
import { selects } from '../references/label-selector.js';

type Policy = TricksterTrafficPolicy | TricksterCachePolicy;
interface Selecting {
  readonly metadata: Policy['metadata'];
  readonly spec: Pick<TricksterTrafficPolicy['spec'], 'targetRefs' | 'targetSelectors'>;
}

const SELECTABLE_KINDS = ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute', 'Ingress'] as const;

/** The objects that the selectors of a policy match and its `targetRefs` do not name, sorted. */
export function selectedTargets(
  { metadata, spec }: Selecting,
  cluster: ClusterSnapshot,
): readonly PolicyTargetRef[] {
  const { targetRefs = [], targetSelectors = [] } = spec;
  return SELECTABLE_KINDS.flatMap((kind) => {
    const selectors = targetSelectors.filter((selector) => selector.kind === kind);
    if (selectors.length === 0) return [];
    const names = (byNamespace(cluster[kind]).get(metadata.namespace) ?? [])
      .filter((object) => selectors.some((selector) => selects(selector, object.metadata.labels ?? {})))
      .map((object) => object.metadata.name);
    return names
      .filter(
        (name) =>
          !targetRefs.some((ref) => ref.kind === kind && ref.name === name && ref.sectionName === undefined),
      )
      .sort()
      .map((name) => ({ kind, name }));
  });
}

export interface WithUnmatchedSelectors {
  /** A warning for each selector that matches nothing. */
  readonly unmatchedSelectors?: readonly Message[];
}

/** Selectors that differ only in their kind count as one, because a policy may provide for kinds that are not in use. */
function unmatchedSelectorsOf(
  { metadata: { namespace }, spec }: Selecting,
  cluster: ClusterSnapshot,
): readonly Message[] {
  const selectors = (spec.targetSelectors ?? []).map((selector) => ({
    kind: selector.kind,
    labels: JSON.stringify([selector.matchLabels, selector.matchExpressions]),
    isMatched: SELECTABLE_KINDS.filter((kind) => kind === selector.kind)
      .flatMap((kind) => byNamespace(cluster[kind]).get(namespace) ?? [])
      .some((object) => selects(selector, object.metadata.labels ?? {})),
  }));
  return selectors.flatMap(({ kind, labels }, index) =>
    selectors.some((other) => other.isMatched && other.labels === labels)
      ? []
      : [
          aboutField(
            `spec.targetSelectors[${index}]`,
            `matches no ${kind} in namespace ${namespace}; check its labels`,
          ),
        ],
  );
}

const byNamespace = perObject((objects: ReadonlyMap<string, KubernetesObject>) =>
  Map.groupBy(objects.values(), ({ metadata }) => metadata.namespace),
);

/** Adds the selected objects to the `targetRefs` of policies. A policy keeps its identity while its targets do. */
export class SelectedTargets {
  readonly #traffic: KindSelection<TricksterTrafficPolicy>;
  readonly #cache: KindSelection<TricksterCachePolicy>;

  constructor(controllerName: string) {
    this.#traffic = new KindSelection(controllerName);
    this.#cache = new KindSelection(controllerName);
  }

  addTo(cluster: ClusterSnapshot): ClusterSnapshot {
    const traffic = this.#traffic.of(cluster.TricksterTrafficPolicy, cluster);
    const cache = this.#cache.of(cluster.TricksterCachePolicy, cluster);
    if (traffic === cluster.TricksterTrafficPolicy && cache === cluster.TricksterCachePolicy) return cluster;
    return { ...cluster, TricksterTrafficPolicy: traffic, TricksterCachePolicy: cache };
  }
}

class KindSelection<P extends Policy> {
  readonly #controllerName: string;
  readonly #selecting = new Map<string, P>();
  readonly #resolved = new Memo<P>();
  #given: ReadonlyMap<string, P> = new Map();
  #inputs: readonly unknown[] = [];
  #result: ReadonlyMap<string, P> = new Map();

  constructor(controllerName: string) {
    this.#controllerName = controllerName;
  }

  of(policies: ReadonlyMap<string, P>, cluster: ClusterSnapshot): ReadonlyMap<string, P> {
    const changes = new Map([...changedKeys(this.#given, policies)].map((key) => [key, policies.get(key)]));
    this.#given = policies;
    for (const [key, policy] of changes) {
      if (policy?.spec.targetSelectors) this.#selecting.set(key, policy);
      else this.#selecting.delete(key);
    }
    if (this.#selecting.size === 0) return (this.#result = policies);
    const inputs = [policies, cluster.GatewayClass, ...SELECTABLE_KINDS.map((kind) => cluster[kind])];
    if (sameItems(this.#inputs, inputs) && changes.size === 0) return this.#result;
    this.#inputs = inputs;
    for (const [key, policy] of this.#selecting) {
      const resolved = this.#resolve(key, policy, cluster);
      if (resolved !== this.#result.get(key) || changes.has(key)) changes.set(key, resolved);
    }
    this.#resolved.endGeneration();
    return (this.#result = changes.size === 0 ? this.#result : updateMap(this.#result, changes));
  }

  #resolve(key: string, policy: Checked<P, unknown>, cluster: ClusterSnapshot): P {
    const selected = selectedTargets(policy, cluster).filter(
      (target) => !this.#isOfOthers(target, policy.metadata.namespace, cluster),
    );
    const unmatchedSelectors = unmatchedSelectorsOf(policy, cluster);
    const inputs = [
      policy,
      ...unmatchedSelectors.map(messageText),
      ...selected.map(({ kind, name }) => `${kind}/${name}`),
    ];
    return this.#resolved.get(key, inputs, () => ({
      ...policy,
      unmatchedSelectors,
      // The check of the reconciler has the targets without the selected ones.
      check: undefined,
      spec: { ...policy.spec, targetRefs: [...(policy.spec.targetRefs ?? []), ...selected] },
    }));
  }

  /** During a migration, a selector also matches the objects of the old gateway. The policy is not at fault for those. */
  #isOfOthers({ kind, name }: PolicyTargetRef, namespace: string, cluster: ClusterSnapshot): boolean {
    const isForeign = (id: string): boolean => {
      const className = cluster.Gateway.get(id)?.spec.gatewayClassName;
      return (
        className !== undefined &&
        cluster.GatewayClass.get(className)?.spec.controllerName !== this.#controllerName
      );
    };
    if (kind === 'Gateway') return isForeign(`${namespace}/${name}`);
    if (kind !== 'HTTPRoute' && kind !== 'GRPCRoute') return false;
    const route = cluster[kind].get(`${namespace}/${name}`);
    const parents = route ? parentRefsOf(route, cluster.Gateway.values()) : [];
    return (
      parents.length > 0 &&
      parents.every((ref) => ref.kind === 'Gateway' && isForeign(`${ref.namespace ?? namespace}/${ref.name}`))
    );
  }
}
