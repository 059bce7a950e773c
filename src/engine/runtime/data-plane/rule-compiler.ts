import type {
  Affinity,
  BackendChoice,
  BackendEntry,
  RequestStep,
  RuleEntry,
} from '../../pipeline/exchange/exchange.js';
import { CONTINUE, RESPONDED } from '../../pipeline/exchange/steps/step-outcome.js';
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import { sessionNamesOf } from '../../../shared/ir/session-names.js';
import { constantHeadersOf, type ExternalAuth } from '../../../shared/ir/http-filter.js';
import {
  hasDefaultBackend,
  type HttpRoute,
  type HttpRule,
  type HttpTimeouts,
  standbysOf,
  type WeightedBackend,
} from '../../../shared/ir/http.js';
import { RetryBudget } from '../../pipeline/exchange/attempts/retry-budget.js';
import { countsOf } from '../../pipeline/exchange/shared-counts.js';
import type { UpstreamTarget } from '../../pipeline/exchange/backend/upstream.js';
import {
  compileFilters,
  compileOwnResponseHeaders,
  compilePolicyHeaders,
  type FilterServices,
  NO_FILTERS,
} from '../../pipeline/filters/compile-filters.js';
import { GrpcWebTranslator } from '../../pipeline/grpc-web/grpc-web-translator.js';
import { SessionAffinity } from '../../pipeline/filters/session-affinity.js';
import type { SessionTokens } from '../../pipeline/filters/session-token.js';
import { BackendFailover } from '../../backends/upstream/backend-failover.js';
import { hashOf } from '../../backends/upstream/request-key.js';
import { endpointByKey, KeyedBackends } from '../../backends/upstream/keyed-backends.js';
import type { SessionTable } from '../../backends/upstream/session-table.js';
import { TableAffinity } from '../../backends/upstream/table-affinity.js';
import { WeightedBackends } from '../../backends/upstream/weighted-backends.js';
import { type CompiledSteps, mayShareSteps } from '../../pipeline/access/compile-steps.js';
import { neverForwards } from '../../pipeline/routing/guard-readings.js';
import { isSeenBy, pathsOf } from '../../../shared/ir/merge-guards.js';
import { isPolicyRewrite } from '../../../shared/ir/request-order.js';
import { listsHeader } from '../../pipeline/access/identity-headers.js';
import { bypassMatchesOf, type CachedBackend } from '../../../shared/ir/cache-owner.js';
import { toExactLength } from '../../../shared/util/collections/collections.js';
import { SharedCookieAffinity } from '../../pipeline/filters/shared-cookie-affinity.js';

/** The default time in ms that a backend has to start its response. */
const DEFAULT_AWAIT_HEAD_MS = 60_000;

export interface RuleServices extends FilterServices {
  readonly policy: (key: string) => CachePolicy | undefined;
  readonly cacheOwner?: (cached: CachedBackend) => BackendEntry['cacheOwner'];
  readonly sessions: SessionTokens;
  readonly sessionTable: SessionTable;
  readonly steps: (rule: HttpRule) => CompiledSteps;
}

/**
 * Compiles configuration rules into the entries that an exchange executes. Everything is resolved here, once.
 * Rules share stateless parts, because most of tens of thousands of rules send everything to one upstream.
 */
export class RuleCompiler {
  readonly #services: RuleServices;
  readonly #plain = new WeakMap<UpstreamTarget, WeightedBackends>();
  #previous:
    { readonly route: HttpRoute; readonly rule: HttpRule; readonly steps: CompiledSteps } | undefined;

  constructor(services: RuleServices) {
    this.#services = services;
  }

  compile(rule: HttpRule, route: HttpRoute): RuleEntry {
    const { requestSteps, responseSteps, claimCredentials, guards } = this.#steps(rule, route);
    const policy = rule.policy === undefined ? undefined : this.#services.policy(rule.policy);
    const backends = this.#backends(rule, route, policy);
    const { timeouts } = rule;
    // The fields that every request reads come first, so that they are adjacent in memory.
    return {
      refusal: rule.refusal,
      claimCredentials,
      translator: rule.grpcWeb && new GrpcWebTranslator(rule, route.kind === 'GRPCRoute'),
      requestMs: timeouts.requestMs ?? 0,
      requestSteps,
      affinity: affinityOf(rule, route, backends.entries, this.#services),
      backends,
      failover: failoverOf(rule, backends.entries),
      responseSteps,
      ownResponseSteps: ownResponseStepsOf(backends, policy),
      compression: rule.compression,
      retry: rule.retry,
      backendRequestMs: timeouts.backendRequestMs ?? 0,
      awaitHeadMs: awaitHeadMsOf(timeouts, policy),
      sendTimeoutMs: timeouts.sendMs,
      buffersRequests: rule.buffersRequests,
      followsNginx: rule.matchesDecodedPath,
      route: route.key,
      namespace: route.namespace,
      index: rule.index,
      name: rule.name,
      source: rule,
      isUnlogged: rule.isUnlogged,
      guards: guardsOf(rule, guards),
    };
  }

  /** The paths of an Ingress become consecutive rules with the same filters and controls. */
  #steps(rule: HttpRule, route: HttpRoute): CompiledSteps {
    const previous = this.#previous;
    const isShared =
      previous?.route === route && previous.rule !== rule && mayShareSteps(previous.rule, rule);
    const steps = isShared ? previous.steps : this.#services.steps(rule);
    this.#previous = { route, rule, steps };
    return steps;
  }

  #backends(rule: HttpRule, route: HttpRoute, policy: CachePolicy | undefined): BackendChoice {
    const { backends, balancingKey } = rule;
    const [only, ...others] = backends;
    const upstream = only && others.length === 0 && !policy ? this.#plainUpstream(only) : undefined;
    if (!upstream) {
      const entries = backends.map((backend) =>
        compileBackend({ route, rule, backend }, policy, this.#services),
      );
      return balancingKey && others.length > 0
        ? new KeyedBackends(entries, balancingKey)
        : new WeightedBackends(entries);
    }
    let shared = this.#plain.get(upstream);
    if (!shared) {
      const plain = {
        weight: 1,
        upstream,
        refusal: undefined,
        unresolved: undefined,
        ...NO_FILTERS,
        ownResponseSteps: NO_FILTERS.responseSteps,
        awaitHeadMs: undefined,
        policy,
        retryBudget: undefined,
        isUnfiltered: true,
      };
      shared = new WeightedBackends([plain]);
      this.#plain.set(upstream, shared);
    }
    return shared;
  }

  /**
   * Undefined for a backend with anything besides an upstream. Such backends cannot be shared, because cached
   * responses belong to one rule.
   */
  #plainUpstream({
    weight,
    upstream,
    refusal,
    filters,
    policy,
    retryBudget,
  }: WeightedBackend): UpstreamTarget | undefined {
    const isPlain = weight > 0 && !refusal && filters.length === 0 && policy === undefined && !retryBudget;
    return isPlain && upstream !== undefined ? this.#services.upstream(upstream) : undefined;
  }
}

/** Adds to the access controls of a rule the other ways in which it keeps requests from a backend. */
export function guardsOf(rule: HttpRule, ofControls: RuleEntry['guards']): RuleEntry['guards'] {
  const authorizations = authorizationsOf(rule);
  const others = authorizations.length === 0 ? [] : authorizationNamesOf(rule);
  if (neverForwards(rule)) others.push('closed');
  if (others.length === 0) return ofControls;
  return {
    ...ofControls,
    names: [...(ofControls?.names ?? []), ...others],
    isIdentityHeader: (name) =>
      ofControls?.isIdentityHeader(name) === true ||
      authorizations.some((filter) => listsHeader(filter, name)),
  };
}

/** One service is another guard behind other modifiers and rewrites, such as one that sets the required role. */
function authorizationNamesOf(rule: HttpRule): string[] {
  return pathsOf(rule).flatMap((path) =>
    path.flatMap((step, index) => {
      if (step.type !== 'external-auth') return [];
      const earlier = path.slice(0, index);
      const name = JSON.stringify([...earlier.filter((one) => isSeenBy(step, one)), step]);
      const rewrites = earlier.filter((one) => one.type === 'control').filter(isPolicyRewrite);
      return [name, ...rewrites.map(({ key }) => name + key)];
    }),
  );
}

function authorizationsOf({ filters, backends }: HttpRule): readonly ExternalAuth[] {
  const all = [...filters, ...backends.flatMap((backend) => backend.filters)];
  return all.filter((filter) => filter.type === 'external-auth');
}

/** With one backend it is known whose settings apply, even before the request reaches it. */
function ownResponseStepsOf(
  { entries }: BackendChoice,
  policy: CachePolicy | undefined,
): RuleEntry['ownResponseSteps'] {
  return entries.length === 1 ? entries[0]?.ownResponseSteps : compileOwnResponseHeaders(policy);
}

function failoverOf(rule: HttpRule, entries: readonly BackendEntry[]): RuleEntry['failover'] {
  const { failover, balancingKey } = rule;
  if (!failover) return undefined;
  const options = { ...failover, isOnlyForEmpty: hasDefaultBackend(rule) };
  const keys = entries.map(({ upstream }) => upstream?.key);
  const byKey = endpointByKey(entries);
  return {
    order: new BackendFailover(entries, options, keys, ({ upstream }) => upstream),
    keyOf: balancingKey && ((subject) => hashOf(subject, balancingKey)),
    endpointOf: (key, backend) => byKey(key, backend)?.endpoint,
  };
}

function affinityOf(
  rule: HttpRule,
  route: HttpRoute,
  entries: readonly BackendEntry[],
  { sessions: tokens, sessionTable: table }: RuleServices,
): Affinity | undefined {
  const { sessionPersistence: persistence, sessionIdentity: identity } = rule;
  if (!persistence) return undefined;
  const name = `${route.key}/${rule.name ?? String(rule.index)}`;
  const common = { entries, now: Date.now };
  if (persistence.type === 'table')
    return new TableAffinity({
      ...common,
      rule: identity ? `${route.key}/${identity.id}` : name,
      persistence,
      table,
    });
  const options = { ...common, rule: persistence.scope ?? name, identity, persistence, tokens };
  const isShared =
    persistence.type === 'cookie' &&
    persistence.scope !== undefined &&
    (persistence.isReadOnly ?? rule.matchesDecodedPath);
  return isShared === true
    ? new SharedCookieAffinity(options, route, endpointByKey(entries))
    : new SessionAffinity(options, persistence.scope === undefined ? [] : route.rules);
}

/** GEP-1742: the route's own timeouts apply, whether they are longer or shorter. */
function awaitHeadMsOf(
  { requestMs, backendRequestMs, answerMs = DEFAULT_AWAIT_HEAD_MS }: HttpTimeouts,
  policy: CachePolicy | undefined,
): number {
  return requestMs === undefined && backendRequestMs === undefined ? (policy?.timeoutMs ?? answerMs) : 0;
}

function compileBackend(
  { route, rule, backend }: { route: HttpRoute; rule: HttpRule; backend: WeightedBackend },
  ofRule: CachePolicy | undefined,
  services: RuleServices,
): BackendEntry {
  const own = backend.policy === undefined ? undefined : services.policy(backend.policy);
  const policy = own ?? ofRule;
  const filters = compileFilters(backend.filters, services);
  const headers = policy ? compilePolicyHeaders(policy) : NO_FILTERS;
  return {
    weight: backend.weight,
    ...destinationOf(backend, services),
    unresolved: backend.unresolved,
    requestSteps: joined(
      isUnmatched(backend)
        ? [UNMATCHED_PATH]
        : [...defaultBackendStepsOf(rule, backend), ...filters.requestSteps],
      headers.requestSteps,
    ),
    responseSteps: joined(headers.responseSteps, filters.responseSteps),
    ownResponseSteps: joined(compileOwnResponseHeaders(policy), filters.responseSteps),
    awaitHeadMs: own && awaitHeadMsOf(rule.timeouts, own),
    policy,
    retryBudget: backend.retryBudget && new RetryBudget(backend.retryBudget, countsOf(backend.retryBudget)),
    isUnfiltered: backend.filters.length === 0,
    callsServices: backend.filters.some(({ type }) => type === 'external-auth' || type === 'mirror'),
    cacheOwner:
      policy &&
      services.cacheOwner?.({
        route: route.key,
        rule,
        backend,
        policy,
        bypassMatches: bypassMatchesOf(route, { rule, backend, policy }, services.policy),
      }),
    constantHeaders: policy && constantHeadersOf([...rule.filters, ...backend.filters]),
    sessionNames: policy && sessionNamesOf(route),
  };
}

/** ingress-nginx tells a custom default backend the client's `Accept` in `X-Format`, which no filter can express. */
function defaultBackendStepsOf(rule: HttpRule, backend: WeightedBackend): readonly RequestStep[] {
  if (rule.matchesDecodedPath !== true || !standbysOf(rule).includes(backend)) return [];
  const run: RequestStep['run'] = ({ request: { fields } }) => {
    const accepted = fields.get('accept');
    if (accepted === undefined) fields.remove('x-format');
    else fields.set('x-format', accepted);
    return CONTINUE;
  };
  return [{ run }];
}

function isUnmatched({ refusal }: WeightedBackend): boolean {
  return refusal?.status === 404;
}

function joined<T>(first: readonly T[], second: readonly T[]): readonly T[] {
  return toExactLength([...first, ...second]);
}

type Destination = Pick<BackendEntry, 'upstream' | 'refusal'>;

function destinationOf(backend: WeightedBackend, services: RuleServices): Destination {
  // An unmatched path is no misconfiguration, so a step responds instead.
  if (backend.refusal?.status === 404) return { upstream: undefined, refusal: undefined };
  if (backend.refusal) return { upstream: undefined, refusal: backend.refusal };
  const upstream: UpstreamTarget | undefined =
    backend.upstream === undefined ? undefined : services.upstream(backend.upstream);
  if (upstream) return { upstream, refusal: undefined };
  return {
    upstream: undefined,
    refusal: { status: 500, reason: `upstream ${backend.upstream ?? ''} is not configured` },
  };
}

/** Ends the rule for the unmatched paths of an Ingress, with the response that a request without any rule gets. */
const UNMATCHED_PATH: RequestStep = {
  run: (exchange) => {
    exchange.refuse('no-route');
    return RESPONDED;
  },
};
