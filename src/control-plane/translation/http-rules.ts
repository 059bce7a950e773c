import type { BackendNode, RuleFault } from '../graph/nodes/http-rule.js';
import type { GrpcRuleNode } from '../graph/nodes/grpc-route.js';
import type { HttpRuleNode } from '../graph/nodes/http-route.js';
import type { RouteNode } from '../graph/nodes/route.js';
import type { BackendSettings } from '../graph/policies/backends/backend-settings.js';
import type { RuleBackendSettings } from '../graph/policies/backends/backend-settings-resolver.js';
import type { RequestTrace } from '../../shared/ir/http-filter.js';
import type * as ir from '../../shared/ir/http.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import { balancingOf, toRequestKey } from './backend-settings.js';
import { toFilters } from './filters.js';
import { toGrpcMatches, toHttpMatches, withoutBadRegex } from './matches.js';
import { type PolicyTracing, toTraceFilter } from './policy-tracing.js';
import { toRetries } from './retries.js';
import { toSession } from './sessions.js';
import type { UpstreamNames } from './upstream-request.js';

/** A route that carries HTTP. */
export type HttpCarryingRoute = Extract<RouteNode, { kind: 'HTTPRoute' | 'GRPCRoute' }>;

/** The parts of a Gateway that affect its rules. */
interface RuleFeatures {
  /** How the endpoints of backends are chosen and watched, by the index of the rule. */
  readonly backendSettings?: ReadonlyMap<number, RuleBackendSettings>;
  /** The time in ms that a backend has to start its response, if the rule specifies none. */
  readonly answerMs?: number;
  readonly tracer?: string;
  readonly tracing?: PolicyTracing;
  /** Undefined if RE2 accepts the pattern. */
  readonly regexProblem: (pattern: string) => string | undefined;
}

export function toRules(
  route: HttpCarryingRoute,
  features: RuleFeatures,
  upstreams: UpstreamNames,
): readonly ir.HttpRule[] {
  const rules =
    route.kind === 'HTTPRoute'
      ? route.rules.rules.map((rule) => toHttpRule(rule, route.key, features, upstreams))
      : route.rules.rules.map((rule) => toGrpcRule(rule, route.key, features, upstreams));
  const { tracer, tracing } = features;
  if (tracing) return traced(rules, toTraceFilter(tracing, upstreams));
  return tracer === undefined ? rules : traced(rules, { type: 'trace', tracer });
}

function traced(rules: readonly ir.HttpRule[], trace: RequestTrace): readonly ir.HttpRule[] {
  return rules.map((rule) => (rule.refusal ? rule : { ...rule, filters: [trace, ...rule.filters] }));
}

function toHttpRule(
  rule: HttpRuleNode,
  route: string,
  features: RuleFeatures,
  upstreams: UpstreamNames,
): ir.HttpRule {
  const base = describe(rule, toHttpMatches(rule.matches));
  if (rule.fault) return refuse(base, rule.fault, features);
  const { timeouts, retry } = rule.options;
  const settings = features.backendSettings?.get(rule.index);
  return {
    ...base,
    filters: toFilters(rule.filters, upstreams),
    backends: rule.backends.map((backend, index) =>
      toBackend(backend, (target) => upstreams.http(target, settingsAt(settings, index)), upstreams),
    ),
    ...toBalancingKey(rule, settings),
    timeouts: toTimeouts(timeouts ?? {}, features),
    ...toRetries(retry, rule, settings),
    ...toSession(rule, route, settings),
  };
}

function toGrpcRule(
  rule: GrpcRuleNode,
  route: string,
  features: RuleFeatures,
  upstreams: UpstreamNames,
): ir.HttpRule {
  const base = describe(rule, toGrpcMatches(rule.matches));
  if (rule.fault) return refuse(base, rule.fault, features);
  const settings = features.backendSettings?.get(rule.index);
  return {
    ...base,
    filters: toFilters(rule.filters, upstreams),
    backends: rule.backends.map((backend, index) =>
      toBackend(backend, (target) => upstreams.grpc(target, settingsAt(settings, index)), upstreams),
    ),
    ...toBalancingKey(rule, settings),
    timeouts: toTimeouts({}, features),
    ...toRetries(undefined, rule, settings),
    ...toSession(rule, route, settings),
  };
}

type RuleBase = Pick<ir.HttpRule, 'index' | 'name' | 'matches'>;

function describe(rule: HttpRuleNode | GrpcRuleNode, matches: readonly ir.HttpMatch[]): RuleBase {
  const { index, name } = rule;
  return { index, ...(name !== undefined && { name }), matches };
}

/**
 * An unsupported rule is not dropped, because a broader rule would then serve its requests without its
 * settings.
 */
function refuse(rule: RuleBase, fault: RuleFault, { regexProblem }: RuleFeatures): ir.HttpRule {
  const isBad = (pattern: string): boolean =>
    fault.dropsPatterns === true || regexProblem(pattern) !== undefined;
  return {
    ...rule,
    matches: rule.matches.map((match) => withoutBadRegex(match, isBad)),
    filters: [],
    backends: [],
    timeouts: {},
    refusal: { status: 500, reason: `Dropped Rule ${rule.index}: ${fault.cause}` },
  };
}

function toBackend(
  { weight, backend, filters }: BackendNode,
  name: UpstreamNames['http'],
  upstreams: UpstreamNames,
): ir.WeightedBackend {
  const common = { weight, filters: toFilters(filters, upstreams) };
  return 'target' in backend
    ? { ...common, upstream: name(backend.target) }
    : { ...common, refusal: { status: 500, reason: backend.problem.message } };
}

/** Those of the backend's Service, or of the rule. */
function settingsAt(settings: RuleBackendSettings | undefined, index: number): BackendSettings | undefined {
  return settings?.backends.get(index) ?? settings?.rule;
}

/** Affinity to an endpoint implies affinity to the backend of that endpoint. */
function toBalancingKey(
  { backends }: { readonly backends: readonly BackendNode[] },
  settings: RuleBackendSettings | undefined,
): Pick<ir.HttpRule, 'balancingKey'> {
  if (backends.length < 2 || !settings) return {};
  const { balancing, balancingKey = 'client_ip' } = balancingOf(settings.rule);
  return balancing === 'hrw' ? { balancingKey: toRequestKey(balancingKey) } : {};
}

/** Shared by all rules without timeouts. */
const NO_TIMEOUTS: ir.HttpTimeouts = {};

/** The rule's timeouts override those of its class, whether they are longer or shorter. */
function toTimeouts(
  { request, backendRequest }: { readonly request?: string; readonly backendRequest?: string },
  { answerMs }: RuleFeatures,
): ir.HttpTimeouts {
  if (request === undefined && backendRequest === undefined) {
    return answerMs === undefined ? NO_TIMEOUTS : { answerMs };
  }
  const requestMs = request === undefined ? undefined : parseDuration(request);
  const backendRequestMs = backendRequest === undefined ? undefined : parseDuration(backendRequest);
  return {
    ...(requestMs !== undefined && { requestMs }),
    ...(backendRequestMs !== undefined && { backendRequestMs }),
  };
}
