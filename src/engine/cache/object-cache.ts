/**
 * The object cache: a shared HTTP cache (RFC 9111) between an exchange and its backend.
 *
 * It receives the exchanges whose backend has a cache policy. It either responds from a store, or sets a tap
 * that stores, renews or invalidates while the backend's response passes. It depends on exchanges and stores,
 * never on a codec or a socket. Errors that the gateway generates never reach it, so an outage is not cached.
 */
import type { Exchange } from '../exchange/exchange.js';
import type { RequestHead } from '../exchange/message/heads.js';
import {
  type BackgroundFetcher,
  type CacheVerdict,
  FETCH,
  PASS,
  type ResponseCache,
  TAKEN,
} from '../exchange/contracts/response-cache.js';
import type { TimerWheel } from '../time/timer-wheel.js';
import { EncodedVariants } from './encodings/encoded-variants.js';
import { GzipReuse } from './encodings/gzip-reuse.js';
import { BackendFetches } from './fetch/backend-fetches.js';
import { BypassTap } from './fetch/bypass-tap.js';
import { type CachePlan, CachePlans, type CacheStores } from './cache-plan.js';
import { type CacheRequest, freshnessContext, hitOf, signsConditions, SPECIAL } from './cache-request.js';
import { CollapsedForwarding } from './flights/collapsed-forwarding.js';
import { type FlightTable, OWN_TABLE } from './flights/flight-table.js';
import { Flights } from './flights/flights.js';
import { authorizationOf, mayServe, privateKeyOf } from './privacy.js';
import { headTap } from './semantics/head-update.js';
import { HitServer } from './hits/hit-server.js';
import { methodTap } from './fetch/invalidation.js';
import { NO_TERMS, requestTermsOf } from './semantics/request-terms.js';
import { selectedOf, surelySelectedOf, wholeOnly } from './hits/selected-response.js';
import { SliceServer } from './slices/slice-server.js';
import { isSliced } from './slices/sliced-response.js';
import type { CacheStore, StoredObject } from './stores/cache-store.js';
import { type Usability, usabilityOf } from './semantics/usability.js';
import { Variants } from './keys/variants.js';

export interface ObjectCacheOptions extends CacheStores {
  readonly timers: TimerWheel;
  /** Used for stale-while-revalidate. Without it, stale responses are validated before they are served. */
  readonly background?: BackgroundFetcher;
  /** Returns the time in ms since the Unix epoch. */
  readonly now?: () => number;
  /** Coordinates fetches between workers. Without it, requests are collapsed only within this worker. */
  readonly sharedTable?: FlightTable;
}

export class ObjectCache implements ResponseCache {
  readonly #plans: CachePlans;
  readonly #now: () => number;
  readonly #hits: HitServer;
  readonly #gzip: GzipReuse;
  readonly #variants = new Variants();
  readonly #flights: Flights;
  readonly #fetches: BackendFetches;
  readonly #collapsing: CollapsedForwarding;
  readonly #slices: SliceServer | undefined;
  /** The requests that have already found a body on disk to be lost. */
  readonly #readmitted = new WeakSet<Exchange>();

  constructor(options: ObjectCacheOptions) {
    const { background, timers, now = Date.now, sharedTable = OWN_TABLE } = options;
    const again = (request: CacheRequest): void => {
      this.#respondAgain(request);
    };
    this.#plans = new CachePlans(options);
    this.#now = now;
    const encoded = new EncodedVariants(now, sharedTable);
    const hits = new HitServer({ encoded, background, readmit: this.#readmit });
    this.#hits = hits;
    const serve = (request: CacheRequest, stored: StoredObject): boolean =>
      this.#serveStored(request, stored, { usability: 'fresh', nowMs: now() });
    this.#gzip = new GzipReuse({ now, encoded, serve, again });
    const variants = this.#variants;
    const flights = new Flights({ now, timers, sharedTable });
    const fetches = new BackendFetches({ now, hits, flights, background, timers });
    this.#flights = flights;
    this.#fetches = fetches;
    this.#collapsing = new CollapsedForwarding({ now, hits, variants, flights, fetches, again });
    const forward = (request: CacheRequest): void => {
      fetches.forward(request, { stale: undefined, reason: 'miss' });
    };
    this.#slices = background && new SliceServer({ now, background, sharedTable, again, forward });
  }

  admit(exchange: Exchange): CacheVerdict {
    const { backend, route, request } = exchange;
    const policy = backend?.policy;
    if (!backend || !route || policy?.handler !== 'proxycache' || request.upgrade !== '') return PASS;
    const plan = this.#plans.of(route.rule, backend, policy);
    if (!plan.store) return this.#pass(exchange, new BypassTap(plan, 'bypass'));
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return this.#pass(exchange, methodTap(exchange, plan, this.#now));
    return this.#admitRead(exchange, plan, plan.store);
  }

  /** Handles a GET or HEAD request. */
  #admitRead(exchange: Exchange, plan: CachePlan, store: CacheStore): CacheVerdict {
    const { request } = exchange;
    const bypass = bypassReason(exchange, plan);
    if (bypass !== undefined) return this.#pass(exchange, new BypassTap(plan, bypass));
    const isPlain = !request.fields.hasAny(SPECIAL);
    const terms =
      isPlain || plan.reloads?.ignores(exchange) === true ? NO_TERMS : requestTermsOf(request.fields);
    if (terms.noStore || isOdd(request, isPlain)) return this.#pass(exchange, new BypassTap(plan, 'request'));
    if (plan.stripper?.apply(request) === false)
      return this.#pass(exchange, new BypassTap(plan, 'bypass; detail=signed'));
    return this.#lookUp(exchange, plan, { store, terms, isPlain });
  }

  #lookUp(
    exchange: Exchange,
    plan: CachePlan,
    { store, terms, isPlain }: Pick<CacheRequest, 'store' | 'terms' | 'isPlain'>,
  ): CacheVerdict {
    const { request } = exchange;
    const uriKey = privateKeyOf(exchange, plan.keys.of(exchange), plan.policy);
    const under = store.lookup(uriKey);
    const key = this.#variants.keyOf(store, uriKey, request.fields, under);
    const found = key === uriKey ? under : store.lookup(key);
    const isRefresh = exchange.cacheDirectives?.mode === 'refresh';
    if (isPlain && !isRefresh && this.#serveAgain(exchange, plan, surelySelectedOf(found, key !== uriKey)))
      return TAKEN;
    const authorized = authorizationOf(exchange, plan.policy);
    const lookup = { exchange, plan, store, uriKey, key, terms, authorized, isPlain };
    return isRefresh
      ? this.#fetches.begin(lookup, { stale: undefined, reason: 'bypass' })
      : this.#sendResponse(lookup, found);
  }

  /** A plain GET reuses the response that was just sent to other clients. */
  #serveAgain(exchange: Exchange, { store, policy }: CachePlan, stored: StoredObject | undefined): boolean {
    if (!stored || !store || exchange.request.method !== 'GET') return false;
    if (exchange.caller && !mayServe(stored.response, authorizationOf(exchange, policy))) return false;
    return this.#hits.serveAgain(exchange, { store, stored, policy, nowMs: this.#now() });
  }

  /** `found` holds the objects under the key, if they were already looked up. */
  #sendResponse(request: CacheRequest, found?: readonly StoredObject[]): CacheVerdict {
    const { exchange } = request;
    const nowMs = this.#now();
    const selected = selectedOf(request, found);
    if (selected && this.#serveSelected(request, selected, nowMs)) return TAKEN;
    const isSigned = signsConditions(exchange);
    const stored = isSigned ? wholeOnly(selected) : selected;
    if (this.#findElsewhere(request, stored)) return TAKEN;
    if (request.terms.onlyIfCached) {
      // RFC 9111 §5.2.1.7.
      exchange.refuse(504, 'the request has only-if-cached, and no usable response is cached');
      return TAKEN;
    }
    return this.#fetch(request, stored, isSigned);
  }

  #serveSelected(request: CacheRequest, stored: StoredObject, nowMs: number): boolean {
    const usability = usabilityOf(stored.response, freshnessContext(request, nowMs));
    // Slices and revalidation replace headers, so a request that signs them gets a fresh, whole response or none.
    const mayFetch = usability === 'revalidate-behind' || isSliced(stored);
    if (mayFetch && signsConditions(request.exchange)) return false;
    return this.#serveStored(request, stored, { usability, nowMs });
  }

  #fetch(request: CacheRequest, stored: StoredObject | undefined, isSigned: boolean): CacheVerdict {
    const { exchange, uriKey, key } = request;
    if (exchange.request.method === 'HEAD') return this.#pass(exchange, headTap(request, stored, this.#now));
    const reason = stored ? staleReason(request) : key === uriKey ? 'uri-miss' : 'vary-miss';
    if (isSigned) return this.#fetches.begin(request, { stale: undefined, reason });
    if (this.#slices?.admits(request, stored)) {
      this.#slices.begin(request, stored);
      return TAKEN;
    }
    return this.#collapsing.fetch(request, { stale: wholeOnly(stored), reason });
  }

  /** Tries the sources that may avoid a fetch: the second tier, and the gzip variant stored for another client. */
  #findElsewhere(request: CacheRequest, stored: StoredObject | undefined): boolean {
    if (stored || request.key === request.uriKey) return this.#loadFromTier(request, stored);
    return (
      this.#gzip.serve(request) || this.#loadFromTier(request, stored) || this.#gzip.loadFromTier(request)
    );
  }

  /**
   * Searches the second tier before any fetch, then restarts the request. Concurrent requests for the key
   * share one lookup, and a request that arrives during a fetch waits for that fetch.
   */
  #loadFromTier(request: CacheRequest, stored: StoredObject | undefined): boolean {
    const { exchange, store, key, loadedFromTier } = request;
    const { below } = store;
    if (!below || loadedFromTier?.key === key.text || this.#flights.of(key)) return false;
    // A tier that only this process writes to has nothing newer than memory.
    if ((stored && !below.isShared) || this.#flights.isUncacheable(key)) return false;
    return below.loadFromTier({ key: key.text, uri: request.plan.keys.uriOf(exchange) }, (isFound) => {
      const from = isFound ? below.name : undefined;
      if (!exchange.closed) this.#respondAgain({ ...request, loadedFromTier: { key: key.text, from } });
    });
  }

  #serveStored(
    request: CacheRequest,
    stored: StoredObject,
    { usability, nowMs }: { readonly usability: Usability; readonly nowMs: number },
  ): boolean {
    if (usability === 'validate') return false;
    const isBehind = usability === 'revalidate-behind';
    if (isSliced(stored)) return this.#slices?.serve(request, stored, isBehind) ?? false;
    if (isBehind && !this.#fetches.revalidateBehind(request, stored)) return false;
    const { exchange } = request;
    const status = stored.response.terms.negative ? 'nchit' : 'hit';
    const cacheStatus = isBehind ? 'hit; detail=stale-while-revalidate' : hitWord(request);
    const conditions = exchange.request.fields;
    return this.#hits.serve(exchange, hitOf(request, stored, { status, cacheStatus, conditions, nowMs }));
  }

  /** After waiting, restarts the request as if it had just arrived. */
  #respondAgain(request: CacheRequest): void {
    const key = this.#variants.keyNowOf(request);
    if (this.#sendResponse({ ...request, key }) === FETCH) request.exchange.forward();
  }

  /** After a second lost body, the request bypasses the cache, so that a failing disk cannot keep it in a loop. */
  readonly #readmit = (exchange: Exchange): void => {
    const { route, backend } = exchange;
    if (!route || !backend?.policy) return;
    const verdict = this.#readmitted.has(exchange)
      ? this.#pass(exchange, new BypassTap(this.#plans.of(route.rule, backend, backend.policy), 'miss'))
      : this.admit(exchange);
    this.#readmitted.add(exchange);
    if (verdict !== TAKEN) exchange.forward();
  };

  #pass(exchange: Exchange, tap: BypassTap): CacheVerdict {
    exchange.tap = tap;
    return FETCH;
  }
}

/** Returns the `fwd` parameter of Cache-Status if the policy, a snippet or a filter keeps the request from the cache. */
function bypassReason(
  { request, cacheDirectives, filterEffects }: Exchange,
  { bypass }: CachePlan,
): string | undefined {
  if (filterEffects?.bypassesCache === true) return 'bypass; detail=filter';
  const mode = cacheDirectives?.mode ?? 'use';
  if (mode === 'off') return 'bypass; detail=proxy-cache-off';
  if (mode === 'bypass' || (mode === 'refresh' && request.method === 'HEAD'))
    return 'bypass; detail=proxy-cache-bypass';
  return bypass?.concerns(request.fields) === true ? 'bypass' : undefined;
}

/**
 * A body has no meaning in a GET, but a backend may give it one. The other preconditions are left to the
 * origin.
 */
function isOdd({ contentLength, fields }: RequestHead, isPlain: boolean): boolean {
  if (contentLength !== 0) return true;
  return !isPlain && (fields.has('if-match') || fields.has('if-unmodified-since'));
}

/** A hit that waited for the second tier names that tier. */
function hitWord({ loadedFromTier }: CacheRequest): string {
  return loadedFromTier?.from === undefined ? 'hit' : `hit; detail=${loadedFromTier.from}`;
}

function staleReason({ terms }: CacheRequest): string {
  return terms.noCache || terms.maxAgeMs !== undefined ? 'request' : 'stale';
}
