import { fnv1a } from '../../../../shared/util/hash.js';
import type { StoredResponse } from '../../stored-response.js';
import { inBatches, runsOf } from '../batches.js';
import { REFERENCE_BYTES } from '../../tiers/files/body-reference.js';
import { type CacheKey, RecentKeys } from '../cache-key.js';
import type {
  BodyWriter,
  CacheStore,
  ExpectedBody,
  StoredEntry,
  StoredObject,
  StoreStatistics,
} from '../cache-store.js';
import { MAX_USES } from '../eviction-order.js';
import { PurgeLog } from '../purge-log.js';
import { isMeant, type Purge, type PurgeSubject } from '../purge.js';
import {
  descriptionBytesOf,
  DescriptionReader,
  EncodedDescription,
  expiryPositionOf,
} from './description-codec.js';
import { GuardedIndex } from './guarded-index.js';
import { type Description, RecentViews, SharedObject } from './shared-object.js';
import { type PendingBody, SharedWriter, type WriterHost } from './shared-writer.js';
import type { StoreIndex } from './store-index.js';
import {
  CLOCK,
  EVICTIONS,
  LIVE,
  OBJECTS,
  StoreMemory,
  UNIT,
  UNUSED_SLOT,
  USED_UNITS,
} from './store-memory.js';

export interface SharedStoreOptions {
  /** Created by `createStoreMemory`. Its size is the budget. */
  readonly memory: SharedArrayBuffer;
  /** The number of this thread, starting at 0. */
  readonly thread: number;
  readonly maxObjectBytes: number;
}

/** The initial room for a body of unknown length. */
const FIRST_BYTES = 16 * 1024;
/** If more objects than this have a tag, scanning all objects is as fast as using the tag index. */
const MAX_BY_TAG = 16_384;
/**
 * Objects on disk, and those just loaded from the second tier, are many and rarely hot. The view of one is kept only if its key
 * recurs within about this many lookups.
 */
const RARE_KEYS = 16;
/** The uses of an object that was loaded for a request, until that request leases it. */
const COLD = -1;
const NOTHING: readonly SharedObject[] = [];

/** Stores responses in memory that all threads of the process share. Each thread has its own instance. */
export class SharedStore implements CacheStore {
  readonly maxObjectBytes: number;
  readonly #thread: number;
  readonly #memory: StoreMemory;
  readonly #index: GuardedIndex;
  readonly #purges: PurgeLog;
  readonly #views = new RecentViews(() => this.#memory.header.get(OBJECTS));
  readonly #rareKeys = new RecentKeys(RARE_KEYS);
  /** The number of leases that this thread currently holds on each slot. */
  readonly #readers: Uint32Array;
  /**
   * The object that this thread stored last, for the requests that waited for it. Other objects stay off the heap until
   * they get a hit, so that a stream of misses leaves nothing for the garbage collector to promote.
   */
  #published: SharedObject | undefined;
  readonly #host: WriterHost = {
    spaceOf: (slot) => this.#memory.bodyOf(slot),
    enlarge: (slot, bytes) => this.#index.change((index) => index.enlarge(slot, bytes)),
    discard: (slot) => {
      this.#index.change((index) => {
        index.discard(slot);
      });
    },
    commit: (body, response) => this.#commit(body, response),
  };

  constructor({ memory, thread, maxObjectBytes }: SharedStoreOptions) {
    this.maxObjectBytes = maxObjectBytes;
    this.#thread = thread;
    this.#memory = new StoreMemory(memory);
    this.#index = new GuardedIndex(this.#memory, thread);
    this.#purges = new PurgeLog(this.#memory.purges, this.#memory.purgeRing);
    this.#readers = new Uint32Array(this.#memory.slots + 1);
  }

  get moment(): number {
    return this.#purges.moment;
  }

  hasPurged(response: PurgeSubject, since: number): boolean {
    return this.moment !== since && this.#index.change(() => this.#purges.hasPurged(response, since));
  }

  get statistics(): StoreStatistics {
    const { header } = this.#memory;
    return {
      objects: header.load(OBJECTS),
      bytes: header.load(USED_UNITS) * UNIT,
      evictions: header.load(EVICTIONS),
    };
  }

  lookup(key: CacheKey): readonly StoredObject[] {
    const { keyHeads, buckets, versions } = this.#memory;
    const bucket = key.hash & (buckets - 1);
    if (keyHeads.get(bucket) === 0) return NOTHING;
    const view = this.#views.get(key);
    if (view && versions.load(bucket) === view.version) return view.objects;
    return this.#look(key, bucket, view?.objects ?? NOTHING);
  }

  /** Like `lookup`, for a key that this thread is unlikely to look up again. It leaves nothing on the heap. */
  peek(key: CacheKey): readonly StoredObject[] {
    const { keyHeads, buckets } = this.#memory;
    if (keyHeads.get(key.hash & (buckets - 1)) === 0) return NOTHING;
    return this.#index.change((index) => this.#objectsOf(index, key, NOTHING));
  }

  lease(object: StoredObject): Buffer | undefined {
    if (!(object instanceof SharedObject) || !this.#hold(object)) return undefined;
    const uses = this.#memory.uses.get(object.slot);
    if (uses < MAX_USES) this.#memory.uses.set(object.slot, uses + 1);
    const time = this.#memory.header.get(CLOCK);
    if (this.#memory.usedAt.get(object.slot) !== time) this.#memory.usedAt.set(object.slot, time);
    this.#memory.hits.add(object.slot, 1);
    object.countHit();
    return this.#bodyOf(object);
  }

  hold(object: StoredObject): Buffer | undefined {
    return object instanceof SharedObject && this.#hold(object) ? this.#bodyOf(object) : undefined;
  }

  /** How often the object was leased. */
  hitsOf(object: StoredObject): number {
    return object instanceof SharedObject ? this.#memory.hits.get(object.slot) : 0;
  }

  /** The object must be leased. */
  #bodyOf(object: SharedObject): Buffer {
    return (object.body ??= this.#memory.bodyOf(object.slot, bytesOf(object)));
  }

  /** Frees the body of an object that is now on disk too, and keeps a reference to it. A body that is being read stays. */
  moveToDisk(object: StoredObject, reference: Buffer): void {
    if (!(object instanceof SharedObject)) return;
    const text = new EncodedDescription(object.key, object.response, 'disk');
    this.#index.change((index) => {
      if (this.#isCurrent(object)) index.shrink(object.slot, reference, text);
    });
  }

  #hold(object: SharedObject): boolean {
    if (object.placement !== 'either') return this.#tryHold(object);
    // The stamp differs while the body moves, which happens under the lock.
    const isHeld = this.#tryHold(object) || this.#index.change(() => this.#tryHold(object));
    if (isHeld) this.#followMove(object);
    return isHeld;
  }

  /** The object must be current, and leased or under the lock. */
  #followMove(object: SharedObject): SharedObject {
    const { placement, slot, response } = object;
    if (placement === 'either' && this.#memory.bodyUnits.get(slot) * UNIT < response.length) {
      object.placement = 'disk';
      object.body = undefined;
    }
    return object;
  }

  #tryHold({ slot, stamp }: SharedObject): boolean {
    const readers = this.#readers[slot] ?? 0;
    if (readers === 0) this.#index.leases.take(slot);
    // Checked after the lease is visible: freeing a slot changes its stamp first, and then checks for leases.
    if (this.#memory.stamp.load(slot) !== stamp) {
      if (readers === 0) this.#index.leases.give(slot);
      return false;
    }
    this.#readers[slot] = readers + 1;
    return true;
  }

  release(object: StoredObject): void {
    if (!(object instanceof SharedObject)) return;
    const readers = (this.#readers[object.slot] ?? 0) - 1;
    this.#readers[object.slot] = readers;
    if (readers === 0) this.#index.leases.give(object.slot);
  }

  begin(key: CacheKey, body: ExpectedBody): BodyWriter | undefined {
    const { length, since, description, placement = 'memory', isCold = false } = body;
    const maxBytes = length ?? this.maxObjectBytes;
    if (maxBytes > this.maxObjectBytes) return undefined;
    const firstBytes = length ?? Math.min(FIRST_BYTES, maxBytes);
    const textBytes = description && descriptionBytesOf(key, description);
    const slot = this.#index.change((index) => index.open(firstBytes, this.#thread, textBytes));
    return slot === 0
      ? undefined
      : new SharedWriter(this.#host, { key, slot, since, placement, isCold }, maxBytes);
  }

  replace(old: StoredObject, next: StoredResponse, since: number): StoredObject | undefined {
    // The lease keeps the placement from changing.
    if (!(old instanceof SharedObject) || !this.#hold(old)) return undefined;
    try {
      return this.#publish(old.key, { response: next, placement: old.placement }, (index) => {
        if (!this.#isCurrent(old) || this.#purges.hasPurged(next, since)) return 0;
        index.withdraw(old.slot);
        return old.slot;
      });
    } finally {
      this.release(old);
    }
  }

  remove(object: StoredObject): void {
    this.unload(object);
  }

  unload(object: StoredObject): void {
    if (!(object instanceof SharedObject)) return;
    this.#index.change((index) => {
      if (this.#isCurrent(object)) index.remove(object.slot);
    });
  }

  async purge(purge: Purge): Promise<number> {
    const slots = this.#index.change((index) => {
      this.#purges.record(purge);
      if (purge.by === 'uri') return index.uris.inBucket(fnv1a(purge.value));
      return purge.by === 'tag' ? index.tags.find(fnv1a(purge.value) | 0, MAX_BY_TAG) : undefined;
    });
    // A purge by URI runs in one batch, before this method returns.
    const runs = slots && purge.by === 'uri' ? [slots] : runsOf(slots ?? this.#usedSlots());
    let purged = 0;
    await inBatches(runs, (run) => {
      purged += this.#index.change((index) => purgeSlots(this.#memory, index, { purge, slots: run }));
    });
    return purged;
  }

  async survey(notify: (entry: StoredEntry) => void): Promise<void> {
    await inBatches(runsOf(this.#usedSlots()), (run) => {
      const entries = this.#index.change((index) =>
        run.filter((slot) => index.stateOf(slot) === LIVE).map((slot) => this.#entryAt(slot)),
      );
      for (const entry of entries) notify(entry);
    });
  }

  variantsOf(uri: string): readonly StoredResponse[] {
    const responses = this.#index.change((index) =>
      index.uris
        .inBucket(fnv1a(uri))
        .flatMap((slot) => new DescriptionReader(this.#memory, slot).response() ?? []),
    );
    return responses.filter((response) => response.uri === uri);
  }

  #entryAt(slot: number): StoredEntry {
    const { bodyUnits, textUnits, hits } = this.#memory;
    const bytes = (bodyUnits.get(slot) + textUnits.get(slot)) * UNIT;
    const description = new DescriptionReader(this.#memory, slot);
    const { uri, arrivedAtMs, namespace } = description.facts();
    const query = description.seriesQuery();
    return { uri, arrivedAtMs, namespace, bytes, hits: hits.get(slot), ...(query && { query }) };
  }

  *#usedSlots(): Generator<number> {
    const end = this.#memory.header.load(UNUSED_SLOT);
    for (let slot = 1; slot < end; slot++) yield slot;
  }

  #isCurrent({ slot, stamp }: SharedObject): boolean {
    return this.#memory.stamp.load(slot) === stamp;
  }

  #commit(body: PendingBody, response: StoredResponse): SharedObject | undefined {
    const { key, slot, since, placement, isCold } = body;
    const description = { response, placement };
    const object = this.#publish(key, description, (index, text) => {
      const isOutdated = this.#purges.hasPurged(response, since);
      if (isOutdated) index.discard(slot);
      else index.close(slot, bytesOf(description), text.bytes);
      return isOutdated ? 0 : slot;
    });
    if (object && isCold) this.#memory.uses.set(slot, COLD);
    return object;
  }

  /** `take` returns the slot that holds the body and is not visible; 0 if the body is gone. */
  #publish(
    key: CacheKey,
    description: Description,
    take: (index: StoreIndex, text: EncodedDescription) => number,
  ): SharedObject | undefined {
    const text = new EncodedDescription(key, description.response, description.placement);
    this.#published = this.#index.change((index) => {
      const slot = take(index, text);
      if (slot === 0 || !index.publish(slot, text)) return undefined;
      return new SharedObject(key, description, slot, this.#memory.stamp.get(slot));
    });
    return this.#published;
  }

  #look(key: CacheKey, bucket: number, known: readonly SharedObject[]): readonly SharedObject[] {
    let objects = NOTHING;
    const version = this.#index.change((index) => {
      objects = this.#objectsOf(index, key, known);
      return this.#memory.versions.get(bucket);
    });
    if (known.length > 0) this.#views.delete(key);
    const first = objects[0];
    if (!first) return objects;
    const isRare = first.placement === 'disk' || this.#memory.uses.get(first.slot) === COLD;
    first.isTransient = isRare && !this.#rareKeys.isRepeated(key);
    if (!first.isTransient) this.#views.set(key, { key: key.text, version, objects });
    return objects;
  }

  #objectsOf(index: StoreIndex, key: CacheKey, known: readonly SharedObject[]): readonly SharedObject[] {
    const objects: SharedObject[] = [];
    for (const slot of index.keys.inBucket(key.hash)) {
      const object = this.#memory.keyHash.get(slot) === (key.hash | 0) && this.#objectAt(slot, key, known);
      if (object) objects.push(object);
    }
    return objects;
  }

  /** Returns undefined if the slot belongs to another key with the same hash. */
  #objectAt(slot: number, key: CacheKey, known: readonly SharedObject[]): SharedObject | undefined {
    const stamp = this.#memory.stamp.get(slot);
    for (const object of known)
      if (object.slot === slot && object.stamp === stamp) return this.#followMove(object);
    const last = this.#published;
    if (last?.slot === slot && last.stamp === stamp && last.key.text === key.text)
      return this.#followMove(last);
    const reader = new DescriptionReader(this.#memory, slot);
    const response = reader.response(key.text);
    const { placement, fieldLines } = reader;
    return response && new SharedObject(key, { response, placement, fieldLines }, slot, stamp);
  }
}

/** The size of what memory holds as the body. */
function bytesOf({ response, placement }: Description): number {
  return placement === 'disk' ? REFERENCE_BYTES : response.length;
}

/**
 * Removes or expires the objects in some slots that a purge matches, and returns their number. The caller
 * must hold the lock.
 */
function purgeSlots(
  memory: StoreMemory,
  index: StoreIndex,
  { slots, purge }: { readonly slots: readonly number[]; readonly purge: Purge },
): number {
  let purged = 0;
  for (const slot of slots) {
    if (index.stateOf(slot) !== LIVE) continue;
    const facts = new DescriptionReader(memory, slot).facts();
    if (!isMeant(facts, purge)) continue;
    if (!purge.isSoft) index.remove(slot);
    else if (!expire(memory, index, { slot, atMs: purge.atMs }) || facts.freshUntilMs <= purge.atMs) continue;
    purged++;
  }
  return purged;
}

/** Returns false if an earlier purge has already ended the lifetime. */
function expire(
  memory: StoreMemory,
  index: StoreIndex,
  { slot, atMs }: { readonly slot: number; readonly atMs: number },
): boolean {
  const at = expiryPositionOf(memory, slot);
  if (memory.floats[at] !== 0) return false;
  index.alter(slot, () => (memory.floats[at] = atMs));
  return true;
}
