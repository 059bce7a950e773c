import { hashText } from '../../../../shared/util/hash.js';
import { isSafe } from '../attempts/retry-rules.js';
import type { BackendEntry, RuleEntry, SessionTarget } from '../exchange.js';
import type { ExchangeState, FailoverState, LastFailure } from '../exchange-state.js';
import type { Failure } from '../gateway-responses/failure.js';
import { PlainRequestHead, type RequestHead } from '../message/heads.js';
import { changedHeaders, copyHeaders } from '../steps/request-edits.js';
import type { FailoverDemand, RuleFailover } from './failover-order.js';
import { RESPONSE_OBSERVER } from '../steps/step-slots.js';
import { QUERY_HASH } from './upstream.js';
import { URL_DERIVED_AUTHORITY } from '../sent-authority.js';
import { SESSION_COOKIES } from '../steps/response-steps.js';

/** What the steps and the cache of a backend can change, as it was before they ran. */
interface Unprepared {
  readonly request: RequestHead;
  readonly caller: ExchangeState['caller'];
  readonly urlDerivedAuthority: string | undefined;
  readonly sessionCookies: ReadonlyMap<object, readonly string[]> | undefined;
}

/**
 * The backends of one request on a rule with failover. A request that moves to another backend starts again with that
 * backend's steps and cache, so it carries nothing that was meant for the one that it leaves.
 */
export class RequestFailover implements FailoverState {
  earlierAttempts = 0;
  spentAttempts = 0;
  lastFailure: LastFailure | undefined = undefined;
  readonly #exchange: ExchangeState;
  readonly #rule: RuleEntry;
  readonly #failover: RuleFailover<BackendEntry>;
  readonly #session: SessionTarget | undefined;
  /** The backend that would serve the request without failover. */
  readonly #own: BackendEntry | undefined;
  readonly #demand: FailoverDemand<BackendEntry> & { readonly failed: BackendEntry[] };
  readonly #unprepared: Unprepared;
  /** An entry of the rule, whereas `exchange.backend` becomes a copy if an edit replaces its upstream. */
  #current: BackendEntry | undefined = undefined;
  /** Where the request goes if the cache of its own backend has no fresh response. */
  #afterMiss: BackendEntry | undefined = undefined;
  #isCounted = false;
  /** Whether a backend that the request has left may get further attempts. That happens at most once. */
  #mayReturn = true;

  constructor(exchange: ExchangeState, rule: RuleEntry, failover: RuleFailover<BackendEntry>) {
    const { request, caller, context } = exchange;
    const sessionCookies = SESSION_COOKIES.get(exchange);
    const urlDerivedAuthority = URL_DERIVED_AUTHORITY.get(exchange);
    const session = rule.affinity?.find(exchange);
    const isWrite = !isSafe(request.method);
    this.#exchange = exchange;
    this.#rule = rule;
    this.#failover = failover;
    this.#session = session;
    this.#own =
      (session && this.#holds(session, isWrite) ? session.backend : undefined) ??
      context.logins?.backendAmong(rule.backends.entries, exchange) ??
      rule.backends.next(exchange);
    const key = session ? keyOf(session) : failover.keyOf?.(exchange);
    this.#demand = { key, sessionStartMs: session?.createdAtMs, isWrite, failed: [] };
    this.#unprepared = {
      request: PlainRequestHead.of(request),
      caller,
      urlDerivedAuthority,
      sessionCookies: sessionCookies && new Map(sessionCookies),
    };
  }

  /**
   * Whether the session decides the request's own backend. One that began on a standby lasts only while failover selects
   * that standby. One on another backend with weight 0 ends with that backend, and does not return.
   */
  #holds({ backend }: SessionTarget, isWrite: boolean): boolean {
    const { order } = this.#failover;
    return backend.weight > 0 || !(order.isStandby(backend) || order.isLost(backend, isWrite));
  }

  /**
   * The backend whose steps run first. A fresh cached response needs no endpoint, so a request that may get one begins
   * with its own backend even if that is replaced.
   */
  first(): BackendEntry | undefined {
    const own = this.#own;
    const chosen = own && (this.#failover.order.choose(own, this.#demand) ?? own);
    if (chosen === own || !mayBeHit(this.#exchange.request, own, chosen)) return chosen;
    this.#afterMiss = chosen;
    return own;
  }

  get cachedBackend(): BackendEntry | undefined {
    const isUncached = this.#current?.policy?.handler !== 'proxycache';
    return isUncached && this.#demand.isWrite && cachesObjects(this.#own) ? this.#own : undefined;
  }

  get afterMiss(): BackendEntry | undefined {
    return this.#afterMiss;
  }

  get hasGivenUp(): boolean {
    return this.lastFailure !== undefined;
  }

  get keepsSession(): boolean {
    if (this.#afterMiss) return true;
    return this.#session?.backend === this.#own && this.#current !== this.#own;
  }

  get isBackendLost(): boolean {
    const { backend } = this.#exchange;
    return backend !== undefined && this.#failover.order.isLost(backend, this.#demand.isWrite);
  }

  get hasOtherBackend(): boolean {
    if (this.#own && !this.#failover.order.mayLeave(this.#own)) return false;
    return this.#rule.backends.entries.some(
      (backend) => backend !== this.#current && !this.#demand.failed.includes(backend),
    );
  }

  next(isLastResort: boolean, isRetry: boolean): BackendEntry | undefined {
    const own = this.#own;
    const current = this.#current;
    if (!own || !current || this.lastFailure) return undefined;
    if (isLastResort && isRetry) this.#mayReturn = false;
    const { order } = this.#failover;
    const demand = { ...this.#demand, failed: [...this.#demand.failed, current] };
    const usable = order.choose(own, demand);
    // A stale response comes before a backend that is known to be failing.
    if (usable || !isLastResort || this.#exchange.tap?.hasFallback === true) return usable;
    return order.lastResort(own, demand) ?? this.#triedBefore(own, current);
  }

  /** A backend that refused the connection may have restarted during the backoff of a retry. */
  #triedBefore(own: BackendEntry, current: BackendEntry): BackendEntry | undefined {
    if (!this.#mayReturn || !this.#rule.retry) return undefined;
    return this.#failover.order.lastResort(own, { ...this.#demand, failed: [current] });
  }

  lookForStale(failure: Failure): BackendEntry | undefined {
    const own = this.#own;
    const { backend, endpoint, shed, tap } = this.#exchange;
    const mayBeStored =
      own !== this.#current && own?.policy?.handler === 'proxycache' && !this.#demand.isWrite;
    if (!mayBeStored || tap?.hasFallback === true) return undefined;
    this.lastFailure = { failure, backend, endpoint, shed };
    return own;
  }

  /** Records the backend that the request goes to, and returns the endpoint for its session there. */
  enter(backend: BackendEntry | undefined): string | undefined {
    const exchange = this.#exchange;
    this.#current = backend;
    if (!backend) return undefined;
    if (this.#demand.failed.includes(backend)) this.#mayReturn = false;
    if (backend !== this.#own && !this.#isCounted) {
      this.#isCounted = true;
      exchange.services.observer.onFailover?.(this.#rule.route, this.#own?.upstream?.key ?? '');
    }
    return this.#endpointIn(backend);
  }

  #endpointIn(backend: BackendEntry): string | undefined {
    const session = this.#session;
    if (session?.backend === backend) return session.endpoint;
    // The client keeps its token, so that it can return. Meanwhile its endpoint follows from that token.
    if (session && session.backend === this.#own) return this.#failover.endpointOf(keyOf(session), backend);
    return this.#rule.affinity?.endpointIn?.(backend, this.#exchange);
  }

  /** Undoes what the current backend's steps and cache have done to the request. */
  leave(spentAttempts: number): void {
    const exchange = this.#exchange;
    const { request: before, caller, urlDerivedAuthority, sessionCookies } = this.#unprepared;
    const { request } = exchange;
    if (this.#current && !this.#afterMiss) this.#demand.failed.push(this.#current);
    this.#afterMiss = undefined;
    this.earlierAttempts = exchange.attempts;
    this.spentAttempts = this.#demand.isWrite ? spentAttempts : 0;
    // Request buffering may have set Content-Length, which describes the body whatever the backend.
    const names = changedHeaders(before.fields, request.fields).filter((name) => name !== 'content-length');
    copyHeaders(before.fields, request.fields, names);
    if (request.authority !== before.authority) request.authority = before.authority;
    if (request.path !== before.path) request.path = before.path;
    exchange.caller = caller;
    URL_DERIVED_AUTHORITY.set(exchange, urlDerivedAuthority);
    SESSION_COOKIES.set(exchange, sessionCookies && new Map(sessionCookies));
    exchange.endpoint = undefined;
    exchange.cacheResult = '';
    QUERY_HASH.set(exchange, undefined);
    RESPONSE_OBSERVER.set(exchange, undefined);
  }
}

/** A time-series response is merged with a fetch, so it always needs an endpoint. */
function cachesObjects(backend: BackendEntry | undefined): boolean {
  return backend?.policy?.handler === 'proxycache' && backend.policy.provider === undefined;
}

/** Whether a request looks into the cache of its replaced backend before it goes to `other`. */
function mayBeHit(
  { method, upgrade }: RequestHead,
  own: BackendEntry | undefined,
  other: BackendEntry | undefined,
): boolean {
  if (!own || !cachesObjects(own) || own.callsServices === true) return false;
  // A write invalidates only one cache.
  if (other?.policy?.handler === 'proxycache' && other.policy.cacheName !== own.policy?.cacheName)
    return false;
  return (method === 'GET' || method === 'HEAD') && upgrade === '';
}

function keyOf({ key, createdAtMs }: SessionTarget): number {
  return key ?? hashText(String(createdAtMs));
}
