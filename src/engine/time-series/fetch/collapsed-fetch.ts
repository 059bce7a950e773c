import {
  FAILED,
  type FlightClaim,
  type FlightOutcome,
  type FlightTable,
  MAX_FAILURES,
  NO_RESPONSE,
  OWN_CLAIM,
} from '../../cache/flights/flight-table.js';
import { type CacheKey, cacheKeyOf } from '../../cache/stores/cache-key.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { Slot } from '../../pipeline/exchange/slot.js';
import { BACKEND_QUOTA } from '../../pipeline/exchange/backend/backend-quota.js';

export interface FetchServices {
  /** The table in which workers agree on which of them fetches. */
  readonly sharedTable: FlightTable;
  readonly now: () => number;
}

/** Who needs the response of a running fetch. */
export interface FetchDemand {
  /** A request other than the one that started the fetch waits for it, in any worker. */
  readonly isAwaited: boolean;
  /** The first fetch is overdue, so a fetch that starts now repeats it. */
  readonly isOverdue: boolean;
  /** The client that was receiving the response has left. Returns whether the fetch continues. */
  onClientLeft(): boolean;
  /** Registers a fetch without a client. It is cancelled when no request waits for it. */
  adopt(cancel: () => void): void;
}

interface FetchJob<T> {
  /** Identical in every worker that needs the same response. */
  readonly fetchKey: string;
  /** Sends the request in the background, to the backend of an exchange. */
  readonly start: (like: Exchange, done: (outcome: T) => void, demand: FetchDemand) => void;
  /** Whether the backend failed. */
  readonly isFailure: (outcome: T) => boolean;
  /** Whether the outcome would be an error for the client. Only the request that caused the fetch has to accept it. */
  readonly isError: (outcome: T) => boolean;
  /** Convert an outcome to and from the form that is shared with other workers. */
  readonly toWorkers: (outcome: T) => FlightOutcome;
  readonly fromWorker: (outcome: FlightOutcome) => T;
  /** Pass the response itself to the workers that wait. If there is none to take, `fromWorker` applies. */
  readonly give?: (outcome: T) => void;
  readonly take?: () => T | undefined;
  /** Called before the waiting requests get the outcome. */
  readonly onEnd: () => void;
}

/** A fetch that takes this long may hang, so it is repeated. */
const MAX_RETRY_MS = 30_000;
/** Other workers do not announce that their clients have left, so the demand is checked at this interval. */
const DEMAND_CHECK_MS = 200;

/** How many fetches of other requests have failed for each request. */
const FAILURES = new Slot<number>();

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
  readonly isFirst: boolean;
  readonly isFailure: boolean;
}

/**
 * One fetch for all requests that need the same response. A query may be slow and expensive, so it is repeated only after
 * {@link MAX_RETRY_MS}, and never sent more often than it was requested. The first response serves all. The
 * fetch is cancelled when no client waits for it any more, in any worker.
 */
export class CollapsedFetch<T> implements FetchDemand {
  readonly #services: FetchServices;
  readonly #job: FetchJob<T>;
  readonly #callbacks: ((outcome: T) => void)[] = [];
  /** The requests that wait for another request's fetch. A request without followers is never sent twice. */
  readonly #followers: Follower<T>[] = [];
  readonly #claims = new Set<FlightClaim>();
  /** The keys of the fetches that other workers have sent, while this worker waits for them. */
  readonly #joined = new Set<CacheKey>();
  readonly #cancellations: (() => void)[] = [];
  /** The request that started the first fetch, until that fetch ends or the client leaves. */
  #leader: Exchange | undefined;
  #repeats = 0;
  #running = 0;
  #lastStartMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #demandCheck: NodeJS.Timeout | undefined;
  #isOver = false;

  constructor(services: FetchServices, job: FetchJob<T>) {
    this.#services = services;
    this.#job = job;
  }

  /**
   * Begins the first fetch. Returns the callback for its outcome if the caller has to send it, or undefined if another worker does.
   * @param isAlone does not wait for other workers.
   */
  begin(exchange: Exchange, isAlone: boolean): ((outcome: T) => void) | undefined {
    const done = this.#claim(0, isAlone);
    if (done) this.#leader = exchange;
    else this.#watchDemand();
    return done;
  }

  #claim(round: number, isAlone: boolean): ((outcome: T) => void) | undefined {
    const { sharedTable, now } = this.#services;
    const { fetchKey, fromWorker, toWorkers, give, take } = this.#job;
    const key = cacheKeyOf(`${String(round)}:${fetchKey}`);
    const isFirst = round === 0;
    this.#lastStartMs = now();
    this.#running++;
    const claim = isAlone
      ? OWN_CLAIM
      : sharedTable.claim(key, (outcome) => {
          this.#joined.delete(key);
          const taken = this.#isOver ? undefined : take?.();
          // Giving up this worker's running repeat would send the query a third time.
          if (taken === undefined && outcome === FAILED && isFirst && this.#claims.size > 0) this.#running--;
          else this.#settle(taken ?? fromWorker(outcome), { isFirst, isFailure: outcome === NO_RESPONSE });
        });
    if (!claim) {
      this.#joined.add(key);
      return undefined;
    }
    this.#claims.add(claim);
    return (outcome) => {
      if (this.#isAwaitedByWorkers) give?.(outcome);
      if (this.#claims.delete(claim)) claim.end(toWorkers(outcome));
      this.#settle(outcome, { isFirst, isFailure: this.#job.isFailure(outcome) });
    };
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

  get isAwaited(): boolean {
    return this.#followers.some(({ exchange }) => !exchange.closed) || this.#isAwaitedByWorkers;
  }

  get #isAwaitedByWorkers(): boolean {
    return [...this.#claims].some(({ isAwaited }) => isAwaited);
  }

  get isOverdue(): boolean {
    return this.#repeats > 0;
  }

  get #isWanted(): boolean {
    return this.#leader?.closed === false || this.isAwaited;
  }

  onClientLeft(): boolean {
    this.#leader = undefined;
    return this.#isWanted;
  }

  adopt(cancel: () => void): void {
    this.#cancellations.push(cancel);
    this.#watchDemand();
  }

  #watchDemand(): void {
    this.#demandCheck ??= setInterval(() => {
      if (!this.#isWanted) this.#cancel();
    }, DEMAND_CHECK_MS).unref();
  }

  #cancel(): void {
    clearInterval(this.#demandCheck);
    this.#end();
    for (const cancel of this.#cancellations.splice(0)) cancel();
    // Requests that have left still hold memory until they get an outcome.
    const outcome = this.#job.fromWorker(FAILED);
    for (const done of this.#callbacks.splice(0)) done(outcome);
    for (const { done } of this.#followers.splice(0)) done(outcome);
  }

  #schedule(): void {
    this.#timer = setTimeout(
      () => {
        this.#fetchAgain();
      },
      Math.max(0, this.#lastStartMs + MAX_RETRY_MS - this.#services.now()),
    );
  }

  #fetchAgain(): void {
    this.#timer = undefined;
    const follower = this.#followers.findLast(
      ({ exchange }) => !exchange.closed && BACKEND_QUOTA.get(exchange)?.isExhausted !== true,
    )?.exchange;
    if (!follower || this.#repeats >= this.#followers.length) return;
    // Repeats are numbered by the clock, so a worker that joins late does not wait for each one that has hung.
    const done = this.#claim(1 + Math.floor(this.#services.now() / MAX_RETRY_MS), false);
    this.#schedule();
    if (!done) return;
    this.#repeats++;
    this.#job.start(follower, done, this);
  }

  #settle(outcome: T, { isFirst, isFailure }: EndedFetch): void {
    const { now } = this.#services;
    const isError = this.#job.isError(outcome);
    if (isFirst) this.#leader = undefined;
    if (--this.#running === 0) clearInterval(this.#demandCheck);
    this.#end();
    if (!isError || !this.#leader) for (const done of this.#callbacks.splice(0)) done(outcome);
    for (const follower of this.#followers.splice(0))
      follower.done(outcome, isError ? retryOf(follower, isFailure, now()) : undefined);
  }

  #end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    clearTimeout(this.#timer);
    for (const key of this.#joined) this.#services.sharedTable.leave?.(key);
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
  const count = (FAILURES.get(exchange) ?? 0) + 1;
  FAILURES.set(exchange, count);
  return count < MAX_FAILURES ? 'collapsed' : 'alone';
}
