import type { RequestTrace } from '../../shared/ir/http-filter.js';
import type * as ir from '../../shared/ir/http.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import { type SessionPersistence, sessionSettingsOf } from '../apis/gateway/session-persistence.js';
import type { GrpcRuleNode } from '../graph/nodes/grpc-route.js';
import type { HttpRuleNode } from '../graph/nodes/http-route.js';
import type { BackendNode, RuleFault } from '../graph/nodes/http-rule.js';
import type { RouteNode } from '../graph/nodes/route.js';
import type { RuleBackendSettings } from '../graph/policies/backends/backend-settings-resolver.js';
import type { BackendSettings } from '../graph/policies/backends/backend-settings.js';
import { balancingOf, toRequestKey, toStickySession } from './backend-settings.js';
import { toFilters } from './filters.js';
import { toGrpcMatches, toHttpMatches, withoutBadRegex } from './matches.js';
import { type PolicyTracing, toTraceFilter } from './policy-tracing.js';
import { sessionName } from './session-name.js';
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

/** With more attempts, one request would flood a backend that is down. */
const MAX_ATTEMPTS = 10;

type Retry = HttpRuleNode['options']['retry'];
type Budget = Pick<HttpRuleNode, 'retryBudget'>;

/**
 * The rule's own retry settings. Otherwise those of its policies, or of the first of its Services that has
 * any.
 */
function toRetries(
  own: Retry,
  rule: Budget,
  settings: RuleBackendSettings | undefined,
): Pick<ir.HttpRule, 'retry'> {
  if (own) return { retry: toRetry(own, rule) };
  const all = settings ? [settings.rule, ...settings.backends.values()] : [];
  const retry = all.find((one) => one.retry)?.retry;
  return retry ? { retry: toRetryOfPolicy(retry, rule) } : {};
}

function toRetryOfPolicy(
  retry: NonNullable<RuleBackendSettings['rule']['retry']>,
  { retryBudget }: Budget,
): ir.RetryPolicy {
  const { attempts = 1, statuses: codes = [], methods = 'idempotent', within = '' } = retry;
  const withinMs = parseDuration(within) ?? 0;
  return {
    attempts,
    codes,
    ...(methods === 'idempotent' && { onlyIdempotent: true }),
    ...(withinMs > 0 && { withinMs }),
    ...(retryBudget && { budget: retryBudget }),
  };
}

/** GEP-1731. With `attempts: 0`, not even a failed connection is retried. */
function toRetry(
  { attempts = 1, codes = [], backoff }: NonNullable<Retry>,
  { retryBudget }: Budget,
): ir.RetryPolicy {
  const backoffMs = backoff === undefined ? undefined : parseDuration(backoff);
  return {
    attempts: Math.min(attempts, MAX_ATTEMPTS),
    codes,
    ...(backoffMs !== undefined && { backoffMs }),
    ...(retryBudget && { budget: retryBudget }),
  };
}

/** A rule has one session persistence: its own, or that of the first Service that has one. */
function stickySettings({ rule, backends }: RuleBackendSettings): BackendSettings {
  if (rule.sticky !== undefined) return rule;
  return [...backends.values()].find(({ sticky }) => sticky !== undefined) ?? rule;
}

/** Applies the cookie settings of policies, whichever object enabled the cookie. */
function withCookie(
  session: ir.SessionPersistence,
  settings: RuleBackendSettings | undefined,
): ir.SessionPersistence {
  const all = settings ? [settings.rule, ...settings.backends.values()] : [];
  const cookie = all.find((one) => one.sessionCookie)?.sessionCookie;
  return cookie && session.type === 'cookie'
    ? { ...session, cookie: { ...session.cookie, ...cookie } }
    : session;
}

/** The session persistence of a rule: its own, or else that from policies. */
function toSession(
  { sessionPersistence, index }: { readonly sessionPersistence?: SessionPersistence; readonly index: number },
  route: string,
  settings: RuleBackendSettings | undefined,
): Pick<ir.HttpRule, 'sessionPersistence'> {
  if (!sessionPersistence) return settings ? ofPolicies(settings, { route, index }) : {};
  const { type, cookie, absoluteTimeout } = sessionPersistence;
  const { name, lifetimeType } = sessionSettingsOf(sessionPersistence);
  const absoluteTimeoutMs = absoluteTimeout === undefined ? undefined : parseDuration(absoluteTimeout);
  return {
    sessionPersistence: withCookie(
      {
        type: type === 'Header' ? 'header' : 'cookie',
        name: name ?? sessionName(`${route}/${index}`, type === 'Header' ? 'Header' : 'Cookie'),
        lifetime: lifetimeType === 'Permanent' ? 'permanent' : 'session',
        ...(absoluteTimeoutMs !== undefined && { absoluteTimeoutMs }),
        ...(cookie && { cookie: { path: cookie.path } }),
      },
      settings,
    ),
  };
}

function ofPolicies(
  settings: RuleBackendSettings,
  { route, index }: { readonly route: string; readonly index: number },
): Pick<ir.HttpRule, 'sessionPersistence'> {
  const chosen = stickySettings(settings);
  const sticky = toStickySession(chosen, `${route}/${index}`);
  if (!sticky || sticky.type === 'table') return sticky ? { sessionPersistence: sticky } : {};
  // A named cookie is shared by all rules, so its sessions are scoped to the route.
  const scope = chosen.stickyKey === undefined ? {} : { scope: route };
  return { sessionPersistence: withCookie({ ...sticky, ...scope }, settings) };
}
