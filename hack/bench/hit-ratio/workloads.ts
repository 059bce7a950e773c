/** The request sequences of the hit-ratio benchmark. They are seeded, so every cache gets the same ones. */
import { seededRandom } from '../../../test/support/seeded-random.js';

export const MAX_BYTES = 8_000_000;
const KB = 1000;

export interface Item {
  readonly name: string;
  readonly bytes: number;
}

type Random = () => number;

/** A set of objects whose sizes are spread evenly over the orders of magnitude between two limits. */
interface Catalog {
  readonly name: string;
  readonly objects: number;
  readonly bytes: readonly [least: number, most: number];
}

const PAGES: Catalog = { name: 'page', objects: 20_000, bytes: [KB, 100 * KB] };
const IMAGES: Catalog = { name: 'image', objects: 2000, bytes: [50 * KB, 1000 * KB] };
const DOWNLOADS: Catalog = { name: 'download', objects: 100, bytes: [1000 * KB, MAX_BYTES] };
const ALL_SIZES: Catalog = { name: 'object', objects: 1000, bytes: [KB, MAX_BYTES] };

/** The golden ratio spreads the sizes evenly, whatever the popularity. */
function itemOf({ name, bytes: [least, most] }: Catalog, index: number): Item {
  return { name: `${name}-${index}`, bytes: Math.round(least * (most / least) ** ((index * 0.618034) % 1)) };
}

/** Popularity follows Zipf's law with the exponent 1. */
function pick(catalog: Catalog, random: Random): Item {
  return itemOf(catalog, Math.floor(catalog.objects ** random()));
}

function visit(random: Random): Item {
  const kind = random();
  return pick(kind < 0.01 ? DOWNLOADS : kind < 0.15 ? IMAGES : PAGES, random);
}

function repeat(count: number, next: (index: number) => Item): readonly Item[] {
  return Array.from({ length: count }, (_, index) => next(index));
}

/** One round of a crawler or a mirror: objects that nobody requests again. */
function scan(round: number): readonly Item[] {
  return repeat(150, (index) => itemOf({ ...ALL_SIZES, name: `scan${round}` }, index));
}

/** The same files in the same order, as builds fetch them. 60 of them take a third of the cache. */
function loop(files: number, rounds: number): readonly Item[] {
  return repeat(files * rounds, (index) => itemOf(IMAGES, index % files));
}

/** Fills the cache with downloads that are requested twice, and then never again. */
function abandoned(): readonly Item[] {
  return repeat(60, (index) => itemOf(DOWNLOADS, index >> 1));
}

export const WORKLOADS: Readonly<Record<string, () => readonly Item[]>> = {
  /** Pages, images and a few downloads. */
  site: () => {
    const random = seededRandom(1);
    return repeat(8000, () => visit(random));
  },
  /** Every order of magnitude from 1 KB to 8 MB is requested equally often. */
  sizes: () => {
    const random = seededRandom(2);
    return repeat(2000, () => pick(ALL_SIZES, random));
  },
  /** The site, interrupted by scans of twice the cache's size. */
  scans: () => {
    const random = seededRandom(3);
    return [0, 1, 2].flatMap((round) => [...repeat(2000, () => visit(random)), ...scan(round)]);
  },
  /** Pages, then downloads, then images, then other pages. */
  shifting: () => {
    const random = seededRandom(4);
    return [
      ...repeat(5000, () => pick(PAGES, random)),
      ...repeat(300, () => pick(DOWNLOADS, random)),
      ...repeat(1500, () => pick(IMAGES, random)),
      ...repeat(5000, () => pick({ ...PAGES, name: 'news' }, random)),
    ];
  },
  /** The first two rounds look like a crawler, so a cache that resists one loses up to two rounds of hits to LRU. */
  loop: () => [...abandoned(), ...loop(60, 50)],
  /** A loop that does not fit into the cache. */
  'long-loop': () => [...abandoned(), ...loop(260, 6)],
  /** Popular pages, whose readers pause while a crawler reads twice through an archive that is larger than the cache. */
  crawler: () => {
    const random = seededRandom(6);
    const readers = (): readonly Item[] => repeat(1500, () => pick({ ...PAGES, objects: 500 }, random));
    const crawl = (round: number): readonly Item[] =>
      repeat(2 * 260, (index) => itemOf({ ...IMAGES, name: `archive${round}` }, index % 260));
    return [...readers(), ...[0, 1, 2].flatMap((round) => [...crawl(round), ...readers()])];
  },
  /** The site, all of whose URLs change twice. */
  replaced: () => {
    const random = seededRandom(5);
    return repeat(12_000, (index) => {
      const { name, bytes } = visit(random);
      return { name: `v${Math.floor(index / 4000)}-${name}`, bytes };
    });
  },
};
