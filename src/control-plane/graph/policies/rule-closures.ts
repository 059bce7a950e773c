import { joinMessages, type Message, messageText } from '../../../shared/causes/problem-message.js';
import type { List } from '../../../shared/util/collections/list.js';
import { updateSorted } from '../../../shared/util/collections/update-sorted.js';
import { StableValues } from '../memory/memo.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import type { ResolvedRoute } from '../nodes/route.js';
import { updateRules } from './affected-routes.js';
import type { Policies } from './policies.js';
import { sectionOf } from './policy-target.js';
import { hasOwnPolicies, type RuleTraffic } from './trickster-traffic/trickster-traffic-resolver.js';
import type { Condition } from '../../apis/meta.js';

/** A rule that fails closed on a listener. */
export interface Closure {
  readonly listener: ListenerNode;
  readonly index: number;
  readonly reason: Message;
}

export interface ClosedRoute {
  /** The route with the conditions that report its closures. */
  readonly resolved: ResolvedRoute;
  readonly closures: readonly Closure[];
}

export interface RoutesWithPolicies {
  readonly routes: List<ResolvedRoute>;
  readonly policies: Policies;
}

/** Makes rules respond with 500, for reasons that are known only after the policies are resolved. */
export class RuleClosures {
  readonly #routes = new StableValues<ResolvedRoute>();
  readonly #rules = new StableValues<readonly RuleTraffic[]>();

  apply({ routes, policies }: RoutesWithPolicies, closed: readonly ClosedRoute[]): RoutesWithPolicies {
    if (closed.length === 0) return { routes, policies };
    const changed = new Map<string, ResolvedRoute>();
    const closedRules = new Map<string, Map<string, readonly RuleTraffic[]>>();
    for (const { resolved, closures } of closed) {
      const { key } = resolved.route;
      changed.set(key, this.#routes.keep(key, resolved));
      for (const [gateway, own] of Map.groupBy(closures, ({ listener }) => listener.gateway)) {
        const ofGateway = closedRules.get(gateway) ?? new Map<string, readonly RuleTraffic[]>();
        const rules = closeRules(key, gateway, own, policies);
        closedRules.set(gateway, ofGateway.set(key, this.#rules.keep(`${key}@${gateway}`, rules)));
      }
    }
    const { tricksterTraffic } = policies;
    return {
      routes: updateSorted(routes, changed, ({ route }) => route.key),
      policies: {
        ...policies,
        tricksterTraffic: { ...tricksterTraffic, rules: updateRules(tricksterTraffic.rules, closedRules) },
      },
    };
  }

  endGeneration(): void {
    this.#routes.endGeneration();
    this.#rules.endGeneration();
  }
}

/** The TricksterTrafficPolicies that apply to a rule on a listener. */
export function policiesAt(
  route: string,
  { listener, index }: Omit<Closure, 'reason'>,
  policies: Policies,
): RuleTraffic['policies'] {
  const section = sectionFor(listener, policies);
  const traffic = policies.tricksterTraffic.rules.get(listener.gateway)?.get(route);
  return traffic?.find((one) => one.index === index && one.section === section)?.policies ?? [];
}

function sectionFor(listener: ListenerNode, { tricksterTraffic }: Policies): string | undefined {
  return hasOwnPolicies(listener, tricksterTraffic.byTarget) ? sectionOf(listener) : undefined;
}

function closeRules(
  route: string,
  gateway: string,
  closures: readonly Closure[],
  policies: Policies,
): readonly RuleTraffic[] {
  const before = policies.tricksterTraffic.rules.get(gateway)?.get(route) ?? [];
  const rules = new Map(before.map((rule) => [`${rule.index} ${rule.section ?? ''}`, rule]));
  for (const { listener, index, reason } of closures) {
    const section = sectionFor(listener, policies);
    const key = `${index} ${section ?? ''}`;
    const open = { index, ...(section !== undefined && { section }), policies: [], levels: [] };
    rules.set(key, { ...(rules.get(key) ?? open), refusal: messageText(reason) });
  }
  return [...rules.values()];
}

/** Reports the closures in ResolvedRefs of the parents that they concern. */
export function withConditions(
  resolved: ResolvedRoute,
  closures: readonly Closure[],
  toCondition: (message: Message) => Condition,
): ResolvedRoute {
  const parents = resolved.parents.map((parent) => {
    const own = closures.filter(({ listener }) => parent.attached.some((one) => one.listener === listener));
    if (own.length === 0) return parent;
    const conditions = parent.conditions.map((condition) => {
      if (condition.type !== 'ResolvedRefs') return condition;
      const others = condition.status === 'False' ? [condition] : [];
      return toCondition(joinMessages([...own.map(({ reason }) => reason), ...others]));
    });
    return { ...parent, conditions };
  });
  return { ...resolved, parents };
}
