import type { CacheKey } from '../../cache/stores/cache-key.js';
import type { CacheStore, StoredObject } from '../../cache/stores/cache-store.js';
import { blockKey, type BlockStore } from './block-store.js';
import type { SeriesIdentity } from '../query/client-query.js';
import type { RangeQuery } from '../provider.js';
import { BLOCK_STEPS, blocksOf, type SeriesBlock, stepsOf } from './series-block.js';
import { cropPart, joinNeighbours, type SeriesPart, withoutSteps } from './series-part.js';
import { commonSteps, lengthOf, type StepRange } from '../step-grid.js';

/** What was fetched of a block since it was written, until it is so much: a refresh does not write all of it anew. */
const MOST_ADDED_STEPS = 32;

/** What the store has of a window at one moment. */
export interface Stamp {
  readonly keys: readonly CacheKey[];
  readonly objects: readonly (StoredObject | undefined)[];
}

/** Whether the store has it still. */
export function holds({ keys, objects }: Stamp, store: CacheStore): boolean {
  return keys.every((key, index) => store.lookup(key)[0] === objects[index]);
}

/** The points of queries in the store, by their steps. */
export class StoredSeries {
  readonly #blocks: BlockStore;

  constructor(blocks: BlockStore) {
    this.#blocks = blocks;
  }

  /** The known parts of a window, the earliest first. */
  find(identity: SeriesIdentity, query: RangeQuery, steps: StepRange): SeriesPart[] {
    const found: SeriesPart[] = [];
    for (const number of blocksOf(steps)) {
      for (const part of this.#blockOf(identity, query, number)) {
        const range = commonSteps(part, steps);
        if (range) found.push(cropPart(part, range, query));
      }
    }
    return found;
  }

  /** @param since the store's moment when the part was asked for. */
  keep(
    identity: SeriesIdentity,
    query: RangeQuery,
    { part, since }: { readonly part: SeriesPart; readonly since: number },
  ): void {
    for (const number of blocksOf(part)) {
      const range = commonSteps(part, stepsOf(number));
      if (range) this.#keep(identity, query, { number, part: cropPart(part, range, query), since });
    }
  }

  #keep(
    identity: SeriesIdentity,
    query: RangeQuery,
    { number, part, since }: { readonly number: number; readonly part: SeriesPart; readonly since: number },
  ): void {
    const written = this.#blocks.find(identity, String(number));
    const added = isWhole(written) ? [] : this.#blocks.find(identity, addedTo(number));
    const steps = added.reduce((sum, each) => sum + lengthOf(each), lengthOf(part));
    const isFew = written.length > 0 && !isWhole(written) && steps <= MOST_ADDED_STEPS;
    const others = isFew ? added : [...withoutSteps(written, added, query), ...added];
    const parts = [...withoutSteps(others, [part], query), part].sort((a, b) => a.from - b.from);
    const block = { parts: joinNeighbours(parts, query), separator: query.points.separator, since };
    this.#blocks.keep(identity, isFew ? addedTo(number) : String(number), block);
    if (!isFew && added.length > 0) this.#blocks.remove(identity, addedTo(number));
  }

  /** What lies under the keys of a window; to be asked before a response is put together of it. */
  stampOf({ store, key }: SeriesIdentity, steps: StepRange): Stamp {
    const keys = blocksOf(steps).flatMap((number) => [
      blockKey(key, String(number)),
      blockKey(key, addedTo(number)),
    ]);
    return { keys, objects: keys.map((each) => store.lookup(each)[0]) };
  }

  #blockOf(identity: SeriesIdentity, query: RangeQuery, number: number): SeriesBlock {
    const written = this.#blocks.find(identity, String(number));
    const added = isWhole(written) ? [] : this.#blocks.find(identity, addedTo(number));
    if (added.length === 0) return written;
    return [...withoutSteps(written, added, query), ...added].sort((a, b) => a.from - b.from);
  }
}

function addedTo(number: number): string {
  return `${String(number)}+`;
}

function isWhole([first]: SeriesBlock): boolean {
  return first !== undefined && lengthOf(first) === BLOCK_STEPS;
}
