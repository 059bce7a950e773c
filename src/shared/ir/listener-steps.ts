import type { HttpRoute, ListenerFilters } from './http.js';
import { controlsOf, isTricksterFilter, type RuleStep, stepsOf } from './request-order.js';

/**
 * The steps that run before route matching. A ListenerSet's filters must not get what the Gateway's TricksterFilters
 * remove. Those cannot deny the request yet, because its route may be exempt from them.
 *
 * @param routes those of the host.
 */
export function listenerSteps(
  { level, filters }: ListenerFilters,
  routes: readonly HttpRoute[],
): readonly RuleStep[] {
  const rules = level === 'listener-set' ? routes.flatMap((route) => route.rules) : [];
  const prechecks = rules
    .flatMap((rule) => controlsOf(stepsOf(rule)))
    .filter((control) => isTricksterFilter(control) && control.owner === 'gateway')
    .map((filter): [string, RuleStep] => [filter.key, { ...filter, precheck: 'removals' }]);
  return [...new Map(prechecks).values(), ...stepsOf({ filters })];
}
