const FREE = 0;
const HELD = 1;
const ENDING = 2;
/** Far longer than a library takes to load. */
const TIMEOUT_MS = 2_000;

/** Keeps a thread from being terminated while it loads a native library, which would abort the whole process. */
export class TerminationLock {
  readonly #state: Int32Array;

  constructor(readonly memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.#state = new Int32Array(memory);
  }

  /** Called in the thread itself. If its termination has already been decided, it waits for that instead. */
  hold<T>(work: () => T): T {
    while (Atomics.compareExchange(this.#state, 0, FREE, HELD) === ENDING)
      Atomics.wait(this.#state, 0, ENDING);
    try {
      return work();
    } finally {
      Atomics.store(this.#state, 0, FREE);
      Atomics.notify(this.#state, 0);
    }
  }

  /** Blocks until the thread may be terminated. The caller must then terminate it. */
  seize(): void {
    while (Atomics.compareExchange(this.#state, 0, FREE, ENDING) === HELD)
      if (Atomics.wait(this.#state, 0, HELD, TIMEOUT_MS) === 'timed-out') return;
  }
}
