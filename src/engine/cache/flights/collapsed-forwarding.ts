import type { Exchange } from '../../exchange/exchange.js';
import { type CacheVerdict, TAKEN } from '../../exchange/contracts/response-cache.js';
import type { BackendFetches, FetchCause } from '../fetch/backend-fetches.js';
import { type CacheRequest, freshnessContext, hitOf } from '../cache-request.js';
import type { HitServer } from '../hits/hit-server.js';
import { selectedOf, wholeOnly } from '../hits/selected-response.js';
import { mayServe } from '../privacy.js';
import type { StoredResponse } from '../stored-response.js';
import type { StoredObject } from '../stores/cache-store.js';
import { standsInForError, usabilityOf } from '../semantics/usability.js';
import type { Variants } from '../keys/variants.js';
import { isSelected } from '../keys/vary.js';
import { STORED } from './flight-table.js';
import type { Arriving, Flight, WaitingRequest } from './flight.js';
import type { Flights } from './flights.js';
import { awaitReplicas, isNeverFresh, mayAwaitReplicas } from './replica-flight.js';
import { hasPassedGateway } from '../../exchange/message/cdn-loop.js';

interface CollapsingServices {
  readonly now: () => number;
  readonly hits: HitServer;
  readonly variants: Variants;
  readonly flights: Flights;
  readonly fetches: BackendFetches;
  /** Restarts the request as if it had just arrived. */
  readonly again: (request: CacheRequest) => void;
}

interface ArrivedTerms {
  /** When the request arrived. */
  readonly sinceMs: number;
  /** The fetch failed, and the stored response replaces the error. */
  readonly isStale: boolean;
  /** The stored response that was found unusable for this request. */
  readonly seen?: StoredObject | undefined;
}

/** Collapses concurrent requests for a key into one fetch. */
export class CollapsedForwarding {
  readonly #services: CollapsingServices;

  constructor(services: CollapsingServices) {
    this.#services = services;
  }

  /** Fetches from the backend, or waits for the fetch of another request. */
  fetch(request: CacheRequest, cause: FetchCause): CacheVerdict {
    const { now, flights, fetches } = this.#services;
    const { exchange, key, plan } = request;
    const { stale, reason } = cause;
    // A partial response is of no use to other requests.
    const isPartial = exchange.request.fields.has('range') && !stale;
    if (
      isPartial ||
      wantsEvents(exchange) ||
      plan.policy.collapsedForwarding === 'off' ||
      flights.isUncacheable(key)
    )
      return fetches.begin(request, cause);
    const known = flights.of(key);
    const flight = known ?? flights.begin(request);
    const sinceMs = now();
    if (known || !flight.isLedHere) {
      flight.join(this.#waiting(request, { reason, flight, sinceMs }));
      return TAKEN;
    }
    // Another thread may have finished its fetch between this thread's lookup and its claim.
    if (this.#serveArrived(request, { sinceMs, isStale: false, seen: stale })) flight.end(STORED);
    else if (this.#awaitsReplicas(request, flight, { stale, sinceMs }))
      flight.join(this.#waiting(request, { reason, flight, sinceMs }));
    else return fetches.begin(request, cause, flight);
    return TAKEN;
  }

  #awaitsReplicas(
    request: CacheRequest,
    flight: Flight,
    { stale, sinceMs }: Pick<FetchCause, 'stale'> & { sinceMs: number },
  ): boolean {
    const { now, variants } = this.#services;
    if (!mayAwaitReplicas(request, stale)) return false;
    const isSatisfied = (): boolean => {
      if (request.exchange.closed) return false;
      // With a variant index, the waiting requests start again under their own keys.
      if (variants.keyNowOf(request).text !== request.key.text) return true;
      const response = wholeOnly(selectedOf(request))?.response;
      return (
        response !== undefined &&
        (isNeverFresh(response) || mayHave(request, response, { sinceMs, nowMs: now() }))
      );
    };
    return awaitReplicas(request, flight, { isSatisfied, fetch: flight.start.bind(flight) });
  }

  #waiting(
    request: CacheRequest,
    {
      reason,
      flight,
      sinceMs,
    }: { readonly reason: string; readonly flight: Flight; readonly sinceMs: number },
  ): WaitingRequest {
    const fetchAlone = (): void => {
      this.#fetchAlone(request, reason);
    };
    return {
      exchange: request.exchange,
      ...timeoutOf(request, fetchAlone),
      follow: (arriving) => this.#follow(request, sinceMs, arriving),
      serve: (isStale) => this.#serveArrived(request, { sinceMs, isStale }),
      fetchAlone,
      lead: () => {
        this.#forward(request, reason, flight);
      },
    };
  }

  /** Fetches separately, because the response that this request waited for is not usable for it. */
  #fetchAlone(request: CacheRequest, reason: string): void {
    const { variants, again } = this.#services;
    // The response was another variant. All requests for this variant restart, and one of them fetches it.
    if (variants.keyNowOf(request).text !== request.key.text) again(request);
    else this.#forward(request, reason);
  }

  #forward(request: CacheRequest, reason: string, flight?: Flight): void {
    this.#services.fetches.forward(request, { stale: wholeOnly(selectedOf(request)), reason }, flight);
  }

  /** Serves a response that another fetch has stored since this request arrived, if it is usable for this request. */
  #serveArrived(request: CacheRequest, { sinceMs, isStale, seen }: ArrivedTerms): boolean {
    const { now, hits, variants } = this.#services;
    const { exchange } = request;
    const { fields: conditions } = exchange.request;
    const nowMs = now();
    const stored = wholeOnly(selectedOf({ ...request, key: variants.keyNowOf(request) }));
    if (!stored || stored === seen) return false;
    const isUsable = isStale
      ? standsInForError(stored.response, freshnessContext(request, nowMs))
      : mayHave(request, stored.response, { sinceMs, nowMs });
    const cacheStatus = isStale ? 'hit; detail=stale-if-error' : COLLAPSED;
    const result = { status: isStale ? 'hit' : 'proxy-hit', cacheStatus, conditions, nowMs } as const;
    return isUsable && hits.serve(exchange, hitOf(request, stored, result));
  }

  /** Serves the response that is arriving for another request, if it is usable for this request. */
  #follow(request: CacheRequest, sinceMs: number, { response, body, since }: Arriving): boolean {
    const { now, hits } = this.#services;
    const { exchange, store, isPlain } = request;
    const { fields: conditions } = exchange.request;
    const nowMs = now();
    if (!isPlain || !isSelected(response, conditions)) return false;
    if (!mayHave(request, response, { sinceMs, nowMs })) return false;
    // A purge that completed before this request arrived may cover the response.
    if (store.hasPurged(response.uri, since)) return false;
    const result = { status: 'proxy-hit', cacheStatus: COLLAPSED, conditions, nowMs } as const;
    const hit = hitOf(request, { response }, result);
    exchange.cacheResult = hit.status;
    body.follow(exchange, hits.wholeHead(hit));
    return true;
  }
}

/** A backend may hold back the head of an event stream until its first event, so such a request waits for no other. */
function wantsEvents({ request }: Exchange): boolean {
  return request.fields.get('accept') === 'text/event-stream';
}

const COLLAPSED = 'fwd=miss; collapsed';

/**
 * Whether a response may serve a request that arrived before it. A recent enough response may, however slow
 * the backend was: a separate fetch would be no newer, whatever the client demands.
 */
function mayHave(
  request: CacheRequest,
  response: StoredResponse,
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): boolean {
  if (!mayServe(response, request.authorized)) return false;
  const { arrivedAtMs, terms } = response;
  const isNewEnough = arrivedAtMs >= sinceMs && terms.lifetimeMs > 0 && !terms.alwaysValidate;
  return isNewEnough || usabilityOf(response, freshnessContext(request, nowMs)) !== 'validate';
}

/** A request that has passed through a gateway may be waiting for itself, if a route loops. */
const LOOP_WAIT_MS = 2_000;

/**
 * A collapsed request waits as long as it would for its own response, unless the policy sets a shorter wait.
 */
function timeoutOf(
  { exchange, plan }: CacheRequest,
  fetchAlone: () => void,
): Pick<WaitingRequest, 'waitMs' | 'giveUp'> {
  const headWaitMs = headWaitOf(exchange);
  const loopWaitMs = hasPassedGateway(exchange.cdnLoop) ? LOOP_WAIT_MS : Infinity;
  const collapseWaitMs = Math.min(plan.policy.collapseWaitMs ?? Infinity, loopWaitMs);
  // 0 would mean no limit.
  if (collapseWaitMs < (headWaitMs || Infinity))
    return { waitMs: Math.max(1, collapseWaitMs), giveUp: fetchAlone };
  const giveUp = (): void => {
    exchange.refuse(504, 'the backend did not respond to the collapsed request');
  };
  return { waitMs: headWaitMs, giveUp };
}

/** How long the backend may take to start its response, in ms. 0 means no limit. */
function headWaitOf({ route, backend }: Exchange): number {
  const headMs = backend?.awaitHeadMs ?? route?.rule.awaitHeadMs ?? 0;
  const backendMs = route?.rule.backendRequestMs ?? 0;
  return headMs > 0 && backendMs > 0 ? Math.min(headMs, backendMs) : headMs + backendMs;
}
