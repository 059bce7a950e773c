import type { StoringTerms } from '../../cache/sharing/verdicts.js';
import type { CacheKey } from '../../cache/stores/cache-key.js';
import type { CacheStore, StoredObject } from '../../cache/stores/cache-store.js';
import { blockKey, type BlockStore } from './block-store.js';
import type { SeriesIdentity } from '../query/client-query.js';
import type { RangeQuery } from '../provider.js';
import { BLOCK_STEPS, blocksOf, type SeriesBlock, stepsOf } from './series-block.js';
import { cropPart, joinNeighbours, overlay, type SeriesPart, withoutSteps } from './series-part.js';
import { commonSteps, lengthOf, type StepRange } from '../step-grid.js';

/** New steps are stored beside their block up to this number, so that a refresh does not rewrite the whole block. */
const MAX_ADDED_STEPS = 32;

/** A snapshot of the stored objects for a window. */
export interface Stamp {
  readonly keys: readonly CacheKey[];
  readonly objects: readonly (StoredObject | undefined)[];
}

/** Whether the store still has the same objects. */
export function holds({ keys, objects }: Stamp, store: CacheStore): boolean {
  return keys.every((key, index) => store.lookup(key)[0] === objects[index]);
}

interface Write {
  /** The value of `CacheStore.moment` when the parts were requested or read. */
  readonly since: number;
  readonly terms: StoringTerms;
}

interface NewParts extends Write {
  /** Adjacent, the earliest first. */
  readonly parts: readonly SeriesPart[];
}

interface BlockChange extends Write {
  readonly name: string;
  readonly parts: readonly SeriesPart[];
}

/**
 * The points of queries in the store, by their steps.
 *
 * Workers and replicas overwrite each other's blocks without coordination. Each version of a block names the steps that it holds, and
 * how long they may be used, so a lost write costs at most a fetch or a repair.
 */
export class StoredSeries {
  readonly #blocks: BlockStore;
  /** Lookups in the second tier that are in progress, by block. */
  readonly #tierLoads = new Map<string, Promise<boolean>>();

  constructor(blocks: BlockStore) {
    this.#blocks = blocks;
  }

  /** The known parts of a window, the earliest first. */
  find(identity: SeriesIdentity, query: RangeQuery, steps: StepRange): SeriesPart[] {
    return blocksOf(steps).flatMap((number) => within(this.#blockOf(identity, query, number), steps, query));
  }

  /** The parts of a window that are not final, whether or not they have expired, the earliest first. */
  findRecent(identity: SeriesIdentity, query: RangeQuery, steps: StepRange): SeriesPart[] {
    return blocksOf(steps).flatMap((number) => {
      const [written = [], added = []] = [String(number), addedTo(number)].map((name) =>
        this.#blocks.findAll(identity, name).filter((part) => commonSteps(part, steps)),
      );
      const recent = overlay(written, added, query).filter(({ lifetimeMs }) => lifetimeMs !== undefined);
      return within(recent, steps, query);
    });
  }

  /** The steps of a window that memory holds, the earliest first. */
  held(identity: SeriesIdentity, query: RangeQuery, steps: StepRange): readonly StepRange[] {
    return blocksOf(steps).flatMap((number) =>
      this.#blockOf(identity, query, number).flatMap((part) => commonSteps(part, steps) ?? []),
    );
  }

  /** Brings the blocks of some steps from the second tier into memory. Resolves with whether any was found. */
  async loadFromTier(
    identity: SeriesIdentity,
    query: RangeQuery,
    ranges: readonly StepRange[],
  ): Promise<boolean> {
    const tierLoads = [...new Set(ranges.flatMap(blocksOf))].map((number) => {
      const name = `${identity.key}#${String(number)}`;
      const loadFromTier =
        this.#tierLoads.get(name) ??
        this.#loadBlock(identity, query, number).finally(() => this.#tierLoads.delete(name));
      this.#tierLoads.set(name, loadFromTier);
      return loadFromTier;
    });
    return (await Promise.all(tierLoads)).includes(true);
  }

  keep(identity: SeriesIdentity, query: RangeQuery, { parts, ...write }: NewParts): void {
    for (const number of new Set(parts.flatMap(blocksOf))) {
      this.#keep(identity, query, { number, parts: within(parts, stepsOf(number), query), ...write });
    }
  }

  #keep(
    identity: SeriesIdentity,
    query: RangeQuery,
    { number, parts: fetched, ...write }: NewParts & { readonly number: number },
  ): void {
    const written = this.#blocks.find(identity, String(number));
    const added = isWhole(written) ? [] : this.#blocks.find(identity, addedTo(number));
    const steps = [...added, ...fetched].reduce((sum, each) => sum + lengthOf(each), 0);
    const isFew = written.length > 0 && !isWhole(written) && steps <= MAX_ADDED_STEPS;
    const others = isFew ? added : overlay(written, added, query);
    const parts = [...withoutSteps(others, fetched, query), ...fetched].sort((a, b) => a.from - b.from);
    this.#write(identity, query, { name: isFew ? addedTo(number) : String(number), parts, ...write });
    if (!isFew && added.length > 0) this.#blocks.remove(identity, addedTo(number));
  }

  /**
   * Identifies the current objects under the keys of a window. Call it before assembling a response from
   * them.
   */
  stampOf({ store, key }: SeriesIdentity, steps: StepRange): Stamp {
    const keys = blocksOf(steps).flatMap((number) => [
      blockKey(key, String(number)),
      blockKey(key, addedTo(number)),
    ]);
    return { keys, objects: keys.map((each) => store.lookup(each)[0]) };
  }

  /**
   * A block loaded from the second tier replaces the one in memory. Steps that only the replaced block had are written
   * back, for all replicas.
   */
  async #loadBlock(identity: SeriesIdentity, query: RangeQuery, number: number): Promise<boolean> {
    const name = String(number);
    const since = identity.store.moment;
    const before = this.#blockOf(identity, query, number);
    const hasBlock = await this.#blocks.loadFromTier(identity, name);
    const written = this.#blocks.find(identity, name);
    const hasAdded =
      written.length > 0 && !isWhole(written) && (await this.#blocks.loadFromTier(identity, addedTo(number)));
    if (!hasBlock && !hasAdded) return false;
    const after = this.#blockOf(identity, query, number);
    const parts = overlay(before, after, query);
    const terms = this.#blocks.termsOf(identity, name);
    if (terms && parts.some((part) => !after.includes(part))) {
      this.#write(identity, query, { name, parts, since, terms });
      this.#blocks.remove(identity, addedTo(number));
    }
    return true;
  }

  #write(identity: SeriesIdentity, query: RangeQuery, { name, parts, ...write }: BlockChange): void {
    const { points, text } = query;
    const block = { parts: joinNeighbours(parts, query), separator: points.separator, query: text, ...write };
    this.#blocks.keep(identity, name, block);
  }

  #blockOf(identity: SeriesIdentity, query: RangeQuery, number: number): SeriesBlock {
    const written = this.#blocks.find(identity, String(number));
    return isWhole(written) ? written : overlay(written, this.#blocks.find(identity, addedTo(number)), query);
  }
}

function within(parts: readonly SeriesPart[], steps: StepRange, query: RangeQuery): SeriesPart[] {
  return parts.filter((part) => commonSteps(part, steps)).map((part) => cropPart(part, steps, query));
}

function addedTo(number: number): string {
  return `${String(number)}+`;
}

function isWhole([first]: SeriesBlock): boolean {
  return first !== undefined && lengthOf(first) === BLOCK_STEPS;
}
