/**
 * The object cache: a shared HTTP cache (RFC 9111) between an exchange and its backend.
 *
 * It receives the exchanges whose backend has a cache policy. It either responds from a store, or sets a tap
 * that stores, renews or invalidates while the backend's response passes. It depends on exchanges and stores,
 * never on a codec or a socket. Errors that the gateway generates never reach it, so an outage is not cached.
 * Whether a response is stored or shared is decided by the gate in `sharing` alone.
 */
import type { CacheReason } from '../../shared/ir/cache-reasons.js';
import {
  type BackgroundFetcher,
  type CacheVerdict,
  FETCH,
  PASS,
  type ResponseCache,
  TAKEN,
} from '../pipeline/exchange/caching/response-cache.js';
import type { Exchange, ResponseTap } from '../pipeline/exchange/exchange.js';
import type { RequestHead } from '../pipeline/exchange/message/heads.js';
import type { TimerWheel } from '../base/time/timer-wheel.js';
import { RenewalTap } from './assets/renewal-tap.js';
import { VerifiedAssets } from './assets/verified-assets.js';
import { type CachePlan, CachePlans, type CacheStores } from './cache-plan.js';
import {
  type CacheRequest,
  hasTried,
  hitOf,
  mayHaveEntry,
  signsConditions,
  SPECIAL,
  tierAddressOf,
  withAttempt,
} from './cache-request.js';
import { EncodedVariants } from './encodings/encoded-variants.js';
import { GzipReuse } from './encodings/gzip-reuse.js';
import { BackendFetches } from './fetch/backend-fetches.js';
import { BypassTap } from './fetch/bypass-tap.js';
import { FallbackTap, headTap } from './fetch/fallback-tap.js';
import type { FetchServices } from './fetch/fetch.js';
import { methodTap } from './fetch/invalidation.js';
import { type ServeStored, StaleFallback } from './fetch/stale-fallback.js';
import { CollapsedForwarding } from './flights/collapsed-forwarding.js';
import { type FlightTable, OWN_TABLE } from './flights/flight-table.js';
import { Flights } from './flights/flights.js';
import { HitServer } from './hits/hit-server.js';
import { Variants } from './keys/variants.js';
import { RetiredAssets } from './retired-assets.js';
import { NO_TERMS, requestTermsOf } from './semantics/request-terms.js';
import { bypassOf, candidateOf, isForOthers, permitHit, type ServePermit } from './sharing/serving-gate.js';
import { entryKeyOf, Requester } from './sharing/requester.js';
import { SliceServer } from './slices/slice-server.js';
import { isSliced, wholeOnly } from './slices/sliced-response.js';
import type { CacheStore, StoredObject } from './stores/cache-store.js';
import { Slot } from '../pipeline/exchange/slot.js';
import { SendableCopies } from './hits/sendable-copies.js';
import { cachedBackendOf } from '../pipeline/exchange/caching/cached-backend.js';

export interface ObjectCacheOptions extends CacheStores {
  readonly timers: TimerWheel;
  /** Used for stale-while-revalidate and slices. Without it, stale responses are validated before they are served. */
  readonly background?: BackgroundFetcher;
  /** Returns the time in ms since the Unix epoch. */
  readonly now?: () => number;
  /** Coordinates fetches between workers. Without it, requests are collapsed only within this worker. */
  readonly sharedTable?: FlightTable;
}

interface Miss {
  readonly stored: StoredObject | undefined;
  readonly withheld: StoredObject | undefined;
  readonly isSigned: boolean;
}

export class ObjectCache implements ResponseCache {
  readonly #plans: CachePlans;
  readonly #now: () => number;
  readonly #hits: HitServer;
  readonly #gzip: GzipReuse;
  readonly #retired: RetiredAssets;
  readonly #variants = new Variants();
  readonly #flights: Flights;
  readonly #fallback: StaleFallback;
  readonly #fetches: BackendFetches;
  readonly #collapsing: CollapsedForwarding;
  readonly #slices: SliceServer;
  readonly #assets: VerifiedAssets;
  readonly #fetchServices: FetchServices;
  /** The requests that have already found a body on disk to be lost. */
  readonly #readmitted = new Slot<true>();

  constructor(options: ObjectCacheOptions) {
    const { background, timers, now = Date.now, sharedTable = OWN_TABLE } = options;
    const serve = this.#serve;
    const again = this.#respondAgain;
    const variants = this.#variants;
    const encoded = new EncodedVariants(now, sharedTable);
    const copies = new SendableCopies();
    const hits = new HitServer({ copies, encoded, background, readmit: this.#readmit });
    const flights = new Flights({ now, timers, sharedTable });
    const fallback = new StaleFallback(now, serve);
    const startOver: FetchServices['startOver'] = (request, conditions) => {
      this.#fetches.startOver(request, conditions);
    };
    const assets = new VerifiedAssets({ now, timers, background, sharedTable, variants });
    const sample = assets.sample.bind(assets);
    const common = { now, timers, flights, fallback, serve, startOver, sample, background };
    this.#assets = assets;
    this.#fetchServices = common;
    this.#plans = new CachePlans(options);
    this.#now = now;
    this.#hits = hits;
    this.#flights = flights;
    this.#fallback = fallback;
    const reuse = {
      now,
      again,
      serve: (request: CacheRequest, permit: ServePermit) => this.#serveHit(request, permit, now()),
    };
    this.#gzip = new GzipReuse({ ...reuse, encoded });
    this.#retired = new RetiredAssets(reuse);
    this.#slices = new SliceServer({
      ...common,
      copies,
      share: (request, work) => this.#collapsing.share(request, work, now()),
    });
    this.#fetches = new BackendFetches({ ...common, ranges: this.#slices });
    this.#collapsing = new CollapsedForwarding({ ...common, hits, variants, fetches: this.#fetches, again });
  }

  admit(exchange: Exchange): CacheVerdict {
    const { route, request } = exchange;
    const backend = cachedBackendOf(exchange);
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
    const bypass = bypassOf(exchange, plan.bypass);
    if (bypass !== undefined) return this.#pass(exchange, new BypassTap(plan, bypassStatusOf(bypass)));
    const isPlain = !request.fields.hasAny(SPECIAL);
    const terms =
      isPlain || plan.reloads?.ignores(exchange) === true ? NO_TERMS : requestTermsOf(request.fields);
    if (terms.noStore || isOdd(request, isPlain)) return this.#pass(exchange, new BypassTap(plan, 'request'));
    if (plan.stripper?.apply(request) === false)
      return this.#pass(exchange, new BypassTap(plan, bypassStatusOf('signed')));
    return this.#lookUp(exchange, plan, { store, terms, isPlain });
  }

  #lookUp(
    exchange: Exchange,
    plan: CachePlan,
    { store, terms, isPlain }: Pick<CacheRequest, 'store' | 'terms' | 'isPlain'>,
  ): CacheVerdict {
    const isRefresh = exchange.cacheDirectives?.isRefresh === true;
    const asset = isRefresh ? undefined : this.#assets.lookupOf({ exchange, plan, store, terms, isPlain });
    // A verified asset is for everyone, so this request is usually not classified.
    if (asset && this.#serveStored(asset, candidateOf(asset))) return TAKEN;
    const uriKey = entryKeyOf(exchange, plan);
    const under = store.lookup(uriKey);
    const key = this.#variants.keyOf(store, uriKey, exchange.request.fields, under);
    const requester = new Requester(exchange, plan.requesterRules);
    const request = { exchange, plan, store, uriKey, key, terms, requester, isPlain, asset };
    if (isRefresh) return this.#fetches.beginUnchanged(request, 'bypass');
    const found = key === uriKey ? under : store.lookup(key);
    if (!asset) return this.#respond(request, found);
    if (this.#serveStored(request, candidateOf(request, found))) return TAKEN;
    if (!this.#assets.isWorthSearching(request, asset)) return this.#respond(request, found);
    return this.#respond({ ...asset, visitor: request }, store.lookup(asset.key));
  }

  /** Returns false if the candidate cannot be served without a backend request. */
  #serveStored(request: CacheRequest, candidate: StoredObject | undefined): boolean {
    if (!candidate) return false;
    const nowMs = this.#now();
    const permit = permitHit(request, candidate, nowMs);
    return permit !== undefined && this.#serveHit(request, permit, nowMs);
  }

  /** `found` holds the objects under the key. */
  #respond(request: CacheRequest, found: readonly StoredObject[]): CacheVerdict {
    const candidate = candidateOf(request, found);
    if (this.#serveStored(request, candidate)) return TAKEN;
    if (request.visitor) return this.#respondWithoutAsset(request, request.visitor, candidate);
    return this.#respondToMiss(request, candidate, candidate ? undefined : found[0]);
  }

  /** Memory has no fresh verified asset. If none turns up, the visitor continues like any other request. */
  #respondWithoutAsset(
    asset: CacheRequest,
    visitor: CacheRequest,
    stale: StoredObject | undefined,
  ): CacheVerdict {
    if (this.#findElsewhere(asset, stale) || (!stale && this.#retired.serve(asset))) return TAKEN;
    const key = this.#variants.keyNowOf(visitor);
    const request = { ...visitor, key, asset };
    if (stale && !hasTried(asset, 'renew') && mayFetch(asset)) {
      const renewal = this.#assets.beginRenewal(asset, stale);
      if (renewal) return this.#pass(asset.exchange, new RenewalTap(request, renewal, this.#fetchServices));
      const resume = (): void => {
        if (!asset.exchange.closed) this.#respondAgain(withAttempt(asset, 'renew'));
      };
      // Another worker may turn out to be renewing the copy, or to have renewed it.
      if (this.#serveStored(asset, candidateOf(asset)) || this.#assets.awaitRenewal(asset, resume))
        return TAKEN;
    }
    return this.#respond(request, visitor.store.lookup(key));
  }

  /** `withheld` is stored under the key, but is not for this request. */
  #respondToMiss(
    request: CacheRequest,
    candidate: StoredObject | undefined,
    withheld: StoredObject | undefined,
  ): CacheVerdict {
    const { exchange } = request;
    request.requester.readHeaders();
    const isSigned = signsConditions(exchange);
    const stored = isSigned ? wholeOnly(candidate) : candidate;
    if (mayHaveEntry(request) && this.#findElsewhere(request, stored ?? withheld)) return TAKEN;
    if ((!stored || stored.response.status === 404) && this.#retired.serve(request)) return TAKEN;
    if (exchange.failover?.hasGivenUp === true)
      return this.#pass(exchange, new FallbackTap(request, this.#fallback, stored ? 'stale' : 'uri-miss'));
    return isReplaced(request) ? FETCH : this.#fetchMissing(request, { stored, withheld, isSigned });
  }

  #fetchMissing(request: CacheRequest, { stored, withheld, isSigned }: Miss): CacheVerdict {
    if (request.terms.onlyIfCached) {
      // RFC 9111 §5.2.1.7.
      request.exchange.refuse('only-if-cached');
      return TAKEN;
    }
    const isUnchanged = isSigned || fetchesAlone(request, stored, withheld);
    const needsBody = !isSigned && this.#assets.needsBody(request, stored);
    return this.#fetch(needsBody ? { ...request, needsBody } : request, stored, isUnchanged);
  }

  #serveHit(request: CacheRequest, permit: ServePermit, nowMs: number): boolean {
    const { exchange, store, plan, isPlain } = request;
    if (isReplaced(request) && !precedesStandby(permit)) return false;
    const { stored, grounds } = permit;
    const { method, fields: conditions } = exchange.request;
    // A plain GET reuses the head that was just sent to other clients.
    if (
      isPlain &&
      method === 'GET' &&
      this.#hits.serveAgain(exchange, { store, permit, policy: plan.policy, nowMs })
    )
      return true;
    const isBehind = grounds === 'revalidate-behind';
    // Revalidation replaces headers, so a request that signs them gets a fresh response or none.
    if (isBehind && (signsConditions(exchange) || !this.#refreshBehind(request, stored))) return false;
    const status = stored.response.terms.negative ? 'nchit' : 'hit';
    const cacheStatus = isBehind ? 'hit; detail=stale-while-revalidate' : hitWord(request);
    return this.#serve(request, permit, { status, cacheStatus }, { conditions, nowMs });
  }

  /** The renewal of an asset needs a visitor's own request, so only the other visitors get the stale copy meanwhile. */
  #refreshBehind(request: CacheRequest, stale: StoredObject): boolean {
    return request.requester.isStranger
      ? this.#assets.isRepeating(request)
      : this.#fetches.revalidateBehind(request, stale);
  }

  readonly #serve: ServeStored = (request, permit, outcome, occasion) =>
    isSliced(permit.stored)
      ? this.#slices.serve(request, permit, outcome, occasion.conditions)
      : this.#hits.serve(request.exchange, hitOf(request, permit, outcome, occasion), occasion.held);

  /** `isUnchanged`: the request is not collapsed, and is forwarded as the client made it unless its body is needed. */
  #fetch(request: CacheRequest, stored: StoredObject | undefined, isUnchanged: boolean): CacheVerdict {
    const { exchange, uriKey, key } = request;
    const fallback = this.#fallback;
    if (stored && fallback.serveDuringBackoff(request, stored, this.#flights.of(key) !== undefined))
      return TAKEN;
    if (exchange.request.method === 'HEAD')
      return this.#pass(exchange, headTap(request, stored, { now: this.#now, fallback }));
    const reason = stored ? staleReason(request) : key === uriKey ? 'uri-miss' : 'vary-miss';
    if (isUnchanged)
      return request.needsBody
        ? this.#fetches.begin(request, { stale: stored, reason })
        : this.#fetches.beginUnchanged(request, reason);
    return this.#collapsing.fetch(request, { stale: stored, reason });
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
    if ((stored && !below.isShared) || this.#flights.isUncacheable(request)) return false;
    return below.loadFromTier(tierAddressOf(request, key), (isFound) => {
      const from = isFound ? below.name : undefined;
      if (!exchange.closed) this.#respondAgain({ ...request, loadedFromTier: { key: key.text, from } });
    });
  }

  /** After waiting, restarts the request as if it had just arrived. */
  readonly #respondAgain = (request: CacheRequest): void => {
    const { exchange, store, uriKey } = request;
    const under = store.lookup(uriKey);
    const key = this.#variants.keyOf(store, uriKey, exchange.request.fields, under);
    if (this.#respond({ ...request, key }, key === uriKey ? under : store.lookup(key)) === FETCH)
      exchange.forward();
  };

  /** After a second lost body, the request bypasses the cache, so that a failing disk cannot keep it in a loop. */
  readonly #readmit = (exchange: Exchange): void => {
    const { route, backend } = exchange;
    if (!route || !backend?.policy) return;
    // The body may have been meant to replace an error that the backend is still sending.
    exchange.abandonFetch();
    const verdict = this.#readmitted.get(exchange)
      ? this.#pass(exchange, new BypassTap(this.#plans.of(route.rule, backend, backend.policy), 'miss'))
      : this.admit(exchange);
    this.#readmitted.set(exchange, true);
    if (verdict !== TAKEN) exchange.forward();
  };

  #pass(exchange: Exchange, tap: ResponseTap): CacheVerdict {
    exchange.tap = tap;
    return FETCH;
  }
}

/** Whether failover has replaced the backend. Its entries are then only read: a miss sets no tap, and moves on. */
function isReplaced({ exchange }: CacheRequest): boolean {
  return exchange.failover?.afterMiss !== undefined;
}

function mayFetch(request: CacheRequest): boolean {
  return !isReplaced(request) && request.exchange.failover?.hasGivenUp !== true;
}

/** A sliced response may lack slices, which a replaced backend cannot supply. */
function precedesStandby({ stored, grounds }: ServePermit): boolean {
  return grounds === 'fresh' && stored.response.status < 500 && !isSliced(stored);
}

/** Whether the request may store nothing, or the response that is withheld from it shows that it has nothing to wait for. */
function fetchesAlone(
  request: CacheRequest,
  stored: StoredObject | undefined,
  withheld: StoredObject | undefined,
): boolean {
  // A personal request has a stored response only if `Vary` makes that its own.
  if (request.requester.barredBy !== undefined) return !stored;
  return withheld !== undefined && isForOthers(request, withheld.response);
}

/** The `fwd` parameter of Cache-Status, which alone stands for the policy's own rules. */
function bypassStatusOf(reason: CacheReason): string {
  return reason === 'policy' ? 'bypass' : `bypass; detail=${reason}`;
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
