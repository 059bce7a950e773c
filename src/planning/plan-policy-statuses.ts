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

/** Says what the status of every policy should be; the same object while nothing of it changed. */
export class PolicyStatusPlanner {
  readonly #controllerName: string;
  readonly #statuses = new Memo<PlannedStatus>();

  constructor(controllerName: string) {
    this.#controllerName = controllerName;
  }

  plan(policies: Policies): {
    readonly statuses: readonly PlannedStatus[];
    readonly events: readonly PlannedEvent[];
  } {
    const events: PlannedEvent[] = [];
    const plan = (
      node: BackendTlsNode | CachePolicyNode | TricksterTrafficNode,
      all: readonly AncestorStatus[],
    ): PlannedStatus => {
      events.push(...policyEvents(node, all));
      const ancestors = all.slice(0, MAX_ANCESTORS);
      const { ref, generation } = node;
      // The result is compared as a whole, so that equal entries are the same as in the pass before.
      return this.#statuses.get(`${ref.kind}/${node.id}`, [node, ancestors], () => ({
        object: ref,
        generation,
        status: { shape: 'policy', ancestors },
      }));
    };
    const { backendTls: tls, backendUse, cacheResolution, cacheReach, tricksterTraffic } = policies;
    const statuses = [
      ...tls.policies.map((node) =>
        plan(node, backendTlsAncestors(node, tls, backendUse, this.#controllerName)),
      ),
      ...policies.cache.map((node) =>
        plan(node, cachePolicyAncestors(node, cacheResolution, cacheReach, this.#controllerName)),
      ),
      ...tricksterTraffic.policies.map((node) =>
        plan(node, tricksterTrafficAncestors(node, tricksterTraffic, this.#controllerName)),
      ),
    ];
    this.#statuses.endGeneration();
    return { statuses, events };
  }
}
