import { type CacheVerdict, FETCH, TAKEN } from '../../pipeline/exchange/caching/response-cache.js';
import { hasPassedGateway } from '../../pipeline/exchange/message/cdn-loop.js';
import { type CacheRequest, hitOf } from '../cache-request.js';
import type { BackendFetches, FetchCause } from '../fetch/backend-fetches.js';
import { FallbackTap } from '../fetch/fallback-tap.js';
import { headWaitOf } from '../fetch/progress-watch.js';
import type { ServeStored, StaleFallback } from '../fetch/stale-fallback.js';
import type { HitServer } from '../hits/hit-server.js';
import type { Variants } from '../keys/variants.js';
import { candidateOf, isReusable, mayRefresh, permitCollapsed, suits } from '../sharing/serving-gate.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { StoredObject } from '../stores/cache-store.js';
import { STORED } from './flight-table.js';
import type { Arriving, Flight, WaitingRequest } from './flight.js';
import type { Flights } from './flights.js';
import { awaitReplicas, mayAwaitReplicas } from './replica-flight.js';

interface CollapsingServices {
  readonly now: () => number;
  readonly hits: HitServer;
  readonly variants: Variants;
  readonly flights: Flights;
  readonly fetches: BackendFetches;
  readonly fallback: StaleFallback;
  readonly serve: ServeStored;
  /** Restarts the request as if it had just arrived. */
  readonly again: (request: CacheRequest) => void;
}

/** A fetch that concurrent requests share: that of a whole response, or that of the slices that one lacks. */
export interface SharedWork {
  /** Identifies the fetch in all workers and replicas. Another replica stores its result under this key. */
  readonly key: CacheKey;
  /** Limits the wait for a response that may turn out to be personal. */
  readonly patienceMs?: number;
  /** Whether the store now holds what makes the fetch unnecessary. */
  isSatisfied(): boolean;
  /** Serves the request from what another fetch has stored. Returns false if that is not possible. */
  serve(): boolean;
  /** Prepares the request's own exchange for the fetch. With `flight`, other requests wait for it. */
  prepare(flight?: Flight): void;
  /** Continues without waiting for anybody. */
  fetchAlone(): void;
}

const COLLAPSED = { status: 'proxy-hit', cacheStatus: 'fwd=miss; collapsed' } as const;

/** Collapses concurrent requests for a key into one fetch. */
export class CollapsedForwarding {
  readonly #services: CollapsingServices;

  constructor(services: CollapsingServices) {
    this.#services = services;
  }

  /** Fetches a response from the backend, or waits for the fetch of another request. */
  fetch(request: CacheRequest, cause: FetchCause): CacheVerdict {
    const { now, flights, fetches, variants, again } = this.#services;
    const patienceMs = cause.stale ? Infinity : flights.patienceOf(request);
    if (patienceMs === 0 || !this.#mayCollapse(request, cause.stale)) return fetches.begin(request, cause);
    const { reason, stale } = cause;
    const nowMs = now();
    const staleMs = stale?.response.arrivedAtMs ?? 0;
    // If clocks differ, the unusable response may seem to arrive after this request. It may have been purged softly.
    const sinceMs = staleMs > nowMs ? staleMs + 1 : nowMs;
    const hasMoved = (): boolean => variants.keyNowOf(request).text !== request.key.text;
    const prepare = (flight?: Flight): void => {
      fetches.begin(request, { stale: candidateOf(request), reason }, flight);
    };
    const work: SharedWork = {
      key: request.key,
      patienceMs,
      // With a variant index, the waiting requests start again under their own keys.
      isSatisfied: () => hasMoved() || this.#hasArrived(request, sinceMs),
      serve: () => this.#serveArrived(request, sinceMs, stale),
      prepare,
      fetchAlone: () => {
        // The response was another variant. All requests for this variant restart, and one of them fetches it.
        if (hasMoved()) again(request);
        else {
          prepare();
          request.exchange.forward();
        }
      },
    };
    return this.share(request, work, sinceMs);
  }

  /** Returns `FETCH` if the request is the one that fetches, and has been prepared for that. */
  share(request: CacheRequest, work: SharedWork, sinceMs: number): CacheVerdict {
    const { flights } = this.#services;
    const known = flights.of(work.key);
    const flight = known ?? flights.begin(request, work.key);
    if (!known && flight.isLedHere) {
      // Another thread may have finished its fetch between this thread's lookup and its claim.
      if (work.serve()) {
        flight.end(STORED);
        return TAKEN;
      }
      if (!this.#awaitsReplicas(request, work, flight)) {
        work.prepare(flight);
        return FETCH;
      }
    }
    // The request's own timeout may expire while it waits.
    request.exchange.tap = new FallbackTap(request, this.#services.fallback, 'miss');
    request.exchange.extendTimeout();
    flight.join(this.#waiting(request, work, { flight, sinceMs }));
    return TAKEN;
  }

  #mayCollapse(request: CacheRequest, stale: StoredObject | undefined): boolean {
    const { flights, fetches } = this.#services;
    const { exchange, plan } = request;
    if (plan.policy.collapsedForwarding === 'off' || flights.isUncacheable(request)) return false;
    if (stale && !isReusable(stale.response, plan.policy)) return false;
    if (!flights.of(request.key) && !mayLead(request, stale)) return false;
    // A backend may hold back the head of an event stream until its first event, so such a request waits for no other.
    if (exchange.request.fields.get('accept') === 'text/event-stream') return false;
    return !fetches.forwardsRange(request, stale);
  }

  #awaitsReplicas(request: CacheRequest, work: SharedWork, flight: Flight): boolean {
    if (!mayAwaitReplicas(request)) return false;
    const isSatisfied = (): boolean => !request.exchange.closed && work.isSatisfied();
    return awaitReplicas(request, flight, { isSatisfied, fetch: flight.start.bind(flight) });
  }

  #waiting(
    request: CacheRequest,
    work: SharedWork,
    { flight, sinceMs }: { readonly flight: Flight; readonly sinceMs: number },
  ): WaitingRequest {
    const { fallback } = this.#services;
    const { exchange } = request;
    const { waitMs, isFailure } = waitOf(request, work.patienceMs);
    const fetchAlone = (): void => {
      exchange.restartTimeout();
      work.fetchAlone();
    };
    return {
      exchange,
      waitMs,
      giveUp: () => {
        // Only the request, the endpoint or the connection of the shared fetch may be at fault, so its own can succeed.
        if (!exchange.closed && !(isFailure && fallback.serveWithoutBackend(request))) fetchAlone();
      },
      suits: (response) => suits(request, response),
      follow: (arriving) => this.#follow(request, sinceMs, arriving),
      serve: (isStale) => (isStale ? fallback.serve(request) : work.serve()),
      fetchAlone,
      lead: () => {
        exchange.restartTimeout();
        work.prepare(flight);
        exchange.forward();
      },
    };
  }

  #hasArrived(request: CacheRequest, sinceMs: number): boolean {
    const stored = candidateOf(request);
    if (!stored) return false;
    // Nobody can wait for such a response, so the request goes on to revalidate it.
    if (!isReusable(stored.response, request.plan.policy)) return true;
    return permitCollapsed(request, stored, { sinceMs, nowMs: this.#services.now() }) !== undefined;
  }

  /** Serves a response that another fetch has stored since this request arrived. `seen` was found unusable before. */
  #serveArrived(before: CacheRequest, sinceMs: number, seen: StoredObject | undefined): boolean {
    const { now, variants, serve } = this.#services;
    const key = variants.keyNowOf(before);
    const request = key === before.key ? before : { ...before, key };
    const stored = candidateOf(request);
    if (!stored || stored === seen) return false;
    const nowMs = now();
    const permit = permitCollapsed(request, stored, { sinceMs, nowMs });
    const conditions = request.exchange.request.fields;
    return permit !== undefined && serve(request, permit, COLLAPSED, { conditions, nowMs });
  }

  /** Serves the response that is arriving for another request. */
  #follow(request: CacheRequest, sinceMs: number, { response, body, since }: Arriving): boolean {
    const { now, hits } = this.#services;
    const { exchange, store, isPlain } = request;
    const nowMs = now();
    const permit = isPlain ? permitCollapsed(request, { response }, { sinceMs, nowMs }) : undefined;
    // A purge that completed before this request arrived may cover the response.
    if (!permit || store.hasPurged(response, since)) return false;
    const hit = hitOf(request, permit, COLLAPSED, { conditions: exchange.request.fields, nowMs });
    exchange.cacheResult = hit.status;
    body.follow(exchange, hits.wholeHead(hit));
    return true;
  }
}

/** A leader's conditions are removed. A personal request keeps them unless its response is known to be shared. */
function mayLead(request: CacheRequest, stale: StoredObject | undefined): boolean {
  if (stale) return mayRefresh(request, stale.response);
  const { fields } = request.exchange.request;
  return (
    request.isPlain ||
    !request.requester.isPersonal ||
    !(fields.has('if-none-match') || fields.has('if-modified-since'))
  );
}

/** A request that has passed through a gateway may be waiting for itself, if a route loops. */
const LOOP_WAIT_MS = 2_000;

/**
 * A collapsed request waits as long as it would for its own response, unless the policy sets a shorter wait. Only the end
 * of the longer wait counts as a failure of the backend.
 */
function waitOf(
  { exchange, plan }: CacheRequest,
  patienceMs = Infinity,
): { waitMs: number; isFailure: boolean } {
  const ownWaitMs = Math.min(
    headWaitOf(exchange) || Infinity,
    (exchange.route?.rule.requestMs ?? 0) || Infinity,
  );
  const loopWaitMs = hasPassedGateway(exchange.cdnLoop) ? LOOP_WAIT_MS : Infinity;
  const collapseWaitMs = Math.min(plan.policy.collapseWaitMs ?? Infinity, patienceMs, loopWaitMs);
  // 0 would mean no limit.
  if (collapseWaitMs < ownWaitMs) return { waitMs: Math.max(1, collapseWaitMs), isFailure: false };
  return { waitMs: ownWaitMs === Infinity ? 0 : ownWaitMs, isFailure: true };
}
