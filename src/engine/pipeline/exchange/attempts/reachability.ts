import { doubledMs } from '../../../../shared/util/async/backoff.js';

/** After this long without an accepted connection, the kernel has had to repeat a SYN. */
export const SLOW_CONNECT_MS = 1_000;
/** How long an endpoint is avoided. The time doubles with each failed trial. */
const FIRST_AVOIDED_MS = 1_000;
const MAX_AVOIDED_MS = 10_000;
/** More than one, so that a single request that breaks every endpoint does not get them avoided. */
const UNANSWERED_LIMIT = 3;
/** Longer than any avoidance, so that an idempotent request is the trial if there is one. */
const SUSPECT_MS = 15_000;
/** An endpoint is silent if it has got this many requests since its last response, the first of them this long ago. */
const SILENT_REQUESTS = 2;
const SILENT_MS = 100;
/** The same for a frozen endpoint. One that works on a few heavy queries stays below these, or responds to others meanwhile. */
const FROZEN_REQUESTS = 4;
const FROZEN_MS = 20_000;
const FAILING_RESPONSES = 3;

/** How long after a failed connection the requests that wait for an endpoint try again. */
const RECONNECT_MS = 250;

/**
 * What a worker knows about an endpoint. A successful attempt makes it `healthy`.
 *
 * - `silent`: requests have been waiting for a moment, so it may hang.
 * - `suspect`: it has lost a request.
 * - `avoided`: it accepts no connections, or has lost several requests in a row.
 * - `recovering`: its time of avoidance is over, and its next request is a trial.
 */
export type EndpointHealth = 'healthy' | 'silent' | 'suspect' | 'avoided' | 'recovering';

const clock = (): number => performance.now();

export interface ReachabilityOptions {
  readonly now?: () => number;
}

/**
 * Whether this worker can reach an endpoint. An endpoint that refuses or ignores connections, or accepts them and leaves
 * request after request without a response, is avoided for a short time. Then one attempt at a time is let through as a
 * trial, and the first that succeeds ends the avoidance.
 */
export class Reachability {
  readonly #now: () => number;
  /** Consecutive requests without a response. */
  #unanswered = 0;
  #suspectUntil = 0;
  /** The timeouts of earlier requests must not postpone the next trial again and again. */
  #wasSuspected = false;
  /** Consecutive responses with an error status. */
  #errors = 0;
  #respondedAt = 0;
  /** The requests whose clients have left since the latest response, and the last of their deadlines. */
  #abandoned = 0;
  /** Not 0, because a field that turns from an integer into a fraction discards the code that reads its object. */
  #abandonedDueAt = -Infinity;
  /** The requests since the latest response, and the times of the first and the last of them. */
  #requests = 0;
  #firstRequestAt = 0;
  #lastRequestAt = 0;
  #connecting = 0;
  #reconnectAt = 0;
  /** Consecutive periods of avoidance. */
  #failures = 0;
  #avoidedUntil = 0;
  /** The time that connections have waited since the last verdict: up to `#countedAt`, and on while any is waiting. */
  #waitedMs = 0;
  #countedAt = 0;

  constructor({ now = clock }: ReachabilityOptions = {}) {
    this.#now = now;
  }

  get state(): EndpointHealth {
    if (this.isAvoided) return 'avoided';
    if (this.#suspectUntil > 0 && this.#now() < this.#suspectUntil) return 'suspect';
    if (this.#failures > 0) return this.#isSilent ? 'suspect' : 'recovering';
    return this.#isSilent ? 'silent' : 'healthy';
  }

  /** The endpoint may hang, which would take a whole timeout to show. It may also just be slow, so trials follow at doubling intervals. */
  get #isSilent(): boolean {
    if (this.#requests < SILENT_REQUESTS) return false;
    const now = this.#now();
    const pauseMs = Math.min(
      SUSPECT_MS,
      Math.max(FIRST_AVOIDED_MS, this.#lastRequestAt - this.#firstRequestAt),
    );
    return now - this.#firstRequestAt >= SILENT_MS && now - this.#lastRequestAt < pauseMs;
  }

  /** The endpoint has been silent for so long that slow requests hardly explain it. False while a trial is due. */
  get isFrozen(): boolean {
    return (
      this.#requests >= FROZEN_REQUESTS && this.#now() - this.#firstRequestAt >= FROZEN_MS && this.#isSilent
    );
  }

  /** The number of requests since the latest response. */
  get backlog(): number {
    return this.#requests;
  }

  /** Whether the endpoint may get a request in place of a silent one. Errors are often fast, which must not attract requests. */
  mayTakeOver(maxBacklog = Infinity): boolean {
    return this.#errors < FAILING_RESPONSES && this.#requests <= maxBacklog;
  }

  /** After a failed connection, the requests that can wait try one at a time, with a pause. */
  get mayConnect(): boolean {
    return this.#reconnectAt === 0 || (this.#connecting === 0 && this.#now() >= this.#reconnectAt);
  }

  pauseConnecting(): void {
    this.#reconnectAt = this.#now() + RECONNECT_MS;
  }

  /** Unlike `state`, it does not read the clock while the endpoint is reachable and no connection is being opened. */
  get isAvoided(): boolean {
    if (this.#connecting === 0) return this.#failures > 0 && this.#now() < this.#avoidedUntil;
    return this.#failures > 0 || this.#waitedMs + this.#now() - this.#countedAt >= SLOW_CONNECT_MS;
  }

  hasRespondedWithin(ms: number): boolean {
    return this.#respondedAt > 0 && this.#now() - this.#respondedAt < ms;
  }

  /** A connection is being opened. `endConnecting` must follow exactly once, after the verdict if there is one. */
  beginConnecting(): void {
    this.#count();
    this.#connecting++;
  }

  /** Connections that are abandoned count by their waiting time, so that impatient clients cannot hide a silent endpoint. */
  endConnecting(): void {
    this.#count();
    this.#connecting--;
    if (this.#waitedMs >= SLOW_CONNECT_MS) this.failed();
  }

  /** A trial counts as failed until its response arrives, because a hanging endpoint takes a whole timeout to show. */
  requested(now = this.#now()): void {
    if (this.#requests++ === 0) this.#firstRequestAt = now;
    this.#lastRequestAt = now;
    this.#wasSuspected = false;
    for (; this.#abandoned > 0 && now >= this.#abandonedDueAt; this.#abandoned--) this.#countUnanswered();
    if (this.#unanswered >= UNANSWERED_LIMIT) this.failed();
  }

  responded(status = 200, now = this.#now()): void {
    this.#errors = status >= 400 ? this.#errors + 1 : 0;
    this.#respondedAt = now;
    this.#wasSuspected = false;
    this.#requests = 0;
    this.#abandoned = 0;
    this.#reconnectAt = 0;
    this.#suspectUntil = 0;
    if (this.#unanswered === 0) return;
    this.#unanswered = 0;
    this.succeeded();
  }

  /**
   * The endpoint got a whole request, and has closed the connection or let the request time out.
   * @param sentAt for a timeout, which says nothing about an endpoint that has responded since then
   */
  unanswered(sentAt = Infinity): void {
    if (sentAt >= this.#respondedAt) this.#countUnanswered();
  }

  #countUnanswered(): void {
    this.suspect();
    if (++this.#unanswered === UNANSWERED_LIMIT) this.failed();
  }

  /** A client has left `leftMs` before its deadline. The request counts as unanswered unless any response comes by then. */
  abandoned(leftMs: number): void {
    if (leftMs === Infinity || this.#abandoned >= UNANSWERED_LIMIT) return;
    const dueAt = this.#now() + leftMs;
    this.#abandonedDueAt = this.#abandoned++ === 0 ? dueAt : Math.max(this.#abandonedDueAt, dueAt);
  }

  /** A request was lost, although perhaps only to the end of an idle connection. */
  suspect(): void {
    if (this.#wasSuspected) return;
    this.#wasSuspected = true;
    this.#suspectUntil = this.#now() + SUSPECT_MS;
  }

  /** The endpoint has accepted a connection. */
  succeeded(): void {
    this.#count();
    this.#waitedMs = 0;
    this.#reconnectAt = 0;
    if (this.#unanswered >= UNANSWERED_LIMIT) return;
    this.#failures = 0;
    this.#avoidedUntil = 0;
  }

  /** Failures during a period of avoidance do not extend it. */
  failed(): void {
    this.#count();
    this.#waitedMs = 0;
    if (this.#countedAt < this.#avoidedUntil) return;
    this.#avoidedUntil = this.#countedAt + doubledMs(this.#failures++, FIRST_AVOIDED_MS, MAX_AVOIDED_MS);
  }

  #count(): void {
    const now = this.#now();
    if (this.#connecting > 0) this.#waitedMs += now - this.#countedAt;
    this.#countedAt = now;
  }
}
