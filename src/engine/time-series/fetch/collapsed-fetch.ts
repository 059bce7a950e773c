import {
  FAILED,
  type FlightClaim,
  type FlightOutcome,
  type FlightTable,
  NO_RESPONSE,
  OWN_CLAIM,
} from '../../cache/flights/flight-table.js';
import { cacheKeyOf } from '../../cache/stores/cache-key.js';
import type { Exchange } from '../../exchange/exchange.js';
import { type FetchDelays, MAX_BACKOFF_MS } from './fetch-delays.js';

export interface FetchServices {
  /** The table in which workers agree on which of them fetches. */
  readonly sharedTable: FlightTable;
  readonly delays: FetchDelays;
  readonly now: () => number;
}

interface FetchJob<T> {
  /** Identifies the query regardless of its window. Fetches with the same key take about equally long. */
  readonly queryKey: string;
  /** Identical in every worker that needs the same response. */
  readonly fetchKey: string;
  /** Sends the request in the background, to the backend of an exchange. */
  readonly start: (like: Exchange, done: (outcome: T) => void) => void;
  /** Whether the backend failed. Another fetch that is still running may do better. */
  readonly isFailure: (outcome: T) => boolean;
  /** Convert an outcome to and from the form that is shared with other workers. */
  readonly toWorkers: (outcome: T) => FlightOutcome;
  readonly fromWorker: (outcome: FlightOutcome) => T;
  /** Called before the waiting requests get the outcome. */
  readonly onEnd: () => void;
}

/** After this long, a failed fetch ends the wait although later ones are still running. Otherwise it might never end. */
const MAX_RETRY_MS = 30_000;

/**
 * One fetch for all requests that need the same response. If it is late while others wait, one of them starts another fetch, in one
 * worker, and the first response serves all. The delay grows with each fetch, so a slow backend gets only a few.
 */
export class CollapsedFetch<T> {
  readonly #services: FetchServices;
  readonly #job: FetchJob<T>;
  readonly #callbacks: ((outcome: T) => void)[] = [];
  /** The requests that wait for another request's fetch. A request without followers is never sent twice. */
  readonly #followers: Exchange[] = [];
  readonly #claims = new Set<FlightClaim>();
  readonly #firstStartMs: number;
  #fetches = 0;
  #running = 0;
  #lastStartMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;

  constructor(services: FetchServices, job: FetchJob<T>) {
    this.#services = services;
    this.#job = job;
    this.#firstStartMs = services.now();
  }

  /**
   * Begins a fetch. Returns the callback for its outcome if the caller has to send it, or undefined if another worker does.
   * @param isAlone does not wait for other workers.
   */
  begin(isAlone: boolean): ((outcome: T) => void) | undefined {
    const { sharedTable, now } = this.#services;
    const { fetchKey, fromWorker, toWorkers } = this.#job;
    const startMs = now();
    // Later fetches are numbered by the clock, so a worker that joins late does not wait for each one that has hung.
    const round = this.#fetches < 2 ? this.#fetches : 2 + Math.floor(startMs / MAX_BACKOFF_MS);
    const key = cacheKeyOf(`${String(round)}:${fetchKey}`);
    this.#fetches++;
    this.#lastStartMs = startMs;
    this.#running++;
    const claim = isAlone
      ? OWN_CLAIM
      : sharedTable.claim(key, (outcome) => {
          this.#settle(fromWorker(outcome), startMs, outcome === NO_RESPONSE);
        });
    if (!claim) return undefined;
    this.#claims.add(claim);
    return (outcome) => {
      if (this.#claims.delete(claim)) claim.end(toWorkers(outcome));
      this.#settle(outcome, startMs, this.#job.isFailure(outcome));
    };
  }

  /** Waits on behalf of the request that started the fetch. */
  await(done: (outcome: T) => void): void {
    this.#callbacks.push(done);
  }

  /** Waits on behalf of any other request. */
  follow(exchange: Exchange, done: (outcome: T) => void): void {
    this.#callbacks.push(done);
    this.#followers.push(exchange);
    if (!this.#timer) this.#schedule();
  }

  #schedule(): void {
    const { delays, now } = this.#services;
    const dueMs = this.#lastStartMs + delays.delayMs(this.#job.queryKey, this.#fetches);
    this.#timer = setTimeout(
      () => {
        this.#fetchAgain();
      },
      Math.max(0, dueMs - now()),
    );
  }

  #fetchAgain(): void {
    this.#timer = undefined;
    const follower = this.#followers.findLast(({ closed }) => !closed);
    if (!follower) return;
    const done = this.begin(false);
    this.#schedule();
    if (done) this.#job.start(follower, done);
  }

  #settle(outcome: T, startMs: number, isFailure: boolean): void {
    const { delays, now } = this.#services;
    const mayRecover = --this.#running > 0 && now() - this.#firstStartMs < MAX_RETRY_MS;
    if (this.#isOver || (isFailure && mayRecover)) return;
    this.#isOver = true;
    clearTimeout(this.#timer);
    if (!isFailure) delays.record(this.#job.queryKey, now() - startMs);
    // Workers that are waiting for a fetch that still hangs check the store again.
    for (const claim of this.#claims) claim.end(FAILED);
    this.#claims.clear();
    this.#job.onEnd();
    this.#followers.length = 0;
    for (const done of this.#callbacks.splice(0)) done(outcome);
  }
}
