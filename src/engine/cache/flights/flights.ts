import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { CacheRequest } from '../cache-request.js';
import { RecentKeys } from '../keys/recent-keys.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import { ALONE, ENDLESS, type FlightTable, STORED } from './flight-table.js';
import { Flight } from './flight.js';
import { SharingForecast } from './sharing-forecast.js';

/** How long requests are not collapsed for a key whose response could not be stored. */
const UNCACHEABLE_MS = 5_000;
/**
 * The same period after a streaming response. It is longer, because detecting a stream makes requests wait for seconds.
 */
const STREAM_MS = 60_000;

/** The same period for personal requests. A personal URL rarely becomes a shared one. */
const PERSONAL_MS = 120_000;

interface FlightServices {
  readonly now: () => number;
  readonly timers: TimerWheel;
  readonly sharedTable: FlightTable;
}

/** The flights that this thread knows of, and the keys for which requests are not collapsed. */
export class Flights {
  readonly #services: FlightServices;
  readonly #open = new OpenFlights<Flight>();
  readonly #uncacheable = new RecentKeys(UNCACHEABLE_MS);
  /** The same for personal requests alone: anonymous clients may still get a shared response. */
  readonly #personal = new RecentKeys(PERSONAL_MS);
  readonly #forecast = new SharingForecast();
  readonly #fills = new Set<string>();

  constructor(services: FlightServices) {
    this.#services = services;
  }

  of(key: CacheKey): Flight | undefined {
    return this.#open.get(key);
  }

  /** Whether the most recent response to such a request could not be shared. */
  isUncacheable({ key, requester }: CacheRequest): boolean {
    const nowMs = this.#services.now();
    return (
      this.#uncacheable.has(key.text, nowMs) || (requester.isPersonal && this.#personal.has(key.text, nowMs))
    );
  }

  /** Every response that is not stored extends the period, so that steady traffic never waits. */
  recordUncacheable({ key, requester, plan }: CacheRequest): void {
    const keys = requester.isPersonal ? this.#personal : this.#uncacheable;
    keys.add(key.text, this.#services.now(), plan.policy.hitForMissMs);
  }

  /** A successful response could not be stored. Unlike an error, that says something about similar URLs. */
  recordRefused(request: CacheRequest): void {
    this.recordUncacheable(request);
    this.#forecast.recordRefused(request, this.#services.now());
  }

  recordStored(request: CacheRequest, requestedAtMs: number): void {
    const { key, requester } = request;
    this.#uncacheable.delete(key.text);
    if (requester.isPersonal) this.#personal.delete(key.text);
    this.#forecast.recordShared(request, requestedAtMs, this.#services.now());
  }

  /** See `SharingForecast.patienceOf`. */
  patienceOf(request: CacheRequest): number {
    return this.#forecast.patienceOf(request);
  }

  begin(request: CacheRequest, key: CacheKey): Flight {
    const { plan } = request;
    const { now, timers, sharedTable } = this.#services;
    const flight: Flight = new Flight({
      key,
      sharedTable,
      timers,
      onEnd: (outcome) => {
        const { text } = flight.key;
        if (this.#open.get(flight.key) === flight) this.#open.delete(flight.key);
        if (outcome === ALONE) this.recordUncacheable({ ...request, key: flight.key });
        if (outcome === ENDLESS)
          this.#uncacheable.add(text, now(), Math.max(STREAM_MS, plan.policy.hitForMissMs ?? 0));
      },
      onMove: (moved) => {
        if (this.#open.get(moved)) return false;
        this.#open.delete(flight.key);
        this.#open.set(moved, flight);
        return true;
      },
    });
    this.#open.set(key, flight);
    return flight;
  }

  /** Claims the right to store a large body under the key. Returns how to give it up, or undefined if it is taken. */
  claimFill(key: CacheKey): (() => void) | undefined {
    const name = `${key.text}/fill`;
    const claim = this.#fills.has(name)
      ? undefined
      : this.#services.sharedTable.claim(cacheKeyOf(name), () => undefined);
    if (!claim) return undefined;
    this.#fills.add(name);
    return () => {
      this.#fills.delete(name);
      claim.end(STORED);
    };
  }
}

/** A power of two. */
const BUCKETS = 4096;

/**
 * The flights in progress, by key. A `Map` would allocate a new table every few changes, and its old tables would keep
 * every flight, with its whole exchange, alive until a full garbage collection.
 */
export class OpenFlights<F> {
  readonly #buckets: (Link<F> | undefined)[] = Array.from({ length: BUCKETS }, () => undefined);

  get({ text, hash }: CacheKey): F | undefined {
    let link = this.#buckets[hash & (BUCKETS - 1)];
    while (link && link.text !== text) link = link.next;
    return link?.flight;
  }

  set(key: CacheKey, flight: F): void {
    this.delete(key);
    const at = key.hash & (BUCKETS - 1);
    this.#buckets[at] = { text: key.text, flight, next: this.#buckets[at] };
  }

  delete({ text, hash }: CacheKey): void {
    const at = hash & (BUCKETS - 1);
    let link = this.#buckets[at];
    if (link?.text === text) this.#buckets[at] = link.next;
    else for (; link?.next; link = link.next) if (link.next.text === text) link.next = link.next.next;
  }
}

interface Link<F> {
  readonly text: string;
  readonly flight: F;
  next: Link<F> | undefined;
}
