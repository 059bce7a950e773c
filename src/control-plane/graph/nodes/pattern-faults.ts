import type { KubernetesObject } from '../../apis/meta.js';
import { patternKeyOf } from '../conflicts/namespace-patterns.js';
import type { Scope } from '../context.js';
import type { RuleFault } from './http-rule.js';
import { type MatchingRule, patternsOfRule } from './patterns-of.js';

/** The fault of a rule whose patterns do not fit the limit of its namespace. Rules without patterns are not affected. */
export function findPatternOverflow(
  kind: 'HTTPRoute' | 'GRPCRoute',
  route: KubernetesObject,
  rule: MatchingRule,
  { lookup }: Scope,
): RuleFault | undefined {
  if (patternsOfRule(rule).length === 0) return undefined;
  const overflow = lookup.find('patternOverflows', patternKeyOf(kind, route));
  return overflow === undefined
    ? undefined
    : { reason: 'UnsupportedValue', cause: `matches: ${overflow}`, dropsPatterns: true };
}
