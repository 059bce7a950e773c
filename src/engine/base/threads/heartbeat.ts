const INTERVAL_MS = 250;

/** A counter in shared memory that a thread increments while its event loop runs. */
export class Heartbeat {
  readonly #count: Int32Array;

  constructor(readonly memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.#count = new Int32Array(memory);
  }

  /** 0 until `start` is called. */
  get count(): number {
    return Atomics.load(this.#count, 0);
  }

  /** In the watched thread. Does not keep the thread alive. */
  start(): void {
    const beat = (): void => {
      Atomics.add(this.#count, 0, 1);
    };
    beat();
    setInterval(beat, INTERVAL_MS).unref();
  }
}
