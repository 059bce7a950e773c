import { Memo } from '../graph/memory/memo.js';
import type { Policies } from '../graph/policies/policies.js';
import { cachePolicyAncestors, policyEvents } from './policy-statuses.js';
import { backendTlsAncestors } from './backend-tls-ancestors.js';
import { tricksterTrafficAncestors } from './trickster-traffic-ancestors.js';
import type { PlannedEvent } from './events.js';
import type { AncestorStatus, PlannedStatus } from './status-plan.js';
import type { BackendTlsNode } from '../graph/policies/backend-tls-policy.js';
import type { CachePolicyNode } from '../graph/policies/cache-policy.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';

/** The API server takes no more of them. */
const MAX_ANCESTORS = 16;

interface PlannedPolicy {
  readonly status: PlannedStatus;
  readonly events: readonly PlannedEvent[];
}

/** Says what the status of every policy should be; the same object while nothing of it changed. */
export class PolicyStatusPlanner {
  readonly #controllerName: string;
  readonly #planned = new Memo<PlannedPolicy>();

  constructor(controllerName: string) {
    this.#controllerName = controllerName;
  }

  plan(policies: Policies): {
    readonly statuses: readonly PlannedStatus[];
    readonly events: readonly PlannedEvent[];
  } {
    const { backendTls: tls, backendUse, cacheResolution, cacheReach, tricksterTraffic } = policies;
    const controller = this.#controllerName;
    const planned = [
      ...tls.policies.map((node) =>
        this.#planOne(node, [policies], () => backendTlsAncestors(node, tls, backendUse, controller)),
      ),
      ...policies.cache.map((node) =>
        this.#planOne(
          node,
          [cacheResolution, ...marksOf(node, cacheReach.reached, cacheReach.effective, cacheReach.caching)],
          () => cachePolicyAncestors(node, cacheResolution, cacheReach, controller),
        ),
      ),
      ...tricksterTraffic.policies.map((node) => {
        const verdicts = (tricksterTraffic.accepted.get(node) ?? []).map(({ message }) => message);
        return this.#planOne(node, [...verdicts, ...marksOf(node, tricksterTraffic.reached)], () =>
          tricksterTrafficAncestors(node, tricksterTraffic, controller),
        );
      }),
    ];
    this.#planned.endGeneration();
    return { statuses: planned.map(({ status }) => status), events: planned.flatMap(({ events }) => events) };
  }

  /** @param inputs what its ancestors depend on besides the policy itself. */
  #planOne(
    node: BackendTlsNode | CachePolicyNode | TricksterTrafficNode,
    inputs: readonly unknown[],
    ancestorsOf: () => readonly AncestorStatus[],
  ): PlannedPolicy {
    const { ref, generation } = node;
    return this.#planned.get(`${ref.kind}/${node.id}`, [node, ...inputs], () => {
      const all = ancestorsOf();
      return {
        status: {
          object: ref,
          generation,
          status: { shape: 'policy', ancestors: all.slice(0, MAX_ANCESTORS) },
        },
        events: policyEvents(node, all),
      };
    });
  }
}

/** Which of the sets each target is in. */
function marksOf(
  { targets }: CachePolicyNode | TricksterTrafficNode,
  ...sets: readonly ReadonlySet<string>[]
): readonly boolean[] {
  return targets.flatMap(({ key }) => sets.map((set) => set.has(key)));
}
