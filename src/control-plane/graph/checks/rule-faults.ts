import type { RuleFault } from '../nodes/http-rule.js';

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
