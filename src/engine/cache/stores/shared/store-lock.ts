import { LOCK, LOCK_WAITERS } from './store-memory.js';

/** Looks before a thread goes to sleep: what is done under the lock takes some microseconds. */
const SPINS = 200;
/** The longest sleep in ms. Releasing the lock wakes the waiters earlier. */
const SLEEP_MS = 5;

/** One thread at a time changes a store. The lock says whose it is, so that it can be taken from one that has died. */
export class StoreLock {
  readonly #cells: Int32Array;
  readonly #owner: number;

  /** `thread` from 0. */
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

  /** Takes it from a thread that has died; false when that had not got it. */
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
