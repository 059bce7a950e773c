import { messageText } from '../../shared/causes/problem-message.js';
import { assetTtlOf } from '../../shared/ir/cache-sharing.js';
import type { RequestTrace } from '../../shared/ir/http-filter.js';
import type * as ir from '../../shared/ir/http.js';
import type { BackendSettings as UpstreamSettings, RetryPolicy } from '../../shared/ir/upstream.js';
import { fnv1a } from '../../shared/util/hash.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import { type SessionPersistence, sessionSettingsOf } from '../apis/gateway/session-persistence.js';
import type { GrpcRuleNode } from '../graph/nodes/grpc-route.js';
import type { HttpRuleNode } from '../graph/nodes/http-route.js';
import type { BackendNode, RuleFault } from '../graph/nodes/http-rule.js';
import type { RouteNode } from '../graph/nodes/route.js';
import {
  failoverOn,
  type RuleBackendSettings,
} from '../graph/policies/backends/backend-settings-resolver.js';
import type { BackendSettings } from '../graph/policies/backends/backend-settings.js';
import { handlerOf } from '../graph/policies/cache-settings.js';
import type { RuleCacheSettings } from '../graph/policies/route-cache-settings.js';
import { toRetryOfPolicy, balancingOf, toRequestKey, toStickySession } from './backend-settings.js';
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
  /** The listener, if it has policies of its own. */
  readonly section?: string | undefined;
  readonly cacheSettings?: readonly RuleCacheSettings[];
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
  const { location } = rule.options;
  const base = { ...describe(rule, toHttpMatches(rule.matches)), ...(location && { location }) };
  if (rule.fault) return refuse(base, rule.fault, features);
  if (rule.options.isUnmatched === true) return { ...base, ...toUnmatched(rule, features, upstreams) };
  const { timeouts, retry, buffersRequests, affinityCookie } = rule.options;
  const caching = features.cacheSettings?.find(({ index }) => index === rule.index);
  const settings = features.backendSettings?.get(rule.index);
  return {
    ...base,
    filters: toFilters(rule.filters, upstreams),
    backends: rule.backends.map((backend, index) =>
      toBackend(
        backend,
        (target) => {
          const own = settingsAt(settings, index);
          return upstreams.http(target, own, addedByCache(caching, index, own));
        },
        upstreams,
      ),
    ),
    ...toBalancingKey(rule, settings),
    ...failoverOn(settings, features.section),
    timeouts: withSendTimeout(toTimeouts(timeouts ?? {}, features), settings),
    ...toRetries(retry, settings),
    ...(buffersRequests === true && { buffersRequests }),
    ...(affinityCookie !== undefined && {
      sessionPersistence: {
        type: 'cookie',
        name: affinityCookie,
        lifetime: 'session',
        scope: route,
        isReadOnly: true,
      },
    }),
    ...toSessions(rule, { ...base, route }, settings),
  };
}

const NO_PATH: ir.WeightedBackend = {
  weight: 1,
  filters: [],
  refusal: { status: 404, reason: 'no path matches' },
};

/** The default backend does not speak the protocol of the Ingress, and must not overwrite its affinity cookie. */
function toUnmatched(
  rule: HttpRuleNode,
  features: RuleFeatures,
  upstreams: UpstreamNames,
): Omit<ir.HttpRule, keyof RuleBase> {
  const { routingMode } = settingsAt(features.backendSettings?.get(rule.index), 0) ?? {};
  const backends = rule.backends.map((backend) =>
    toBackend(backend, (target) => upstreams.http(target, routingMode && { routingMode }), upstreams),
  );
  return {
    filters: toFilters(rule.filters, upstreams),
    backends: backends.length > 0 ? backends : [NO_PATH],
    ...(rule.options.skipsHealthz === true && { skipsHealthz: true }),
    timeouts: toTimeouts({}, features),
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
    ...failoverOn(settings, features.section),
    timeouts: withSendTimeout(toTimeouts({}, features), settings),
    ...toRetries(undefined, settings),
    ...toSessions(rule, { ...base, route }, settings),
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
    refusal: { status: 500, reason: `Dropped Rule ${rule.index}: ${messageText(fault.cause)}` },
  };
}

function toBackend(
  { weight, backend, filters, retryBudget, unresolved }: BackendNode,
  name: UpstreamNames['http'],
  upstreams: UpstreamNames,
): ir.WeightedBackend {
  const common = { weight, filters: toFilters(filters, upstreams) };
  return 'target' in backend
    ? { ...common, upstream: name(backend.target), ...(retryBudget && { retryBudget }) }
    : {
        ...common,
        refusal: { status: 500, reason: backend.problem.message },
        ...(unresolved !== undefined && { unresolved }),
      };
}

/** Those of the backend's Service, or of the rule. The rule's send timeout is among its timeouts, and needs no upstream of its own. */
function settingsAt(settings: RuleBackendSettings | undefined, index: number): BackendSettings | undefined {
  if (!settings) return undefined;
  const merged = settings.backends.get(index) ?? settings.rule;
  const { sendTimeout, ...others } = merged;
  return sendTimeout === settings.rule.sendTimeout ? others : merged;
}

function addedByCache(
  caching: RuleCacheSettings | undefined,
  backend: number,
  own: BackendSettings | undefined,
): UpstreamSettings | undefined {
  const settings = caching?.backends.find(({ index }) => index === backend)?.settings ?? caching?.rule;
  if (!settings || handlerOf(settings) !== 'proxycache') return undefined;
  const needsVersions = settings.followsRollouts === true || assetTtlOf(settings) > 0;
  const rollouts = needsVersions ? ({ followsRollouts: true } as const) : undefined;
  // Round-robin is otherwise omitted as the default, but range queries have another default.
  return settings.provider && own?.balancing === 'rr'
    ? { ...rollouts, balancing: { method: 'rr' } }
    : rollouts;
}

function withSendTimeout(
  timeouts: ir.HttpTimeouts,
  settings: RuleBackendSettings | undefined,
): ir.HttpTimeouts {
  const sendMs = parseDuration(settings?.rule.sendTimeout ?? '');
  return sendMs === undefined ? timeouts : { ...timeouts, sendMs };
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
  const requestMs = parseDuration(request ?? '');
  const backendRequestMs = backendRequest === undefined ? undefined : parseDuration(backendRequest);
  return {
    ...(requestMs !== undefined && { requestMs }),
    ...(backendRequestMs !== undefined && { backendRequestMs }),
  };
}

/** With more attempts, one request would flood a backend that is down. */
const MAX_ATTEMPTS = 10;

type Retry = HttpRuleNode['options']['retry'];

/** The rule's own retry settings, or else those of a policy. A rule has no field for the methods. */
function toRetries(own: Retry, settings: RuleBackendSettings | undefined): Pick<ir.HttpRule, 'retry'> {
  const ofPolicy = settings && policyRetry(settings);
  if (own) return { retry: { ...toRetry(own), ...(ofPolicy?.methods === 'all' && { allMethods: true }) } };
  return ofPolicy ? { retry: toRetryOfPolicy(ofPolicy) } : {};
}

/** The retry settings of the first of a rule's Services that has any, or those of the rule's policies. */
function policyRetry({ rule, backends }: RuleBackendSettings): BackendSettings['retry'] {
  const inherited = JSON.stringify(rule.retry);
  return ([...backends.values()].find((one) => JSON.stringify(one.retry) !== inherited) ?? rule).retry;
}

/** GEP-1731. With `attempts: 0`, not even a failed connection is retried. */
function toRetry({ attempts = 1, codes = [], backoff }: NonNullable<Retry>): RetryPolicy {
  const backoffMs = backoff === undefined ? undefined : parseDuration(backoff);
  return {
    attempts: Math.min(attempts, MAX_ATTEMPTS),
    codes,
    ...(backoffMs !== undefined && { backoffMs }),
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

/** The session persistence of a rule, and the identity that keeps its sessions when other rules come and go. */
function toSessions(
  { sessionPersistence: own }: { readonly sessionPersistence?: SessionPersistence },
  { route, index, name, matches }: RuleBase & { readonly route: string },
  settings: RuleBackendSettings | undefined,
): Pick<ir.HttpRule, 'sessionPersistence' | 'sessionIdentity'> {
  const persistenceOf = (rule: string): ir.SessionPersistence | undefined =>
    own ? toSession(own, rule) : settings && ofPolicies(settings, route, rule);
  const positional = persistenceOf(`${route}/${index}`);
  if (!positional) return {};
  // The routes of an Ingress are numbered by the position of their host.
  const stableRoute = route.split(':', 2).join(':');
  const stableRule = `${stableRoute}/${name ?? describeMatches(matches)}`;
  const persistence = persistenceOf(stableRule) ?? positional;
  const isShared = persistence.type !== 'table' && persistence.scope !== undefined;
  const isRenamed = 'name' in positional && 'name' in persistence && positional.name !== persistence.name;
  return {
    sessionPersistence: withCookie(persistence, settings),
    sessionIdentity: {
      id: fnv1a(isShared ? stableRoute : stableRule).toString(36),
      ...(isRenamed && { formerName: positional.name }),
    },
  };
}

/** Cookie names derive from this text, so it must not change between releases. */
function describeMatches(matches: readonly ir.HttpMatch[]): string {
  const described = matches.map(({ path, method = '', headers, queryParams }) => {
    const values = [...headers, ...queryParams].map(({ name, value }) => `${name}=${value}`);
    return [path.type, path.value, method, ...values.sort()].join(' ');
  });
  return described.sort().join('\n');
}

function toSession(persistence: SessionPersistence, rule: string): ir.SessionPersistence {
  const { type, cookie, absoluteTimeout } = persistence;
  const { name, lifetimeType } = sessionSettingsOf(persistence);
  const absoluteTimeoutMs = absoluteTimeout === undefined ? undefined : parseDuration(absoluteTimeout);
  return {
    type: type === 'Header' ? 'header' : 'cookie',
    name: name ?? sessionName(rule, type === 'Header' ? 'Header' : 'Cookie'),
    lifetime: lifetimeType === 'Permanent' ? 'permanent' : 'session',
    ...(absoluteTimeoutMs !== undefined && { absoluteTimeoutMs }),
    ...(cookie && { cookie: { path: cookie.path } }),
  };
}

function ofPolicies(
  settings: RuleBackendSettings,
  route: string,
  rule: string,
): ir.SessionPersistence | undefined {
  const chosen = stickySettings(settings);
  const sticky = toStickySession(chosen, rule);
  // A named cookie is shared by all rules, so its sessions are scoped to the route.
  return !sticky || sticky.type === 'table' || chosen.stickyKey === undefined
    ? sticky
    : { ...sticky, scope: route };
}
