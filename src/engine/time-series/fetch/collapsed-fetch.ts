import {
  FAILED,
  type FlightClaim,
  type FlightOutcome,
  type FlightTable,
  MAX_FAILURES,
  NO_RESPONSE,
  OWN_CLAIM,
} from '../../cache/flights/flight-table.js';
import { cacheKeyOf } from '../../cache/stores/cache-key.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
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
  /** Whether the outcome would be an error for the client. Only the request that caused the fetch has to accept it. */
  readonly isError: (outcome: T) => boolean;
  /** Convert an outcome to and from the form that is shared with other workers. */
  readonly toWorkers: (outcome: T) => FlightOutcome;
  readonly fromWorker: (outcome: FlightOutcome) => T;
  /** The query may be slow and expensive, so it is repeated rarely, and never sent more often than it was requested. */
  readonly isCostly?: boolean;
  /** Called before the waiting requests get the outcome. */
  readonly onEnd: () => void;
}

/** After this long, a failed fetch ends the wait although later ones are still running. Otherwise it might never end. */
const MAX_RETRY_MS = 30_000;

/** How many fetches of other requests have failed for each request. */
const failures = new WeakMap<Exchange, number>();

/** How a request continues after another request's fetch has ended with an error: with one more shared fetch, or with its own. */
export type Retry = 'collapsed' | 'alone';

/** With `retry`, the outcome is not for this request. */
export type FollowerCallback<T> = (outcome: T, retry?: Retry) => void;

interface Follower<T> {
  readonly exchange: Exchange;
  readonly sinceMs: number;
  readonly done: FollowerCallback<T>;
}

interface EndedFetch {
  readonly startMs: number;
  readonly isFirst: boolean;
  readonly isFailure: boolean;
}

/**
 * One fetch for all requests that need the same response. If it is late while others wait, one of them starts another fetch, in one
 * worker, and the first response serves all. The delay grows with each fetch, so a slow backend gets only a few.
 */
export class CollapsedFetch<T> {
  readonly #services: FetchServices;
  readonly #job: FetchJob<T>;
  readonly #callbacks: ((outcome: T) => void)[] = [];
  /** The requests that wait for another request's fetch. A request without followers is never sent twice. */
  readonly #followers: Follower<T>[] = [];
  readonly #claims = new Set<FlightClaim>();
  readonly #firstStartMs: number;
  #fetches = 0;
  #running = 0;
  #lastStartMs = 0;
  #timer: NodeJS.Timeout | undefined;
  /** The request that started the fetch has not received its own outcome yet. */
  #isOwnRunning = false;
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
    const isFirst = this.#fetches++ === 0;
    this.#lastStartMs = startMs;
    this.#running++;
    const claim = isAlone
      ? OWN_CLAIM
      : sharedTable.claim(key, (outcome) => {
          this.#settle(fromWorker(outcome), { startMs, isFirst, isFailure: outcome === NO_RESPONSE });
        });
    if (!claim) return undefined;
    this.#claims.add(claim);
    if (isFirst) this.#isOwnRunning = true;
    return (outcome) => {
      if (this.#claims.delete(claim)) claim.end(toWorkers(outcome));
      this.#settle(outcome, { startMs, isFirst, isFailure: this.#job.isFailure(outcome) });
    };
  }

  get hasFollowers(): boolean {
    return this.#followers.some(({ exchange }) => !exchange.closed);
  }

  /** Waits on behalf of the request that started the fetch. */
  await(done: (outcome: T) => void): void {
    this.#callbacks.push(done);
  }

  /** Waits on behalf of any other request. */
  follow(exchange: Exchange, done: FollowerCallback<T>): void {
    this.#followers.push({ exchange, sinceMs: this.#services.now(), done });
    if (!this.#timer) this.#schedule();
  }

  #schedule(): void {
    const { delays, now } = this.#services;
    const dueMs =
      this.#lastStartMs +
      (this.#job.isCostly ? MAX_RETRY_MS : delays.delayMs(this.#job.queryKey, this.#fetches));
    this.#timer = setTimeout(
      () => {
        this.#fetchAgain();
      },
      Math.max(0, dueMs - now()),
    );
  }

  #fetchAgain(): void {
    this.#timer = undefined;
    const follower = this.#followers.findLast(
      ({ exchange }) => !exchange.closed && exchange.quota?.isExhausted !== true,
    )?.exchange;
    if (!follower || (this.#job.isCostly && this.#fetches > this.#followers.length)) return;
    const done = this.begin(false);
    this.#schedule();
    if (done) this.#job.start(follower, done);
  }

  #settle(outcome: T, ended: EndedFetch): void {
    const { isFirst, isFailure } = ended;
    const { now } = this.#services;
    const isError = this.#job.isError(outcome);
    if (isFirst) this.#isOwnRunning = false;
    this.#running--;
    if ((isFailure || (isError && !isFirst)) && this.#mayRecover()) return;
    if (!this.#isOver) this.#end(ended);
    if (!isError || !this.#isOwnRunning) for (const done of this.#callbacks.splice(0)) done(outcome);
    for (const follower of this.#followers.splice(0))
      follower.done(outcome, isError ? retryOf(follower, isFailure, now()) : undefined);
  }

  #mayRecover(): boolean {
    return !this.#isOver && this.#running > 0 && this.#services.now() - this.#firstStartMs < MAX_RETRY_MS;
  }

  #end({ startMs, isFailure }: EndedFetch): void {
    const { delays, now } = this.#services;
    this.#isOver = true;
    clearTimeout(this.#timer);
    if (!isFailure) delays.record(this.#job.queryKey, now() - startMs);
    // Workers that are waiting for a fetch that still hangs check the store again.
    for (const claim of this.#claims) claim.end(FAILED);
    this.#claims.clear();
    this.#job.onEnd();
  }
}

/** Returns undefined if the request has waited so long that the failure counts as its own. */
function retryOf<T>(
  { exchange, sinceMs }: Follower<T>,
  isFailure: boolean,
  nowMs: number,
): Retry | undefined {
  if (!isFailure) return 'alone';
  if (nowMs - sinceMs >= MAX_RETRY_MS) return undefined;
  const count = (failures.get(exchange) ?? 0) + 1;
  failures.set(exchange, count);
  return count < MAX_FAILURES ? 'collapsed' : 'alone';
}
