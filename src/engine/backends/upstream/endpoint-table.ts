/**
 * Endpoint state in memory that all threads share: requests in flight, latency, errors and ejections. Each
 * endpoint of a watched upstream has a row. The main thread assigns the rows (`EndpointRows`) and sends their
 * numbers with the upstream.
 */
import type { Upstream } from '../../../shared/ir/upstream.js';

/** The number of 32-bit cells in a row. A row fills one CPU cache line. */
export const CELLS = 16;
export const IN_FLIGHT = 0;
/** Average time to the head of a response, in µs, and when it was last changed. */
export const LATENCY = 1;
export const LATENCY_AT = 2;
/** Set by the prober: 1 while the endpoint is unhealthy. */
export const PROBED_OUT = 3;
/** The number of consecutive errors. */
export const ERRORS = 4;
/**
 * 1 while the endpoint is ejected. The next cells hold the end of the ejection and the number of consecutive ejections.
 */
export const EJECTED = 5;
export const EJECTED_UNTIL = 6;
export const STREAK = 7;
/** The total number of ejections. */
export const EJECTIONS = 8;
/** When the endpoint was added or returned to service. 0 means long ago. */
export const WARM_SINCE = 9;
/** Status or {@link ERROR_KINDS} of the last error. */
export const LAST_ERROR = 10;

export const MAX_ENDPOINTS = 32_768;

/** The shared table's own cells, before the rows. */
const HEAD = 16;
/** Increases when an endpoint is ejected or restored, so that the lists of usable endpoints are rebuilt. */
const VERSION = 0;
const LOCK = 1;

/** Times in the shared table are in ticks of 10 ms, so that differences are valid for 248 days. */
const TICK_MS = 10;

export class EndpointTable {
  readonly memory: SharedArrayBuffer;
  readonly cells: Int32Array;
  /** This thread's share of the requests in flight, by row. It is subtracted if the thread dies. */
  readonly own: Int32Array;
  readonly #thread: number;
  readonly #now: () => number;

  /** @param thread numbered from 0. Every thread that counts requests has its own number. */
  constructor(memory: SharedArrayBuffer, thread: number, now: () => number = monotonicMs) {
    this.memory = memory;
    this.#thread = thread;
    this.#now = now;
    this.cells = new Int32Array(memory, 0, HEAD + rowsOf(memory) * CELLS);
    const ownAt = this.cells.byteLength + thread * rowsOf(memory) * Int32Array.BYTES_PER_ELEMENT;
    this.own = new Int32Array(memory, ownAt, rowsOf(memory));
  }

  /** Pages that are never written take no memory. */
  static allocate(threads: number, rows = MAX_ENDPOINTS): SharedArrayBuffer {
    const cells = HEAD + rows * (CELLS + threads);
    const memory = new SharedArrayBuffer(cells * Int32Array.BYTES_PER_ELEMENT);
    new Int32Array(memory)[ROWS] = rows;
    return memory;
  }

  /** Index of the row's first cell. */
  at(row: number): number {
    return HEAD + row * CELLS;
  }

  /** Never 0, because 0 means that an event has not happened. */
  get ticks(): number {
    return Math.floor(this.#now() / TICK_MS) | 0 || 1;
  }

  get version(): number {
    return Atomics.load(this.cells, VERSION);
  }

  changed(): void {
    Atomics.add(this.cells, VERSION, 1);
  }

  /** Runs a short decision that only one thread may make at a time. It is skipped if another thread is making one. */
  decide(decision: () => void): void {
    if (Atomics.compareExchange(this.cells, LOCK, 0, this.#thread + 1) !== 0) return;
    try {
      decision();
    } finally {
      Atomics.store(this.cells, LOCK, 0);
    }
  }

  /** Cleans up after a dead thread: its requests in flight, and any decision that it was making. */
  forget(thread: number): void {
    const { own } = new EndpointTable(this.memory, thread);
    for (const [row, count] of own.entries()) {
      if (count !== 0) Atomics.sub(this.cells, this.at(row) + IN_FLIGHT, count);
    }
    own.fill(0);
    Atomics.compareExchange(this.cells, LOCK, thread + 1, 0);
  }
}

/** The cell that stores the number of rows in the shared table. */
const ROWS = 2;

function rowsOf(memory: SharedArrayBuffer): number {
  return new Int32Array(memory)[ROWS] ?? 0;
}

export function ticksOf(ms: number): number {
  return Math.ceil(ms / TICK_MS);
}

export function msOf(ticks: number): number {
  return ticks * TICK_MS;
}

const joined = new WeakMap<Upstream, readonly number[]>();

/** From now on this thread finds the endpoints of `upstream` in these rows, in their order. */
export function joinRows(upstream: Upstream, rows: readonly number[] | undefined): void {
  if (rows) joined.set(upstream, rows);
}

/** Returns undefined if no other thread knows the upstream. */
export function joinedRows(upstream: Upstream): readonly number[] | undefined {
  return joined.get(upstream);
}

/** `performance.now()` counts from the start of its thread. This offset gives all threads a common origin. */
const OFFSET_MS = Number(process.hrtime.bigint() / 1_000n) / 1_000 - performance.now();

/** Returns a time in ms that is the same in all threads and unaffected by clock changes. */
export function monotonicMs(): number {
  return performance.now() + OFFSET_MS;
}
