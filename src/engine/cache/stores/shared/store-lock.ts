import { LOCK, LOCK_WAITERS } from './store-memory.js';

/** The number of attempts before a thread sleeps. Work under the lock takes only microseconds. */
const SPINS = 200;
/** The longest sleep in ms. Releasing the lock wakes the waiters earlier. */
const SLEEP_MS = 5;

/**
 * Ensures that one thread at a time changes a store. The lock records its owner, so it can be taken from a dead thread.
 */
export class StoreLock {
  readonly #cells: Int32Array;
  readonly #owner: number;

  /** Threads are numbered from 0. */
  constructor(memory: SharedArrayBuffer, thread: number) {
    this.#cells = new Int32Array(memory, 0, LOCK_WAITERS + 1);
    this.#owner = thread + 1;
  }

  take(): void {
    while (!this.#tryFor(SPINS)) this.#sleep();
  }

  /** For the thread that cleans up after dead threads, which must never wait for one of them. */
  tryTake(): boolean {
    return this.#tryFor(SPINS);
  }

  /** Takes the lock over from a dead thread. Returns false if that thread did not hold it. */
  inherit(thread: number): boolean {
    const dead = thread + 1;
    return Atomics.compareExchange(this.#cells, LOCK, dead, this.#owner) === dead;
  }

  give(): void {
    Atomics.store(this.#cells, LOCK, 0);
    if (Atomics.load(this.#cells, LOCK_WAITERS) > 0) Atomics.notify(this.#cells, LOCK, 1);
  }

  #tryFor(spins: number): boolean {
    for (let i = 0; i < spins; i++) {
      if (Atomics.compareExchange(this.#cells, LOCK, 0, this.#owner) === 0) return true;
    }
    return false;
  }

  #sleep(): void {
    Atomics.add(this.#cells, LOCK_WAITERS, 1);
    const holder = Atomics.load(this.#cells, LOCK);
    if (holder !== 0) Atomics.wait(this.#cells, LOCK, holder, SLEEP_MS);
    Atomics.sub(this.#cells, LOCK_WAITERS, 1);
  }
}
