import type { TcpRoute, TlsRoute, UdpRoute } from '../../apis/gateway/stream-route.js';
import type { RuleFault } from '../nodes/http-rule.js';
import { findUnsupportedField } from '../nodes/rule.js';

/** The first fault of each rule of a route, by the index of the rule. */
export type RuleFaults = readonly (RuleFault | undefined)[];

/** Most routes are valid, and all of those share one result. */
const NO_FAULTS: RuleFaults = [];

export function ruleFaults<Rule>(
  rules: readonly Rule[],
  findFault: (rule: Rule, field: string) => RuleFault | undefined,
): RuleFaults {
  const faults = rules.map((rule, index) => findFault(rule, `spec.rules[${index}]`));
  return faults.some((fault) => fault !== undefined) ? faults : NO_FAULTS;
}

/** Finds the rules that use a restricting field of a newer API version. Such a rule forwards nothing. */
export function checkStreamRoute(route: TlsRoute | TcpRoute | UdpRoute): RuleFaults {
  return ruleFaults(route.spec.rules, (_rule, field) => findUnsupportedField(route, field));
}
