import { setImmediate as nextTurn } from 'node:timers/promises';

import type { TierAddress } from './lower-tier.js';

/** The maximum number of concurrent writes. Only a slow backing would have more, and they would merely queue there. */
const LANES = 8;

interface Waiting {
  readonly address: TierAddress;
  readonly done: (() => void)[];
}

/** Writes objects to the tier, each key once however often it changed. Reads can run between the writes. */
export class WriteQueue {
  readonly #write: (address: TierAddress) => Promise<void>;
  readonly #waiting = new Map<string, Waiting>();
  #lanes = 0;
  readonly #onSettled: (() => void)[] = [];

  constructor(write: (address: TierAddress) => Promise<void>) {
    this.#write = write;
  }

  add(address: TierAddress, done: () => void): void {
    const known = this.#waiting.get(address.key);
    if (known) known.done.push(done);
    else this.#waiting.set(address.key, { address, done: [done] });
    if (this.#lanes < LANES) void this.#run();
  }

  delete({ key }: TierAddress): void {
    const known = this.#waiting.get(key);
    this.#waiting.delete(key);
    for (const done of known?.done ?? []) done();
  }

  /** Resolves when nothing waits and nothing is being written. */
  settled(): Promise<void> {
    if (this.#lanes === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onSettled.push(resolve);
    });
  }

  async #run(): Promise<void> {
    this.#lanes++;
    for (let next = this.#next(); next; next = this.#next()) {
      await nextTurn();
      // The backing has logged the failure, and the lane must go on.
      await this.#write(next.address).catch(() => undefined);
      for (const done of next.done) done();
    }
    if (--this.#lanes > 0) return;
    for (const resolve of this.#onSettled.splice(0)) resolve();
  }

  #next(): Waiting | undefined {
    const [first] = this.#waiting;
    if (first) this.#waiting.delete(first[0]);
    return first?.[1];
  }
}
