import type { Purge } from '../stores/purge.js';

const MAX_PURGES = 10_000;
/** A purge counts as one more entry for every this many characters of its target. */
const CHARACTERS_PER_PURGE = 1024;

/** Purges that a tier has to apply when it is available again. */
export class MissedPurges {
  #purges: Purge[] = [];
  #weight = 0;

  get isEmpty(): boolean {
    return this.#purges.length === 0;
  }

  /** Past the limit, the list becomes one purge of everything. */
  add(purge: Purge): void {
    this.#purges.push(purge);
    this.#weight +=
      1 + (purge.by === 'everything' ? 0 : Math.floor(purge.value.length / CHARACTERS_PER_PURGE));
    if (this.#weight <= MAX_PURGES) return;
    const atMs = Math.max(...this.take().map((each) => each.atMs));
    this.add({ by: 'everything', isSoft: false, atMs });
  }

  take(): readonly Purge[] {
    const purges = this.#purges;
    this.#purges = [];
    this.#weight = 0;
    return purges;
  }
}
