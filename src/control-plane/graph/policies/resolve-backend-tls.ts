import { sortedBy } from '../../../shared/util/collections/collections.js';
import type { BackendTlsPolicy } from '../../apis/gateway/backend-tls-policy.js';
import { compareAge } from '../conflicts/precedence.js';
import type { GraphContext, Rows } from '../context.js';
import { RecordedMemo, type Tables } from '../memory/lookup.js';
import { GraphCaches } from '../memory/graph-caches.js';
import { Memo } from '../memory/memo.js';
import { resolveBackendTlsPolicy } from './backend-tls-policy.js';
import type { BackendTlsNode, BackendTlsTarget, ServiceTls } from './backend-tls-node.js';

/** Which policy applies to each Service and port. */
export interface BackendTlsResolution {
  /** Sorted by `namespace/name`. */
  readonly policies: readonly BackendTlsNode[];
  /** Winners by `namespace/name` of the Service. */
  readonly winners: ReadonlyMap<string, ServiceTls>;
}

/** Resolves BackendTLSPolicies and compares them with each other. */
export class BackendTlsResolver {
  readonly #context: GraphContext;
  readonly #caches = new GraphCaches();
  readonly #nodes = this.#caches.keep(new RecordedMemo<Rows, BackendTlsNode>());
  readonly #winners = this.#caches.keep(new Memo<BackendTlsResolution['winners']>());

  constructor(context: GraphContext) {
    this.#context = context;
  }

  resolve(policies: ReadonlyMap<string, BackendTlsPolicy>, tables: Tables<Rows>): BackendTlsResolution {
    const nodes = sortedBy(policies, ([key]) => key).map(([key, policy]) =>
      this.#nodes.get(key, [policy], tables, (lookup) =>
        resolveBackendTlsPolicy(policy, { ...this.#context, lookup }),
      ),
    );
    return { policies: nodes, winners: this.#winners.get('all', nodes, () => findWinners(nodes)) };
  }

  endGeneration(): void {
    this.#caches.endGeneration();
  }
}

/**
 * The oldest policy wins each target. An invalid policy keeps its target, because a newer one might trust
 * servers that the older one does not.
 */
function findWinners(nodes: readonly BackendTlsNode[]): BackendTlsResolution['winners'] {
  const winners = new Map<string, ServiceTls>();
  for (const policy of [...nodes].sort(compareAge)) {
    for (const { service, sectionName } of policy.targets) {
      const known = winners.get(service) ?? [];
      if (known.every((one) => one.sectionName !== sectionName))
        winners.set(service, [...known, { sectionName, policy }]);
    }
  }
  return winners;
}

/** The policy that has exactly this target. */
export function winnerOfTarget(
  { service, sectionName }: BackendTlsTarget,
  { winners }: BackendTlsResolution,
): BackendTlsNode | undefined {
  return winners.get(service)?.find((one) => one.sectionName === sectionName)?.policy;
}

/** The policy for a port of a Service. A policy for the port overrides one for the whole Service. */
export function backendTlsOf(policies: ServiceTls | undefined, portName: string): BackendTlsNode | undefined {
  const find = (name: string | undefined): BackendTlsNode | undefined =>
    policies?.find(({ sectionName }) => sectionName === name)?.policy;
  return (portName === '' ? undefined : find(portName)) ?? find(undefined);
}
