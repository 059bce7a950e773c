import type { CacheKey } from '../stores/cache-key.js';
import { StoreLock } from '../stores/shared/store-lock.js';
import {
  ALONE,
  ENDLESS,
  FAILED,
  type FlightTable,
  type FlightClaim,
  type FlightOutcome,
  OWN_CLAIM,
  STALE,
  STORED,
  NO_RESPONSE,
} from './flight-table.js';

/** The first header cell is the lock. */
const HEADER_CELLS = 4;
/** The number of concurrent fetches that threads can coordinate. Each key can occupy one of several slots. */
const SLOTS = 4096;
const ROWS_PER_KEY = 16;

/** The cells of a slot. */
const OWNER = 0;
const HASH = 1;
/** Changes when a fetch ends. It holds the number of completed fetches, with the last outcome in the lower bits. */
const TURN = 2;
/** Whether any thread must be woken, and how many of them still need the response. */
const AWAITED = 3;
const WAITERS = 4;
const CELLS = 5;
const OUTCOMES = 8;

const NONE = -1;

export function createFlightTable(): SharedArrayBuffer {
  return new SharedArrayBuffer((HEADER_CELLS + SLOTS * CELLS) * Int32Array.BYTES_PER_ELEMENT);
}

/** A flight table in shared memory. One thread fetches, and the others are woken when it has finished. */
export class SharedFlightTable implements FlightTable {
  readonly #cells: Int32Array;
  readonly #lock: StoreLock;
  readonly #owner: number;

  /** Threads are numbered from 0. */
  constructor(memory: SharedArrayBuffer, thread: number) {
    this.#cells = new Int32Array(memory);
    this.#lock = new StoreLock(memory, thread);
    this.#owner = thread + 1;
  }

  claim({ hash }: CacheKey, ended: (outcome: FlightOutcome) => void): FlightClaim | undefined {
    let taken: number, at: number, turn: number;
    this.#lock.take();
    try {
      taken = this.#findRunning(hash);
      at = taken === NONE ? this.#find(hash, (position) => this.#get(position + OWNER) === 0) : taken;
      turn = this.#get(at + TURN);
      if (taken !== NONE) {
        Atomics.store(this.#cells, at + AWAITED, 1);
        Atomics.add(this.#cells, at + WAITERS, 1);
      } else if (at !== NONE) this.#occupy(at, hash);
    } finally {
      this.#lock.give();
    }
    if (taken !== NONE) {
      void this.#wait(at, turn).then(ended);
      return undefined;
    }
    // The table is full, so requests for this key in other threads are not collapsed with this one.
    return at === NONE ? OWN_CLAIM : new TableClaim(this.#cells, at, this.#release);
  }

  leave({ hash }: CacheKey): void {
    this.#lock.take();
    try {
      const at = this.#findRunning(hash);
      if (at !== NONE && this.#get(at + WAITERS) > 0) Atomics.sub(this.#cells, at + WAITERS, 1);
    } finally {
      this.#lock.give();
    }
  }

  /**
   * Ends the fetches of a dead thread. Returns false if it must be retried later, see `GuardedIndex.forget`.
   */
  forget(thread: number): boolean {
    if (!this.#lock.inherit(thread) && !this.#lock.tryTake()) return false;
    try {
      for (let position = 0; position < SLOTS; position++) {
        const at = HEADER_CELLS + position * CELLS;
        if (this.#get(at + OWNER) === thread + 1) this.#end(at, FAILED);
      }
    } finally {
      this.#lock.give();
    }
    return true;
  }

  readonly #release = (at: number, outcome: FlightOutcome): void => {
    this.#lock.take();
    try {
      this.#end(at, outcome);
    } finally {
      this.#lock.give();
    }
  };

  #occupy(at: number, hash: number): void {
    this.#cells[at + HASH] = hash;
    this.#cells[at + AWAITED] = 0;
    this.#cells[at + WAITERS] = 0;
    this.#cells[at + OWNER] = this.#owner;
  }

  #end(at: number, outcome: FlightOutcome): void {
    const turns = Math.floor(this.#get(at + TURN) / OUTCOMES) + 1;
    this.#cells[at + OWNER] = 0;
    Atomics.store(this.#cells, at + TURN, turns * OUTCOMES + outcome);
    if (this.#get(at + AWAITED) === 1) Atomics.notify(this.#cells, at + TURN);
  }

  async #wait(at: number, turn: number): Promise<FlightOutcome> {
    await Atomics.waitAsync(this.#cells, at + TURN, turn).value;
    const now = Atomics.load(this.#cells, at + TURN);
    const isNext = Math.floor(now / OUTCOMES) === Math.floor(turn / OUTCOMES) + 1;
    const latest = outcomeOf(now);
    // A later fetch in this slot may be another key's, so only the store shows the outcome. Taking over is safe for any key.
    return isNext || latest === FAILED ? latest : STORED;
  }

  #findRunning(hash: number): number {
    return this.#find(hash, (at) => this.#get(at + OWNER) > 0 && this.#get(at + HASH) === (hash | 0));
  }

  #find(hash: number, test: (at: number) => boolean): number {
    for (let i = 0; i < ROWS_PER_KEY; i++) {
      const at = HEADER_CELLS + ((hash + i) % SLOTS) * CELLS;
      if (test(at)) return at;
    }
    return NONE;
  }

  #get(at: number): number {
    return this.#cells[at] ?? 0;
  }
}

class TableClaim implements FlightClaim {
  constructor(
    private readonly cells: Int32Array,
    private readonly at: number,
    private readonly release: (at: number, outcome: FlightOutcome) => void,
  ) {}

  get isAwaited(): boolean {
    return Atomics.load(this.cells, this.at + WAITERS) > 0;
  }

  end(outcome: FlightOutcome): void {
    this.release(this.at, outcome);
  }
}

function outcomeOf(turn: number): FlightOutcome {
  return OUTCOME_BY_NUMBER[turn % OUTCOMES] ?? STORED;
}

const OUTCOME_BY_NUMBER: readonly FlightOutcome[] = [STORED, STALE, ALONE, FAILED, NO_RESPONSE, ENDLESS];
