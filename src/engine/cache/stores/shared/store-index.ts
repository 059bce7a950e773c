import { enqueue } from '../eviction-order.js';
import { LARGE_SHARE, MAX_VARIANTS, PENDING_SHARE, SMALL_PENDING_SHARE } from '../limits.js';
import type { EncodedDescription } from './description-codec.js';
import { HashChains } from './hash-chains.js';
import { NONE, Evictor } from './evictor.js';
import { type Region, SlabSpace } from './slab-space.js';
import type { SlotLeases } from './slot-leases.js';
import { SlotLists } from './slot-lists.js';
import { GONE_QUEUE, MAIN_QUEUE, SlotQueue, SMALL_QUEUE } from './slot-queue.js';
import { TagChains } from './tag-chains.js';
import {
  CLOCK,
  FREE,
  FREE_SLOT,
  GONE,
  LIVE,
  OBJECTS,
  PENDING,
  PENDING_UNITS,
  STATE_BITS,
  type StoreMemory,
  UNIT,
  unitsFor,
  UNUSED_SLOT,
} from './store-memory.js';
import { copyBytes } from '../../../transport/copy-bytes.js';

/** Keys with different hashes share a bucket. Clients must not be able to grow its chain without limit. */
const MAX_IN_BUCKET = 8 * MAX_VARIANTS;
/** Allocated with each body, so that its description is stored next to it. */
const TEXT_UNITS = 8;

/** The objects of a store in shared memory. The caller must hold the lock. */
export class StoreIndex {
  readonly keys: HashChains;
  readonly uris: HashChains;
  readonly tags: TagChains;
  readonly space: SlabSpace;
  readonly lists: SlotLists;
  readonly gone: SlotQueue;
  readonly #memory: StoreMemory;
  readonly #leases: SlotLeases;
  readonly #evictor: Evictor;

  constructor(memory: StoreMemory, leases: SlotLeases) {
    this.#memory = memory;
    this.#leases = leases;
    this.keys = new HashChains(memory.keyHeads, memory.keyNext, memory.keyHash);
    this.uris = new HashChains(memory.uriHeads, memory.uriNext, memory.uriHash);
    this.tags = new TagChains(memory);
    this.space = new SlabSpace(memory);
    this.gone = new SlotQueue(memory, GONE_QUEUE);
    this.lists = new SlotLists(memory);
    this.#evictor = new Evictor(memory, leases, { space: this.space, lists: this.lists, objects: this });
  }

  /** Opens a slot for writing a body, with room for `bytes`. Returns 0 if there is no room. */
  open(bytes: number, thread: number, textBytes = TEXT_UNITS * UNIT): number {
    const { header, queue } = this.#memory;
    const units = unitsFor(bytes) + unitsFor(textBytes);
    if (!this.#mayBePending(units, 0)) return 0;
    const slot = this.#takeSlot();
    const at = slot > 0 ? this.#evictor.take(units, slot) : NONE;
    if (at === NONE) {
      if (slot > 0) this.giveSlot(slot);
      return 0;
    }
    this.#setBody(slot, at, units);
    queue.set(slot, thread + 1);
    this.#memory.hits.set(slot, 0);
    this.setState(slot, PENDING);
    header.add(PENDING_UNITS, units);
    return slot;
  }

  /**
   * Enlarges the room for a body that is being written, and preserves its bytes. Returns false if there is no
   * room.
   */
  enlarge(slot: number, bytes: number): boolean {
    const { header, bodyAt, bodyUnits, slab } = this.#memory;
    const before = bodyAt.get(slot);
    const had = bodyUnits.get(slot);
    const units = unitsFor(bytes) + TEXT_UNITS;
    if (!this.#mayBePending(units, had)) return false;
    if (this.#evictor.extend({ at: before, units: had, slot }, units - had)) {
      bodyUnits.set(slot, units);
      header.add(PENDING_UNITS, units - had);
      return true;
    }
    const at = this.#evictor.take(units, slot);
    if (at === NONE) return false;
    copyBytes(slab, slab, at * UNIT, before * UNIT, (before + had) * UNIT);
    this.#setBody(slot, at, units);
    header.add(PENDING_UNITS, units - had);
    this.space.give(before, had);
    return true;
  }

  /**
   * Publishes a written or hidden slot with a description, replacing the same variant of its key. Returns
   * false, and frees the slot, if there is no room for the description.
   */
  publish(slot: number, text: EncodedDescription): boolean {
    const { keyHash, variantHash, uriHash, textLength, uses, usedAt, header } = this.#memory;
    if (!this.#hasTextSlot(slot, text.bytes)) {
      this.#freeLater(slot);
      return false;
    }
    textLength.set(slot, text.bytes);
    text.writeTo(this.#memory, slot);
    this.#makeRoomInBucket(text);
    keyHash.set(slot, text.key);
    variantHash.set(slot, text.variant);
    uriHash.set(slot, text.uri);
    uses.set(slot, 0);
    header.add(CLOCK, 1);
    usedAt.set(slot, header.get(CLOCK));
    this.setState(slot, LIVE);
    this.link(slot);
    header.add(OBJECTS, 1);
    return true;
  }

  /** Adds a live slot that is in no list to the lists. */
  link(slot: number): void {
    this.keys.add(slot);
    this.uris.add(slot);
    this.tags.add(slot);
    enqueue(this.lists, slot);
    this.#recordChange(slot);
  }

  /** Ends the body. Keeps the room that it needs, plus room after it for a description of this many bytes. */
  close(slot: number, bytes: number, textBytes: number): void {
    const { header, bodyAt, bodyUnits, textAt, textUnits } = this.#memory;
    const region = { slot, at: bodyAt.get(slot), units: bodyUnits.get(slot) };
    const body = unitsFor(bytes);
    const text = unitsFor(textBytes);
    const hasBoth = body + text <= region.units;
    bodyUnits.set(slot, body);
    textAt.set(slot, region.at + body);
    textUnits.set(slot, hasBoth ? text : 0);
    this.space.cut(region, body, hasBoth ? text : 0);
    header.add(PENDING_UNITS, -region.units);
  }

  /** Discards what was written. */
  discard(slot: number): void {
    this.#memory.header.add(PENDING_UNITS, -this.#memory.bodyUnits.get(slot));
    this.#free(slot);
  }

  /** Removes a live object. Its room is freed when it has no readers left. */
  remove(slot: number): void {
    this.withdraw(slot);
    this.#freeLater(slot);
  }

  /** Hides a live object from lookups. */
  withdraw(slot: number): void {
    this.setState(slot, GONE);
    const { queue } = this.#memory;
    if (queue.get(slot) === SMALL_QUEUE) this.lists.small.remove(slot);
    else if (queue.get(slot) === MAIN_QUEUE) {
      this.lists.main.remove(slot);
      // Its next version need not pass the small queue again.
      this.lists.addGhost(slot);
    }
    this.keys.remove(slot);
    this.uris.remove(slot);
    this.tags.remove(slot);
    this.#recordChange(slot);
    this.#memory.header.add(OBJECTS, -1);
  }

  /** Changes the description of a live object. Threads that cached it must read it again. */
  alter(slot: number, write: () => void): void {
    this.setState(slot, GONE);
    write();
    this.setState(slot, LIVE);
    this.#recordChange(slot);
  }

  /**
   * Replaces the body of a live object by a much shorter one, unless a thread reads it. The object keeps its stamp, so it stays
   * the same object for all threads. The description moves too, or it would split the free space.
   */
  shrink(slot: number, body: Buffer, text: EncodedDescription): void {
    const { stamp, bodyAt, bodyUnits, textAt, textUnits, textLength, slab } = this.#memory;
    const liveStamp = stamp.get(slot);
    const had = { at: bodyAt.get(slot), units: bodyUnits.get(slot) };
    const forBody = unitsFor(body.length);
    const forText = unitsFor(text.bytes);
    const units = forBody + forText;
    // With this margin, the allocator is sure to find the run that is freed below.
    if (2 * units > had.units) return;
    // A reader takes its lease and then checks the stamp, so one of the two sees the other.
    this.setState(slot, GONE);
    if (!this.#leases.isLeased(slot)) {
      this.tags.remove(slot);
      this.#forgetText(slot);
      this.space.give(had.at, had.units);
      const at = this.space.take(units, slot);
      this.space.cut({ at, units, slot }, forBody, forText);
      this.#setBody(slot, at, forBody);
      textAt.set(slot, at + forBody);
      textUnits.set(slot, forText);
      textLength.set(slot, text.bytes);
      copyBytes(body, slab, at * UNIT);
      text.writeTo(this.#memory, slot);
      this.tags.add(slot);
      this.#recordChange(slot);
    }
    stamp.store(slot, liveStamp);
  }

  /** Copies a live object into free space, unless a thread reads it. Threads that cached it must read it again. */
  move(slot: number): readonly Region[] {
    const { stamp, bodyAt, bodyUnits, textAt, textUnits, slab } = this.#memory;
    const body = { slot, at: bodyAt.get(slot), units: bodyUnits.get(slot) };
    const text = { slot, at: textAt.get(slot), units: textUnits.get(slot) };
    const liveStamp = stamp.get(slot);
    const units = body.units + text.units;
    const at = this.space.take(units, slot);
    if (at === NONE) return [];
    this.setState(slot, GONE);
    if (this.#leases.isLeased(slot)) {
      stamp.store(slot, liveStamp);
      this.space.give(at, units);
      return [];
    }
    this.space.cut({ at, units, slot }, body.units, text.units);
    this.tags.remove(slot);
    bodyAt.set(slot, at);
    textAt.set(slot, at + body.units);
    copyBytes(slab, slab, at * UNIT, body.at * UNIT, (body.at + body.units) * UNIT);
    copyBytes(slab, slab, (at + body.units) * UNIT, text.at * UNIT, (text.at + text.units) * UNIT);
    this.tags.add(slot);
    this.setState(slot, LIVE);
    this.#recordChange(slot);
    return [body, text];
  }

  /** Frees objects that still had readers when they were removed. Returns whether there were any. */
  reap(): boolean {
    let isAny = false;
    for (let slot = this.gone.oldest; slot !== undefined;) {
      const next = this.gone.after(slot);
      if (!this.#leases.isLeased(slot)) {
        this.gone.remove(slot);
        this.#free(slot);
        isAny = true;
      }
      slot = next;
    }
    return isAny;
  }

  setState(slot: number, state: number): void {
    const { stamp } = this.#memory;
    // Every state change starts a new generation, which invalidates all cached information about the slot.
    stamp.store(slot, ((stamp.get(slot) | STATE_BITS) + 1) | state);
  }

  stateOf(slot: number): number {
    return this.#memory.stamp.get(slot) & STATE_BITS;
  }

  /** Whether a body that is being written may grow from `had` to `units`. */
  #mayBePending(units: number, had: number): boolean {
    const { header, units: all } = this.#memory;
    const share = units < all * LARGE_SHARE ? PENDING_SHARE + SMALL_PENDING_SHARE : PENDING_SHARE;
    return header.get(PENDING_UNITS) + units - had <= all * share;
  }

  #recordChange(slot: number): void {
    const { versions, keyHash } = this.#memory;
    const bucket = this.keys.bucketOf(keyHash.get(slot));
    versions.store(bucket, versions.get(bucket) + 1);
  }

  #setBody(slot: number, at: number, units: number): void {
    this.#memory.bodyAt.set(slot, at);
    this.#memory.bodyUnits.set(slot, units);
  }

  #makeRoomInBucket({ key, variant }: EncodedDescription): void {
    const { keyHash, variantHash } = this.#memory;
    const bucket = this.keys.inBucket(key);
    if (bucket.length === 0) return;
    const variants = bucket.filter((slot) => keyHash.get(slot) === key);
    const same = variants.filter((slot) => variantHash.get(slot) === variant);
    const isFull = same.length === 0 && variants.length >= MAX_VARIANTS;
    const surplus = isFull ? variants.slice(MAX_VARIANTS - 1) : bucket.slice(MAX_IN_BUCKET);
    for (const slot of new Set([...same, ...surplus])) this.remove(slot);
  }

  /** Whether a slot has room for its description, after making room if necessary. */
  #hasTextSlot(slot: number, bytes: number): boolean {
    const { textAt, textUnits } = this.#memory;
    const units = unitsFor(bytes);
    if (textUnits.get(slot) === units) return true;
    this.#forgetText(slot);
    const at = this.#evictor.take(units, slot);
    if (at === NONE) return false;
    textAt.set(slot, at);
    textUnits.set(slot, units);
    return true;
  }

  /** Returns 0 if every object is in use. */
  #takeSlot(): number {
    const { header, older, slots } = this.#memory;
    const unused = header.get(UNUSED_SLOT);
    if (header.get(FREE_SLOT) === 0 && unused <= slots) {
      header.set(UNUSED_SLOT, unused + 1);
      return unused;
    }
    while (header.get(FREE_SLOT) === 0) if (!this.reap() && this.#evictor.evict() === 0) return 0;
    const free = header.get(FREE_SLOT);
    header.set(FREE_SLOT, older.get(free));
    return free;
  }

  /** A withdrawn object may still have readers. */
  #freeLater(slot: number): void {
    if (this.#leases.isLeased(slot)) this.gone.push(slot);
    else this.#free(slot);
  }

  #forgetText(slot: number): void {
    const { textAt, textUnits } = this.#memory;
    const at = textAt.get(slot);
    const units = textUnits.get(slot);
    textUnits.set(slot, 0);
    this.space.give(at, units);
  }

  /** The slot must not be in any list. */
  #free(slot: number): void {
    const { bodyAt, bodyUnits, textAt, textUnits } = this.#memory;
    const bodySize = bodyUnits.get(slot);
    const textSize = textUnits.get(slot);
    this.setState(slot, FREE);
    bodyUnits.set(slot, 0);
    textUnits.set(slot, 0);
    this.space.give(bodyAt.get(slot), bodySize);
    this.space.give(textAt.get(slot), textSize);
    this.giveSlot(slot);
  }

  giveSlot(slot: number): void {
    const { header, older } = this.#memory;
    older.set(slot, header.get(FREE_SLOT));
    header.set(FREE_SLOT, slot);
  }
}
