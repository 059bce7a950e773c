import type { TierAddress } from './lower-tier.js';

/** Starting writes yields to lookups after this long, in ms. */
const SLICE_MS = 10;

interface Waiting {
  readonly address: TierAddress;
  readonly done: (() => void)[];
}

/**
 * Writes objects to the tier, each key once however often it changed. The writes of one event loop iteration start together,
 * so that the backing can combine them. Lookups run between the iterations.
 */
export class WriteQueue {
  readonly #write: (address: TierAddress) => Promise<void>;
  readonly #maxConcurrent: number;
  readonly #waiting = new Map<string, Waiting>();
  #running = 0;
  #isScheduled = false;
  readonly #onSettled: (() => void)[] = [];

  constructor(write: (address: TierAddress) => Promise<void>, maxConcurrent: number) {
    this.#write = write;
    this.#maxConcurrent = maxConcurrent;
  }

  add(address: TierAddress, done: () => void): void {
    const known = this.#waiting.get(address.key);
    if (known) known.done.push(done);
    else this.#waiting.set(address.key, { address, done: [done] });
    this.#continue();
  }

  delete({ key }: TierAddress): void {
    const known = this.#waiting.get(key);
    this.#waiting.delete(key);
    for (const done of known?.done ?? []) done();
  }

  /** Resolves when nothing waits and nothing is being written. */
  settled(): Promise<void> {
    return new Promise((resolve) => {
      this.#onSettled.push(resolve);
      this.#continue();
    });
  }

  #continue(): void {
    if (this.#waiting.size + this.#running === 0) for (const resolve of this.#onSettled.splice(0)) resolve();
    if (this.#isScheduled || this.#waiting.size === 0 || this.#running === this.#maxConcurrent) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#startWrites();
    });
  }

  #startWrites(): void {
    const endMs = performance.now() + SLICE_MS;
    for (const [key, next] of this.#waiting) {
      this.#waiting.delete(key);
      void this.#run(next);
      if (this.#running === this.#maxConcurrent || performance.now() >= endMs) break;
    }
    this.#isScheduled = false;
    this.#continue();
  }

  async #run({ address, done }: Waiting): Promise<void> {
    this.#running++;
    // The backing has logged the failure, and the queue must go on.
    await this.#write(address).catch(() => undefined);
    this.#running--;
    for (const notify of done) notify();
    this.#continue();
  }
}
