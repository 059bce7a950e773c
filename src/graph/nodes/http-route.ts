import type {
  HttpRoute,
  HttpRouteMatch,
  HttpRouteRetry,
  HttpRouteRule,
  HttpRouteTimeouts,
} from '../../apis/gateway/http-route.js';
import { trafficSettingsOf } from '../policies/backend-traffic-policy.js';
import type { Scope } from '../context.js';
import type { RuleFault, RuleNode, RulesVerdict } from './http-rule.js';
import { findHttpMatchFault } from './match-faults.js';
import { findSessionFault } from './session-fault.js';
import {
  findFiltersFault,
  findTimeoutsFault,
  findUnsupportedField,
  evaluateRules,
  resolveBackends,
  resolveFilters,
} from './rule.js';

export type HttpRuleNode = RuleNode<HttpRouteMatch, HttpRuleOptions>;

interface HttpRuleOptions {
  readonly timeouts?: HttpRouteTimeouts;
  readonly retry?: HttpRouteRetry;
}

export interface HttpRulesNode extends RulesVerdict {
  readonly rules: readonly HttpRuleNode[];
}

/** Checks the rules of an HTTPRoute and follows their references; parents play no part. */
export function examineHttpRules(route: HttpRoute, scope: Scope): HttpRulesNode {
  const rules = route.spec.rules.map((rule, index) => examineRule(rule, index, route, scope));
  return { rules, ...evaluateRules(rules) };
}

function examineRule(rule: HttpRouteRule, index: number, route: HttpRoute, scope: Scope): HttpRuleNode {
  const field = `spec.rules[${index}]`;
  const owner = { kind: 'HTTPRoute', namespace: route.metadata.namespace, field } as const;
  const backends = resolveBackends(rule.backendRefs ?? [], owner, scope);
  const traffic = trafficSettingsOf(backends, scope);
  const sessionPersistence = rule.sessionPersistence ?? traffic.sessionPersistence;
  const fault = findFault(rule, scope) ?? findUnsupportedField(route, field);
  return {
    index,
    ...(rule.name !== undefined && { name: rule.name }),
    matches: rule.matches,
    filters: resolveFilters(rule.filters ?? [], owner, scope),
    backends,
    options: {
      ...(rule.timeouts && { timeouts: rule.timeouts }),
      ...(rule.retry && { retry: rule.retry }),
    },
    ...(sessionPersistence && { sessionPersistence }),
    ...(traffic.retryBudget && { retryBudget: traffic.retryBudget }),
    ...(fault && { fault }),
  };
}

function findFault(rule: HttpRouteRule, { libraries }: Scope): RuleFault | undefined {
  for (const [index, match] of rule.matches.entries()) {
    const fault = findHttpMatchFault(match, `matches[${index}]`, libraries);
    if (fault) return fault;
  }
  const prefixOnly = rule.matches.every(({ path }) => path.type === 'PathPrefix');
  return (
    findFiltersFault(rule.filters ?? [], rule.backendRefs ?? [], prefixOnly) ??
    findTimeoutsFault(rule.timeouts ?? {}) ??
    findSessionFault(rule.sessionPersistence)
  );
}
