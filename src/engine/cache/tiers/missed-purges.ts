import type { Purge } from '../stores/purge.js';

const MOST_MISSED = 10_000;

/** Purges that a backing has to hear of when it can be had again. */
export class MissedPurges {
  #purges: Purge[] = [];

  get isEmpty(): boolean {
    return this.#purges.length === 0;
  }

  /** Of too many only their time is remembered, and everything from before it is gone. */
  add(purge: Purge): void {
    this.#purges.push(purge);
    if (this.#purges.length <= MOST_MISSED) return;
    const atMs = Math.max(...this.#purges.map((each) => each.atMs));
    this.#purges = [{ by: 'everything', isSoft: false, atMs }];
  }

  take(): readonly Purge[] {
    const purges = this.#purges;
    this.#purges = [];
    return purges;
  }
}
