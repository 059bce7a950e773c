import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import {
  ALONE,
  ENDLESS,
  FAILED,
  type FlightTable,
  type FlightClaim,
  type FlightOutcome,
  MAX_FAILURES,
  STALE,
  STORED,
} from './flight-table.js';
import type { Description, StoredResponse } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { LiveBody } from './live-body.js';
import { BACKEND_QUOTA } from '../../pipeline/exchange/backend/backend-quota.js';

/** A response that is still arriving, for requests that can stream it at once. */
export interface Arriving {
  readonly response: StoredResponse;
  readonly body: LiveBody;
  /** The value of `CacheStore.moment` when the backend request was sent. */
  readonly since: number;
}

/** A request that waits for the response to another request. */
export interface WaitingRequest {
  readonly exchange: Exchange;
  /** How long the request waits, in ms. 0 means no limit. */
  readonly waitMs: number;
  /** Called when the wait times out. */
  giveUp(): void;
  /** Whether the response is the variant that this request selects, and is meant for its requester. */
  suits(response: Description): boolean;
  /** Serves the arriving response. Returns false if it is unusable for this request. */
  follow(arriving: Arriving): boolean;
  /**
   * Serves the stored response. Returns false if it is unusable for this request. `isStale` means that the
   * fetch failed and a stale response replaces the error.
   */
  serve(isStale: boolean): boolean;
  /** Fetches from the backend for this request alone. */
  fetchAlone(): void;
  /** Fetches from the backend for all waiting requests. */
  lead(): void;
}

class Waiter extends Timer {
  readonly request: WaitingRequest;
  readonly #flight: Flight;

  constructor(flight: Flight, request: WaitingRequest) {
    super();
    this.#flight = flight;
    this.request = request;
  }

  override expire(): void {
    this.#flight.leave(this);
    this.request.giveUp();
  }
}

/** How often to check whether the leader's client stalls the other requests. */
const CHECK_INTERVAL_MS = 1_000;
/** Requests that cannot use the arriving response are released after this time. Most bodies have ended by then. */
const SORT_OUT_MS = 50;

class LeaderWatch extends Timer {
  readonly #look: () => void;

  constructor(look: () => void) {
    super();
    this.#look = look;
  }

  override expire(): void {
    this.#look();
  }
}

export interface FlightOptions {
  readonly key: CacheKey;
  readonly sharedTable: FlightTable;
  readonly timers: TimerWheel;
  /** Called when the flight ends. Later requests start a new one. */
  readonly onEnd: (outcome: FlightOutcome) => void;
  /** Called when the flight continues under the key of its variant. Returns false if that key has a flight. */
  readonly onMove: (key: CacheKey) => boolean;
}

/** The head of the response that the leader receives. */
export interface Announcement {
  readonly response: Description;
  /** Makes the response's variants known to all requests. Returns the key of this variant if it is a new one. */
  readonly publishVariant: () => CacheKey | undefined;
}

/**
 * One fetch of a key on behalf of several requests. Its leader, in this thread or another, fetches from the
 * backend. The others wait until a response is stored, until it is clear that none will be, or until they
 * time out.
 */
export class Flight {
  /** Set while other replicas wait for this flight. */
  endReplicaFetch: ((isUncacheable: boolean) => void) | undefined;
  key: CacheKey;
  readonly #options: FlightOptions;
  readonly #waiters = new Set<Waiter>();
  /** Undefined while another thread fetches. */
  #claim: FlightClaim | undefined;
  #failures = 0;
  #leader: Exchange | undefined;
  /** The leader's client was holding up the response at the last check. */
  #wasHeldUp = false;
  /** Set while the leader's client paces the response. */
  #isPaced = false;
  #announced: Announcement | undefined;
  #isSortedOut = false;
  #arriving: Arriving | undefined;
  #isOver = false;
  readonly #watch = new LeaderWatch(() => {
    this.#look();
  });

  constructor(options: FlightOptions) {
    this.#options = options;
    this.key = options.key;
    this.#claim = this.#tryClaim();
  }

  /** Whether the flight started here, so that this thread must fetch. */
  get isLedHere(): boolean {
    return this.#claim !== undefined;
  }

  get isAwaited(): boolean {
    return this.#next() !== undefined || this.#claim?.isAwaited === true;
  }

  /**
   * Makes `exchange` fetch for all waiting requests. Undefined stands for a background fetch without a
   * client.
   */
  beLedBy(exchange: Exchange | undefined): void {
    this.#leader = exchange;
    this.#announced = undefined;
    this.#isSortedOut = false;
    this.#options.timers.remove(this.#watch);
  }

  /** The head has arrived, and the body is being stored. With `isPaced`, it arrives as fast as the leader's client reads. */
  announce(announcement: Announcement, isPaced: boolean): void {
    // A replaced leader may have ended the flight. If it then moved to a variant's key, nothing would release that key.
    if (this.#isOver) return;
    this.#announced = announcement;
    this.#isPaced = isPaced;
    this.#wasHeldUp = false;
    this.#options.timers.arm(this.#watch, SORT_OUT_MS);
  }

  /** Streams the arriving response to the waiting requests that can use it. */
  share(arriving: Arriving): void {
    this.#arriving = arriving;
    for (const waiter of this.#waiters) {
      if (waiter.request.exchange.closed || waiter.request.follow(arriving)) this.#dismiss(waiter);
    }
  }

  /** Releases the requests of this thread that can be served before the fetch has ended. */
  serveWaiting(): void {
    for (const waiter of [...this.#waiters])
      if (!waiter.request.exchange.closed && waiter.request.serve(false)) this.#dismiss(waiter);
  }

  join(request: WaitingRequest): void {
    if (this.#arriving && request.follow(this.#arriving)) return;
    if (this.#isSortedOut && this.#announced && !request.suits(this.#announced.response)) {
      request.fetchAlone();
      return;
    }
    const waiter = new Waiter(this, request);
    this.#waiters.add(waiter);
    if (request.waitMs > 0) this.#options.timers.arm(waiter, request.waitMs);
  }

  leave(waiter: Waiter): void {
    this.#waiters.delete(waiter);
  }

  /**
   * The leader ended without a shared response. The longest-waiting request takes over, or another thread
   * does.
   */
  handOver(leader: Exchange | undefined): void {
    // Another leader has already replaced this one.
    if (leader !== this.#leader) return;
    this.#arriving = undefined;
    this.#announced = undefined;
    // A request that the firewall or a rate limit has refused says nothing about the backend.
    if (!leader?.checks?.refusal && !(leader && BACKEND_QUOTA.get(leader)?.refusal)) this.#failures++;
    const next = this.#failures < MAX_FAILURES ? this.#next() : undefined;
    if (next) this.#lead(next);
    else this.end(this.#next() ? ALONE : FAILED);
  }

  /** Lets the longest-waiting request fetch. */
  start(): void {
    const next = this.#next();
    if (next) this.#lead(next);
    else this.end(FAILED);
  }

  end(outcome: FlightOutcome): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#options.timers.remove(this.#watch);
    this.#options.onEnd(outcome);
    this.#claim?.end(outcome);
    this.endReplicaFetch?.(outcome === ALONE || outcome === ENDLESS);
    // Most misses have no waiting request, and V8 allocates a new table to clear even an empty set.
    if (this.#waiters.size === 0) return;
    const waiters = [...this.#waiters];
    this.#waiters.clear();
    for (const waiter of waiters) this.#options.timers.remove(waiter);
    for (const { request } of waiters) {
      if (request.exchange.closed) continue;
      if (outcome === ALONE || outcome === ENDLESS || !request.serve(outcome === STALE)) request.fetchAlone();
    }
  }

  #tryClaim(): FlightClaim | undefined {
    return this.#options.sharedTable.claim(this.key, (outcome) => {
      if (outcome === FAILED) this.#takeOver();
      else this.end(outcome);
    });
  }

  /** Called when the thread that was fetching has given up. */
  #takeOver(): void {
    if (this.#next()) {
      this.#claim = this.#tryClaim();
      if (!this.#claim) return;
      // Another fetch may have stored the response since.
      this.serveWaiting();
    }
    this.start();
  }

  #lead(waiter: Waiter): void {
    this.#dismiss(waiter);
    waiter.request.lead();
  }

  #dismiss(waiter: Waiter): void {
    this.leave(waiter);
    this.#options.timers.remove(waiter);
  }

  /** A client that reads slowly must not hold up the others, so one of them fetches again. */
  #look(): void {
    if (this.#announced && !this.#isSortedOut) this.#sortOut(this.#announced);
    const leader = this.#leader;
    if (!this.#announced || !this.#isPaced || !leader || leader.closed) return;
    const isStuck = leader.isHeldUp && this.#wasHeldUp;
    this.#wasHeldUp = leader.isHeldUp;
    if (isStuck && this.isAwaited) this.handOver(leader);
    else this.#options.timers.arm(this.#watch, CHECK_INTERVAL_MS);
  }

  /** Releases the requests that cannot use the arriving response. Those of other threads start again. */
  #sortOut({ response, publishVariant }: Announcement): void {
    this.#isSortedOut = true;
    const key = publishVariant();
    if (key && this.#options.onMove(key)) {
      const claim = this.#claim;
      this.key = key;
      this.#claim = this.#options.sharedTable.claim(key, () => undefined);
      claim?.end(STORED);
    }
    for (const waiter of [...this.#waiters]) {
      if (waiter.request.exchange.closed || waiter.request.suits(response)) continue;
      this.#dismiss(waiter);
      waiter.request.fetchAlone();
    }
  }

  /** Returns the longest-waiting request whose client is still connected. */
  #next(): Waiter | undefined {
    for (const waiter of this.#waiters) if (!waiter.request.exchange.closed) return waiter;
    return undefined;
  }
}
