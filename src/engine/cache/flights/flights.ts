import type { TimerWheel } from '../../time/timer-wheel.js';
import type { CacheRequest } from '../cache-request.js';
import { RecentKeys } from '../keys/recent-keys.js';
import type { CacheKey } from '../stores/cache-key.js';
import { ALONE, ENDLESS, type FlightTable } from './flight-table.js';
import { Flight } from './flight.js';

/** How long requests are not collapsed for a key whose response could not be stored. */
const UNCACHEABLE_MS = 5_000;
/**
 * The same period after a streaming response. It is longer, because detecting a stream makes requests wait for seconds.
 */
const STREAM_MS = 60_000;

interface FlightServices {
  readonly now: () => number;
  readonly timers: TimerWheel;
  readonly sharedTable: FlightTable;
}

/** The flights that this thread knows of, and the keys for which requests are not collapsed. */
export class Flights {
  readonly #services: FlightServices;
  readonly #open = new Map<string, Flight>();
  readonly #uncacheable = new RecentKeys(UNCACHEABLE_MS);

  constructor(services: FlightServices) {
    this.#services = services;
  }

  of(key: CacheKey): Flight | undefined {
    return this.#open.get(key.text);
  }

  /** Whether the most recent response for this key could not be shared. */
  isUncacheable(key: CacheKey): boolean {
    return this.#uncacheable.has(key.text, this.#services.now());
  }

  begin({ key, plan }: CacheRequest): Flight {
    const { now, timers, sharedTable } = this.#services;
    const flight = new Flight({
      key,
      sharedTable,
      timers,
      onEnd: (outcome) => {
        if (this.of(key) === flight) this.#open.delete(key.text);
        if (outcome === ALONE) this.#uncacheable.add(key.text, now(), plan.policy.hitForMissMs);
        if (outcome === ENDLESS)
          this.#uncacheable.add(key.text, now(), Math.max(STREAM_MS, plan.policy.hitForMissMs ?? 0));
      },
    });
    this.#open.set(key.text, flight);
    return flight;
  }
}
