import { detailed } from '../../../../shared/causes/problem-message.js';
import { perObject } from '../../../../shared/util/lazy.js';
import { routeConditions } from '../../conditions/route.js';
import type { ResolvedRoute } from '../../nodes/route.js';
import type { Policies } from '../policies.js';
import {
  type Closure,
  policiesAt,
  RuleClosures,
  type RoutesWithPolicies,
  withConditions,
} from '../rule-closures.js';

/** Reports a policy that a restore has not brought back on the routes that it closes, because it has no status of its own. */
export class UnrestoredPolicies {
  readonly #closures = new RuleClosures();

  apply(input: RoutesWithPolicies): RoutesWithPolicies {
    if (awaitedIn(input.policies.tricksterTraffic.policies).length === 0) return input;
    const reported = [...input.routes].flatMap((route) => {
      const closures = closuresOf(route, input.policies);
      if (closures.length === 0) return [];
      return {
        resolved: withConditions(route, closures, routeConditions.requiredPolicyMissing),
        closures: [],
      };
    });
    return this.#closures.apply(input, reported);
  }

  endGeneration(): void {
    this.#closures.endGeneration();
  }
}

const awaitedIn = perObject((policies: Policies['tricksterTraffic']['policies']) =>
  [...policies.values()].filter(({ node }) => node.isAwaited),
);

function closuresOf({ route, parents }: ResolvedRoute, policies: Policies): readonly Closure[] {
  if (route.kind !== 'HTTPRoute' && route.kind !== 'GRPCRoute') return [];
  const listeners = parents.flatMap(({ attached }) => attached.map(({ listener }) => listener));
  return listeners.flatMap((listener) =>
    route.rules.rules.flatMap(({ index }) =>
      policiesAt(route.key, { listener, index }, policies)
        .filter(({ isAwaited }) => isAwaited)
        .map(({ id }) => {
          const cause = `TricksterTrafficPolicy ${id} is missing since the cluster was restored`;
          return { listener, index, reason: detailed(cause, { id: 'PolicyNotRestored' }) };
        }),
    ),
  );
}
