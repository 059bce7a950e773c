import type { GrpcRoute, GrpcRouteMatch, GrpcRouteRule } from '../../apis/gateway/grpc-route.js';
import { trafficSettingsOf } from '../policies/backend-traffic-policy.js';
import type { Scope } from '../context.js';
import type { RuleNode, RulesVerdict } from './http-rule.js';
import { evaluateRules, resolveBackends, resolveFilters } from './rule.js';
import type { Checked } from '../checks/checked.js';
import { checkGrpcRoute, type RuleFaults } from '../checks/route-rules.js';
import { findPatternOverflow } from './pattern-faults.js';

export type GrpcRuleNode = RuleNode<GrpcRouteMatch, NoOptions>;

type NoOptions = Readonly<Record<string, never>>;

export interface GrpcRulesNode extends RulesVerdict {
  readonly rules: readonly GrpcRuleNode[];
}

/** Resolves the references in the rules of a GRPCRoute; parents play no part. */
export function resolveGrpcRules(route: Checked<GrpcRoute, RuleFaults>, scope: Scope): GrpcRulesNode {
  const faults = route.check ?? checkGrpcRoute(route, scope.libraries);
  const rules = (route.spec.rules ?? []).map((rule, index) => {
    const node = resolveRule(rule, index, route, scope);
    const fault = findPatternOverflow('GRPCRoute', route, rule, scope) ?? faults[index];
    return fault ? { ...node, fault } : node;
  });
  return { rules, ...evaluateRules(rules) };
}

function resolveRule(rule: GrpcRouteRule, index: number, route: GrpcRoute, scope: Scope): GrpcRuleNode {
  const field = `spec.rules[${index}]`;
  const owner = { kind: 'GRPCRoute', namespace: route.metadata.namespace, field } as const;
  const backends = resolveBackends(rule.backendRefs ?? [], owner, scope);
  const traffic = trafficSettingsOf(backends, scope);
  const sessionPersistence = rule.sessionPersistence ?? traffic.sessionPersistence;
  return {
    index,
    ...(rule.name !== undefined && { name: rule.name }),
    matches: rule.matches ?? [],
    filters: resolveFilters(rule.filters ?? [], owner, scope),
    backends: traffic.backends,
    options: {},
    ...(sessionPersistence && { sessionPersistence }),
  };
}
