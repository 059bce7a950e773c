/** The counters of each pair of a route and a backend: a part of a worker's block of `TrafficCounters`. */

/** Every route object takes one row for each of its backends, and one for requests without a backend. */
export const MAX_ROUTE_BACKENDS = 50_000;

/** Upper bounds in seconds. They are the defaults of Prometheus, which canary analyses usually assume. */
export const RESPONSE_BUCKETS: readonly number[] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** A row counts this many different statuses exactly, and further ones by their class. */
export const EXACT_STATUSES = 24;
const CLASSES = 5;

// A row begins with the statuses in the order in which they were first seen, as 16-bit numbers, four to a cell.
const STATUSES_PER_CELL = 4;
const DURATION_SUM = EXACT_STATUSES / STATUSES_PER_CELL;
const BUCKETS = DURATION_SUM + 1;
const STATUS_COUNTS = BUCKETS + RESPONSE_BUCKETS.length + 1;
const CLASS_COUNTS = STATUS_COUNTS + EXACT_STATUSES;
const OUTCOME_COUNTS = CLASS_COUNTS + CLASSES;

/** What health needs to know beyond the status. No metric has these counts. A request has at most one outcome. */
const OUTCOMES = [
  /** The backend sent response headers. */
  'responded',
  /** The client gave up waiting for the backend's response headers. */
  'unanswered',
  /** The gateway sent a server error without trying the backend. */
  'ownErrors',
] as const;
export type Outcome = (typeof OUTCOMES)[number];

// No metric has these three, which are for `top`.
const SENT_BYTES = OUTCOME_COUNTS + OUTCOMES.length;
const CACHE_REQUESTS = SENT_BYTES + 1;
const CACHE_HITS = CACHE_REQUESTS + 1;
const ROW = CACHE_HITS + 1;

/** One more row is shared by the pairs beyond the limit. */
export const RESPONSE_BYTES = (MAX_ROUTE_BACKENDS + 1) * ROW * Float64Array.BYTES_PER_ELEMENT;

export interface ResponseCounts {
  /** By a status such as `503`, or by a class such as `4xx`. */
  readonly statuses: Map<string, number>;
  /** Seconds. */
  durationSum: number;
  /** One for each of {@link RESPONSE_BUCKETS}, and one for slower requests. Not cumulative. */
  readonly durationBuckets: number[];
  /** Of response bodies. */
  sentBytes: number;
  /** Requests to rules with caching enabled, and the hits among them. */
  cacheRequests: number;
  cacheHits: number;
}

/** 1 to 5. RFC 9110 section 15 treats a status above 599 as a server error. */
export function statusClassOf(status: number): number {
  return Math.min((status / 100) | 0, CLASSES);
}

export class ResponseCounters {
  readonly #cells: Float64Array;
  readonly #statuses: Uint16Array;

  constructor(memory: SharedArrayBuffer, byteOffset: number) {
    this.#cells = new Float64Array(memory, byteOffset);
    this.#statuses = new Uint16Array(memory, byteOffset);
  }

  count(row: number, status: number, durationMs: number, sentBytes: number): void {
    const cells = this.#cells;
    const base = row * ROW;
    const seconds = durationMs / 1000;
    let bucket = 0;
    while (bucket < RESPONSE_BUCKETS.length && seconds > (RESPONSE_BUCKETS[bucket] ?? 0)) bucket++;
    const ofStatus = base + this.#cellOf(base, status);
    cells[ofStatus] = (cells[ofStatus] ?? 0) + 1;
    cells[base + BUCKETS + bucket] = (cells[base + BUCKETS + bucket] ?? 0) + 1;
    cells[base + DURATION_SUM] = (cells[base + DURATION_SUM] ?? 0) + seconds;
    cells[base + SENT_BYTES] = (cells[base + SENT_BYTES] ?? 0) + sentBytes;
  }

  countCacheRequest(row: number, isHit: boolean): void {
    const cells = this.#cells;
    const base = row * ROW;
    cells[base + CACHE_REQUESTS] = (cells[base + CACHE_REQUESTS] ?? 0) + 1;
    if (isHit) cells[base + CACHE_HITS] = (cells[base + CACHE_HITS] ?? 0) + 1;
  }

  countOutcome(row: number, outcome: Outcome): void {
    const cell = row * ROW + OUTCOME_COUNTS + OUTCOMES.indexOf(outcome);
    this.#cells[cell] = (this.#cells[cell] ?? 0) + 1;
  }

  readOutcome(row: number, outcome: Outcome): number {
    return this.#cells[row * ROW + OUTCOME_COUNTS + OUTCOMES.indexOf(outcome)] ?? 0;
  }

  clear(row: number): void {
    this.#cells.fill(0, row * ROW, (row + 1) * ROW);
  }

  hasResponded(row: number): boolean {
    return this.#statuses[row * ROW * STATUSES_PER_CELL] !== 0;
  }

  addTo(sum: ResponseCounts, row: number): void {
    const base = row * ROW;
    const at = (cell: number): number => this.#cells[base + cell] ?? 0;
    const add = (status: string, count: number): void => {
      if (count > 0) sum.statuses.set(status, (sum.statuses.get(status) ?? 0) + count);
    };
    for (let slot = 0; slot < EXACT_STATUSES; slot++) {
      const status = this.#statuses[base * STATUSES_PER_CELL + slot] ?? 0;
      if (status === 0) break;
      add(String(status), at(STATUS_COUNTS + slot));
    }
    for (let index = 0; index < CLASSES; index++) add(`${index + 1}xx`, at(CLASS_COUNTS + index));
    sum.durationSum += at(DURATION_SUM);
    sum.sentBytes += at(SENT_BYTES);
    sum.cacheRequests += at(CACHE_REQUESTS);
    sum.cacheHits += at(CACHE_HITS);
    for (let bucket = 0; bucket <= RESPONSE_BUCKETS.length; bucket++)
      sum.durationBuckets[bucket] = (sum.durationBuckets[bucket] ?? 0) + at(BUCKETS + bucket);
  }

  /** A new status takes the first free slot of the row. */
  #cellOf(base: number, status: number): number {
    const statuses = this.#statuses;
    const first = base * STATUSES_PER_CELL;
    for (let slot = 0; slot < EXACT_STATUSES; slot++) {
      if (statuses[first + slot] === 0) statuses[first + slot] = status;
      if (statuses[first + slot] === status) return STATUS_COUNTS + slot;
    }
    return CLASS_COUNTS + statusClassOf(status) - 1;
  }
}
