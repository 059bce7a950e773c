/**
 * How long purges take a thread, in a cache with many objects: `npx tsx hack/bench/purge.ts [OBJECTS]`, a million of them when no number is
 * given (1.7 GB of memory). Each object has three tags: one of its own, one of a thousand objects, one of all.
 */
import { restoredTerms } from '../../src/engine/cache/sharing/restored-terms.js';
import { cacheKeyOf } from '../../src/engine/cache/stores/cache-key.js';
import { createStoreMemory } from '../../src/engine/cache/stores/shared/create-store-memory.js';
import { SharedStore } from '../../src/engine/cache/stores/shared/shared-store.js';
import type { PurgeTarget } from '../../src/engine/cache/stores/purge.js';
import type { StoredResponse } from '../../src/engine/cache/stored-response.js';

const objects = Number(process.argv[2] ?? 1_000_000);
const BYTES_PER_OBJECT = 1700;
const BODY = Buffer.alloc(128);

function responseOf(i: number): StoredResponse {
  return {
    uri: `https://shop.example.com/products/${String(i)}`,
    status: 200,
    fields: ['content-type', 'text/html', 'cache-control', 'max-age=600'],
    length: BODY.length,
    terms: restoredTerms({
      lifetimeMs: 600_000,
      alwaysValidate: false,
      mustRevalidate: false,
      staleWhileRevalidateMs: 0,
      staleIfErrorMs: 0,
      negative: false,
      withheld: [],
      isAnonymous: false,
      isCookieless: false,
    }),
    ageAtArrivalMs: 0,
    arrivedAtMs: 0,
    dateMs: 0,
    etag: undefined,
    lastModified: undefined,
    tags: [`product-${String(i)}`, `shelf-${String(i % (objects / 1000))}`, 'products'],
    namespace: 'shop',
    selectors: [],
  };
}

const memory = createStoreMemory(objects * BYTES_PER_OBJECT, 2);
if (!memory) throw new Error('there is not enough memory');
const store = new SharedStore({ memory, thread: 0, maxObjectBytes: 1024 });
for (let i = 0; i < objects; i++) {
  const writer = store.begin(cacheKeyOf(String(i)), { length: BODY.length, since: 0 });
  writer?.write(BODY);
  writer?.commit(responseOf(i));
}
console.log(`${String(store.statistics.objects)} objects`);

interface Measured {
  readonly purged: number;
  /** Time of processors. */
  readonly ms: number;
  /** The longest time that the thread did nothing else. */
  readonly longestMs: number;
}

async function purge(target: PurgeTarget, isSoft = false): Promise<Measured> {
  let longest = 0;
  let turnedAt = performance.now();
  const turn = (): void => {
    const now = performance.now();
    longest = Math.max(longest, now - turnedAt);
    turnedAt = now;
  };
  const turns = setInterval(turn, 0);
  const begun = process.cpuUsage();
  const purged = await store.purge({ ...target, isSoft, atMs: 1 });
  const { user, system } = process.cpuUsage(begun);
  const ms = (user + system) / 1000;
  turn();
  clearInterval(turns);
  return { purged, ms, longestMs: longest };
}

/** The median of several that are alike. */
async function measure(name: string, targets: readonly PurgeTarget[], isSoft = false): Promise<void> {
  const all: Measured[] = [];
  for (const target of targets) all.push(await purge(target, isSoft));
  const median = all.sort((a, b) => a.ms - b.ms)[all.length >> 1];
  if (!median) return;
  const { purged, ms, longestMs } = median;
  console.log(
    `${name}: ${String(purged)} in ${ms.toFixed(2)} ms, at most ${longestMs.toFixed(1)} ms at once`,
  );
}

function tags(name: string, first: number, count: number): readonly PurgeTarget[] {
  return Array.from({ length: count }, (_, i) => ({ by: 'tag', value: `${name}-${String(first + i)}` }));
}

await measure('a tag of one object', tags('product', 5, 51));
await measure('a tag of 1,000 objects, softly', tags('shelf', 60, 21), true);
await measure('a tag of 1,000 objects', tags('shelf', 60, 21));
await measure('a host with nothing stored', [{ by: 'host', value: 'other.example.com' }]);
await measure('the tag of all objects', [{ by: 'tag', value: 'products' }]);
