import { GRPC_CODES } from '../formats/http/grpc-status.js';
import { CAUSE_IDS, type CauseId } from '../causes/causes.js';
import {
  COUNTERS_LENGTH,
  QUERIES_REJECTED,
  REQUESTS_SHED,
  SERIES_CHECKS,
  STEPS_FETCHED,
  STEPS_STORED,
  TUNNELS_ACTIVE,
  UPSTREAM_CONNECTIONS_ACTIVE,
  UPSTREAM_CONNECTIONS_TOTAL,
  UPSTREAM_CONNECT_FAILURES,
  UPSTREAM_POISONED_TOTAL,
  UPSTREAM_RETRIES_TOTAL,
} from './engine-counters.js';
import { RESPONSE_BYTES, ResponseCounters, statusClassOf } from './response-counters.js';

/** Upper bounds in seconds of the request duration histogram; the last bucket is +Inf. */
export const DURATION_BUCKETS: readonly number[] = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 20];

/**
 * Counters of the data plane in shared memory: workers increment typed-array slots, the main thread sums them
 * when metrics are scraped. Nothing is sent and nothing is locked: each worker writes a block of its own.
 *
 * A block is a row of process-wide fields, then rows for listeners (sockets), routes and backends. The main thread gives
 * them out (`RowTable`). The rows of `ResponseCounters` follow. A row takes resident memory only once it is written.
 */
export const MAX_LISTENERS = 1023;
export const MAX_ROUTES = 10_000;
export const MAX_BACKENDS = 20_000;
// Each table has one more row, which the objects beyond its limit share.
export const LISTENER_ROWS = MAX_LISTENERS + 1;
export const ROUTE_ROWS = MAX_ROUTES + 1;
export const BACKEND_ROWS = MAX_BACKENDS + 1;
const ROWS = LISTENER_ROWS + ROUTE_ROWS + BACKEND_ROWS;

/** Values of the label `cache_status`, named as Trickster names them. */
export const CACHE_STATUSES = [
  'hit',
  'phit',
  'nchit',
  'rhit',
  'rmiss',
  'kmiss',
  'purge',
  'proxy-only',
  'proxy-hit',
  'proxy-error',
  'error',
] as const;
export type CacheStatus = (typeof CACHE_STATUSES)[number];
/** The results that count for the hit ratio. */
export const CACHE_HITS: readonly CacheStatus[] = ['hit', 'nchit', 'rhit', 'phit', 'proxy-hit'];
/** The hits for which no backend revalidated the response. The dashboard and `top` show their share. */
export const DIRECT_HITS: readonly string[] = CACHE_HITS.filter((status) => status !== 'rhit');
const STATUS_WORDS: readonly string[] = CACHE_STATUSES;
const ERROR = STATUS_WORDS.indexOf('error');
const PROXY_ONLY = STATUS_WORDS.indexOf('proxy-only');

const LISTENER_LAYOUT = {
  /** Five slots: 1xx to 5xx. */
  responses: 0,
  bytesReceived: 5,
  bytesSent: 6,
  durationSum: 7,
  durationBuckets: 8,
  connectionsAccepted: 8 + DURATION_BUCKETS.length + 1,
  connectionsActive: 8 + DURATION_BUCKETS.length + 2,
  connectionsRefused: 8 + DURATION_BUCKETS.length + 3,
  handshakesFailed: 8 + DURATION_BUCKETS.length + 4,
  /** Of a route that caches: one slot for each of {@link CACHE_STATUSES}. */
  cacheResults: 8 + DURATION_BUCKETS.length + 5,
  /** Of a route: one slot for each of {@link GRPC_CODES}. */
  grpcStatuses: 8 + DURATION_BUCKETS.length + 5 + CACHE_STATUSES.length,
} as const;
const LISTENER_ROW = LISTENER_LAYOUT.grpcStatuses + GRPC_CODES.length;

const WORKER_CELLS = COUNTERS_LENGTH;
const WORKER_LAYOUT = {
  upstreamConnectionsActive: UPSTREAM_CONNECTIONS_ACTIVE,
  upstreamConnectionsOpened: UPSTREAM_CONNECTIONS_TOTAL,
  upstreamConnectionsFailed: UPSTREAM_CONNECT_FAILURES,
  upstreamConnectionsPoisoned: UPSTREAM_POISONED_TOTAL,
  upstreamRetries: UPSTREAM_RETRIES_TOTAL,
  tunnelsActive: TUNNELS_ACTIVE,
  stepsStored: STEPS_STORED,
  stepsFetched: STEPS_FETCHED,
  queriesRejected: QUERIES_REJECTED,
  requestsShed: REQUESTS_SHED,
  ...SERIES_CHECKS,
  mirrorsSent: WORKER_CELLS,
  mirrorsDropped: WORKER_CELLS + 1,
  /** Of the thread: what objects take, and what is reserved for them. */
  heapUsedBytes: WORKER_CELLS + 2,
  heapBytes: WORKER_CELLS + 3,
  /** Longest since it was taken. */
  delaySeconds: WORKER_CELLS + 4,
  connectionsEvicted: WORKER_CELLS + 5,
  connectionsShed: WORKER_CELLS + 6,
  /** Of all listeners, including those that are gone. */
  connectionsAccepted: WORKER_CELLS + 7,
  connectionsRefused: WORKER_CELLS + 8,
  /** One slot for each of {@link CACHE_STATUSES}. */
  cacheResults: WORKER_CELLS + 9,
  /** Likewise, for the bytes of response bodies. */
  cacheBytes: WORKER_CELLS + 9 + CACHE_STATUSES.length,
  /** Requests to rules with caching enabled. */
  cacheRequests: WORKER_CELLS + 9 + 2 * CACHE_STATUSES.length,
} as const;
/** After these fields, one slot for each cause. */
const CAUSE_SLOTS = new Map(
  CAUSE_IDS.map((cause, index) => [cause, WORKER_LAYOUT.cacheRequests + 1 + index]),
);
const WORKER_ROW = WORKER_LAYOUT.cacheRequests + 1 + CAUSE_SLOTS.size;

const LEVELS = [UPSTREAM_CONNECTIONS_ACTIVE, TUNNELS_ACTIVE];

export type WorkerField = Exclude<keyof typeof WORKER_LAYOUT, 'cacheResults' | 'cacheBytes'>;
type ConnectionField = 'connectionsAccepted' | 'connectionsRefused' | 'handshakesFailed';

const ROWS_BYTES = (WORKER_ROW + ROWS * LISTENER_ROW) * Float64Array.BYTES_PER_ELEMENT;

export interface ByteCounts {
  readonly received: number;
  readonly sent: number;
}

/** One worker's block. */
export class TrafficCounters {
  readonly memory: SharedArrayBuffer;
  readonly responses: ResponseCounters;
  readonly #slots: Float64Array;
  /** The same memory, for the one number that workers decide by together: connections that are open. */
  readonly #integers: Int32Array;

  /** Without `memory` a new block is made; with it, another thread's is looked at. */
  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(ROWS_BYTES + RESPONSE_BYTES)) {
    this.memory = memory;
    this.responses = new ResponseCounters(memory, ROWS_BYTES);
    this.#slots = new Float64Array(memory);
    this.#integers = new Int32Array(memory);
  }

  /** Counts one completed request. */
  countRequest(row: number, status: number, durationMs: number, bytes: ByteCounts): void {
    const slots = this.#slots;
    const base = WORKER_ROW + row * LISTENER_ROW;
    const seconds = durationMs / 1000;
    increase(slots, base + LISTENER_LAYOUT.responses + statusClassOf(status) - 1, 1);
    increase(slots, base + LISTENER_LAYOUT.bytesReceived, bytes.received);
    increase(slots, base + LISTENER_LAYOUT.bytesSent, bytes.sent);
    increase(slots, base + LISTENER_LAYOUT.durationSum, seconds);
    increase(slots, base + LISTENER_LAYOUT.durationBuckets + bucketOf(seconds), 1);
  }

  /** The engine's own cells, for plain increments. */
  get cells(): Float64Array {
    return this.#slots.subarray(0, WORKER_CELLS);
  }

  /** Resets the gauges but not the counters, because the worker that they described is gone. */
  resetLevels(): void {
    for (const cell of LEVELS) this.#slots[cell] = 0;
    this.set('heapUsedBytes', 0);
    this.set('heapBytes', 0);
    for (let row = 0; row < LISTENER_ROWS; row += 1) {
      this.#slots[WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.connectionsActive] = 0;
    }
  }

  /** Clears a row for a new owner. Connections that are still open are subtracted when they close. */
  clearRow(row: number): void {
    const base = WORKER_ROW + row * LISTENER_ROW;
    const open = base + LISTENER_LAYOUT.connectionsActive;
    this.#slots.fill(0, base, open);
    this.#slots.fill(0, open + 1, base + LISTENER_ROW);
  }

  /**
   * Adds or subtracts one connection. If two workers each add theirs and then read the other's {@link
   * openConnections}, at least one sees both.
   */
  addOpenConnections(row: number, amount: 1 | -1): void {
    Atomics.add(this.#integers, openConnectionsAt(row), amount);
  }

  openConnections(row: number): number {
    return Atomics.load(this.#integers, openConnectionsAt(row));
  }

  countConnection(row: number, field: ConnectionField, amount: number): void {
    increase(this.#slots, WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT[field], amount);
  }

  /** The two cells of a listener's bytes, received and sent, for plain increments. */
  byteCells(row: number): Float64Array {
    const base = WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.bytesReceived;
    return this.#slots.subarray(base, base + 2);
  }

  /** A status that is not in {@link CACHE_STATUSES} counts as `error`. */
  countCacheResult(word: string, bytes = 0): void {
    const at = statusAt(word);
    increase(this.#slots, WORKER_LAYOUT.cacheResults + at, 1);
    increase(this.#slots, WORKER_LAYOUT.cacheBytes + at, bytes);
    increase(this.#slots, WORKER_LAYOUT.cacheRequests, 1);
  }

  /** A request to a rule without caching. */
  countUncached(): void {
    increase(this.#slots, WORKER_LAYOUT.cacheResults + PROXY_ONLY, 1);
  }

  countRouteCacheResult(row: number, word: string): void {
    const base = WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.cacheResults;
    increase(this.#slots, base + statusAt(word), 1);
  }

  countGrpcStatus(row: number, code: number): void {
    increase(this.#slots, WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.grpcStatuses + code, 1);
  }

  readGrpcStatus(row: number, code: number): number {
    return this.#slots[WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.grpcStatuses + code] ?? 0;
  }

  countCause(cause: CauseId): void {
    increase(this.#slots, CAUSE_SLOTS.get(cause) ?? -1, 1);
  }

  readCause(cause: CauseId): number {
    return this.#slots[CAUSE_SLOTS.get(cause) ?? -1] ?? 0;
  }

  count(field: WorkerField, amount: number): void {
    increase(this.#slots, WORKER_LAYOUT[field], amount);
  }

  /** For fields that are levels, not counts. */
  set(field: WorkerField, value: number): void {
    this.#slots[WORKER_LAYOUT[field]] = value;
  }

  read(field: WorkerField): number {
    return this.#slots[WORKER_LAYOUT[field]] ?? 0;
  }

  readCacheResult(status: CacheStatus): number {
    return this.#slots[WORKER_LAYOUT.cacheResults + CACHE_STATUSES.indexOf(status)] ?? 0;
  }

  readCacheBytes(status: CacheStatus): number {
    return this.#slots[WORKER_LAYOUT.cacheBytes + CACHE_STATUSES.indexOf(status)] ?? 0;
  }

  readRouteCacheResult(row: number, status: CacheStatus): number {
    const base = WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.cacheResults;
    return this.#slots[base + CACHE_STATUSES.indexOf(status)] ?? 0;
  }

  /** @param statusClass 1 to 5. */
  readResponses(row: number, statusClass: number): number {
    return this.#slots[WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.responses + statusClass - 1] ?? 0;
  }

  /** Whether a request was counted in the row. */
  hasResponded(row: number): boolean {
    const first = WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.responses;
    for (let slot = first; slot < first + 5; slot++) if (this.#slots[slot] !== 0) return true;
    return false;
  }

  readListener(row: number): ListenerCounts {
    const base = WORKER_ROW + row * LISTENER_ROW;
    const at = (offset: number): number => this.#slots[base + offset] ?? 0;
    const range = (offset: number, length: number): number[] =>
      Array.from({ length }, (_, index) => at(offset + index));
    return {
      responses: range(LISTENER_LAYOUT.responses, 5),
      bytesReceived: at(LISTENER_LAYOUT.bytesReceived),
      bytesSent: at(LISTENER_LAYOUT.bytesSent),
      durationSum: at(LISTENER_LAYOUT.durationSum),
      durationBuckets: range(LISTENER_LAYOUT.durationBuckets, DURATION_BUCKETS.length + 1),
      connectionsAccepted: at(LISTENER_LAYOUT.connectionsAccepted),
      connectionsActive: this.openConnections(row),
      connectionsRefused: at(LISTENER_LAYOUT.connectionsRefused),
      handshakesFailed: at(LISTENER_LAYOUT.handshakesFailed),
    };
  }
}

function statusAt(word: string): number {
  const at = STATUS_WORDS.indexOf(word);
  return at < 0 ? ERROR : at;
}

/** What one worker counted for one listener. `durationBuckets` are not cumulative. */
export interface ListenerCounts {
  readonly responses: readonly number[];
  readonly bytesReceived: number;
  readonly bytesSent: number;
  /** Seconds. */
  readonly durationSum: number;
  readonly durationBuckets: readonly number[];
  readonly connectionsAccepted: number;
  readonly connectionsActive: number;
  readonly connectionsRefused: number;
  readonly handshakesFailed: number;
}

/** Of 32 bits, in a slot of 64. */
function openConnectionsAt(row: number): number {
  return (WORKER_ROW + row * LISTENER_ROW + LISTENER_LAYOUT.connectionsActive) * 2;
}

function increase(slots: Float64Array, index: number, amount: number): void {
  slots[index] = (slots[index] ?? 0) + amount;
}

function bucketOf(seconds: number): number {
  let bucket = 0;
  while (bucket < DURATION_BUCKETS.length && seconds > (DURATION_BUCKETS[bucket] ?? 0)) bucket++;
  return bucket;
}
