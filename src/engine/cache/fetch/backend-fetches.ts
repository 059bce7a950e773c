import { FieldList } from '../../exchange/message/fields.js';
import { type BackgroundFetcher, FETCH } from '../../exchange/contracts/response-cache.js';
import type { TimerWheel } from '../../time/timer-wheel.js';
import { addValidators, type CacheRequest, takeConditions, unconditionalGet } from '../cache-request.js';
import { type Fetch, FetchTap } from './fetch-tap.js';
import type { Flight } from '../flights/flight.js';
import type { Flights } from '../flights/flights.js';
import { awaitReplicas } from '../flights/replica-flight.js';
import type { HitServer } from '../hits/hit-server.js';
import type { StoredObject } from '../stores/cache-store.js';

/** Why the request goes to the backend, and the response to validate. */
export type FetchCause = Pick<Fetch, 'stale' | 'reason'>;

interface FetchServices {
  readonly now: () => number;
  readonly hits: HitServer;
  readonly timers: TimerWheel;
  readonly flights: Flights;
  /** For stale-while-revalidate. */
  readonly background: BackgroundFetcher | undefined;
}

/** Fetches from the backend what the store cannot serve, in a form whose response can also be stored. */
export class BackendFetches {
  readonly #services: FetchServices;

  constructor(services: FetchServices) {
    this.#services = services;
  }

  /** Fetches through the request's own exchange. With `flight`, the fetch also serves the collapsed requests. */
  begin(request: CacheRequest, { stale, reason }: FetchCause, flight?: Flight): typeof FETCH {
    const { exchange } = request;
    const { fields } = exchange.request;
    flight?.beLedBy(exchange);
    // If the response will not be stored, keeping the client's conditional headers saves more traffic.
    const conditions = flight || stale ? takeConditions(fields) : new FieldList();
    if (stale) addValidators(fields, stale.response, exchange);
    const fetch = { request, stale, conditions, flight, reason, isBackground: false };
    exchange.tap = new FetchTap(fetch, this.#services);
    return FETCH;
  }

  /** Starts the fetch for a request that had to wait. */
  forward(request: CacheRequest, cause: FetchCause, flight?: Flight): void {
    this.begin(request, cause, flight);
    request.exchange.forward();
  }

  /** RFC 5861 §3. Returns whether a revalidation is in flight, started by this request or another. */
  revalidateBehind(request: CacheRequest, stale: StoredObject): boolean {
    const { background, flights } = this.#services;
    if (!background) return false;
    if (flights.of(request.key)) return true;
    const flight = flights.begin(request);
    if (!flight.isLedHere) return true;
    const { exchange } = request;
    const head = unconditionalGet(exchange);
    addValidators(head.fields, stale.response, exchange);
    const conditions = new FieldList();
    const fetch = { request, stale, conditions, flight, reason: 'stale', isBackground: true };
    const revalidate = (): void => {
      background.fetch(exchange, head, new FetchTap(fetch, this.#services));
    };
    const isSatisfied = (): boolean =>
      request.store
        .lookup(request.key)
        .some(({ response }) => response.arrivedAtMs > stale.response.arrivedAtMs);
    if (!awaitReplicas(request, flight, { isSatisfied, fetch: revalidate })) revalidate();
    return true;
  }
}
