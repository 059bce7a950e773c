import { fnv1a } from '../../../shared/util/hash.js';
import { copyBytes } from '../../transport/copy-bytes.js';
import type { Cells } from './cells.js';
import { matches, ownerOf, ownersOf, type Purge, type PurgeSubject, scopeOfTag } from './purge.js';

const MOMENT = 0;
/** The offset in the ring after the newest entry. */
const RING_END = 1;
const SLOTS_AT = 2;
const SLOTS = 1280;
/** A write has no namespace, because any of them may serve its URL. Its host keeps it from the fetches of other sites. */
const HOST_SLOTS = 256;
/** URLs are many, so namespaces and policies have slots of their own. Only their names are negative. */
const OWNER_SLOTS = 512;

/** The cells of a slot: the name that was purged last, the moment of that purge, and that of the last purge of another name. */
const NAME = 0;
const LAST = 1;
const OTHER = 2;
const CELLS = 3;
export const PURGE_LOG_CELLS = SLOTS_AT + (SLOTS + OWNER_SLOTS + HOST_SLOTS) * CELLS;

/**
 * Each entry of the ring is a purge as JSON, padded to whole words, and a trailer: the length of that text, the moment, the
 * hash of the name, and the hash of the tag or 0.
 */
const TRAILER_BYTES = 16;
const WORD = 4;
/** Matching holds the lock of the store. If more purges may concern a response, it counts as purged. */
const MAX_COMPARED = 1024;

/** The size of the ring of a store with this budget. */
export function ringBytesOf(storeBytes: number): number {
  return Math.min(1024 * 1024, 4 * Math.floor(storeBytes / 4096));
}

/**
 * The order of a store's purges. A fetch that began before a purge may return the purged version, so a matching response is
 * not stored. A table shows which URIs, namespaces and policies had a purge since a moment, and a ring holds the recent
 * purges themselves. Where the ring has lost them, the table decides. That costs a fetch, never a wrong response.
 */
export class PurgeLog {
  readonly #cells: Cells;
  readonly #ring: Buffer;

  constructor(cells: Cells, ring: Buffer) {
    this.#cells = cells;
    this.#ring = ring;
  }

  get moment(): number {
    return this.#cells.load(MOMENT);
  }

  /** Calls must not run concurrently. */
  record(purge: Purge): void {
    const cells = this.#cells;
    const moment = cells.get(MOMENT) + 1;
    const name = nameOf(purge);
    this.#mark(name, moment);
    if (purge.by === 'uri') {
      const host = hashOfHost(purge.value);
      this.#mark(hashOf(`urls ${ownerOf(purge)}`), moment);
      this.#mark(host, moment, positionOfHost(host));
    }
    this.#append(purge, moment, name);
    cells.store(MOMENT, moment);
  }

  #mark(name: number, moment: number, at = positionOf(name)): void {
    const cells = this.#cells;
    if (cells.get(at + NAME) !== name) cells.set(at + OTHER, cells.get(at + LAST));
    cells.set(at + NAME, name);
    cells.set(at + LAST, moment);
  }

  /** Must not run concurrently with `record`. */
  hasPurged(response: PurgeSubject, since: number): boolean {
    if (this.#cells.get(MOMENT) === since) return false;
    const isRecent = (name: number): boolean => this.#mayHavePurged(name, since);
    const names = namesOf(response).filter(isRecent);
    const url = hashOfUrl(response.uri);
    const host = hashOfHost(response.uri);
    const isOnHost = isRecent(url) && this.#mayHavePurged(host, since, positionOfHost(host));
    if (isOnHost && ownersOf(response).some((owner) => isRecent(hashOf(`urls ${owner}`)))) names.push(url);
    return names.length > 0 && this.#ringMatches(response, names, since);
  }

  #mayHavePurged(name: number, since: number, at = positionOf(name)): boolean {
    const cells = this.#cells;
    return cells.get(at + OTHER) > since || (cells.get(at + NAME) === name && cells.get(at + LAST) > since);
  }

  /** Also returns true if the ring no longer reaches back to `since`. */
  #ringMatches(response: PurgeSubject, names: readonly number[], since: number): boolean {
    const end = this.#cells.get(RING_END);
    const tags = new Set([0, ...response.tags.map(hashOf)]);
    let read = 0;
    let compared = 0;
    for (let moment = this.#cells.get(MOMENT); moment > since; moment--) {
      const trailer = end - (read += TRAILER_BYTES);
      const length = this.#wordAt(trailer) >>> 0;
      read += length;
      if (read > this.#ring.length || this.#wordAt(trailer + WORD) !== moment) return true;
      if (!names.includes(this.#wordAt(trailer + 2 * WORD)) || !tags.has(this.#wordAt(trailer + 3 * WORD)))
        continue;
      if (length === 0) return true;
      if (++compared > MAX_COMPARED || isMatch(this.#read(end - read, length), response)) return true;
    }
    return false;
  }

  /** A purge that would take a large part of the ring is recorded without its text. So is a write, whose name says all. */
  #append(purge: Purge, moment: number, name: number): void {
    const ring = this.#ring;
    const isWrite = purge.by === 'uri' && ownerOf(purge) === '' && purge.pattern === undefined;
    const text = isWrite ? '' : JSON.stringify(purge);
    const length = 8 * text.length > ring.length ? 0 : WORD * Math.ceil(Buffer.byteLength(text) / WORD);
    const entry = Buffer.allocUnsafe(length + TRAILER_BYTES).fill(' ');
    entry.write(text, 0, length);
    entry.writeUInt32LE(length, length);
    entry.writeInt32LE(moment, length + WORD);
    entry.writeInt32LE(name, length + 2 * WORD);
    entry.writeInt32LE(purge.by === 'tag' ? hashOf(purge.value) : 0, length + 3 * WORD);
    const at = this.#cells.get(RING_END);
    const fitting = Math.min(entry.length, ring.length - at);
    copyBytes(entry, ring, at, 0, fitting);
    copyBytes(entry, ring, 0, fitting);
    this.#cells.set(RING_END, (at + entry.length) % ring.length);
  }

  /** The ring and its entries consist of whole words, so no word wraps around. */
  #wordAt(offset: number): number {
    const { length } = this.#ring;
    return this.#ring.readInt32LE(((offset % length) + length) % length);
  }

  #read(offset: number, length: number): Buffer {
    const ring = this.#ring;
    const at = ((offset % ring.length) + ring.length) % ring.length;
    const bytes = ring.subarray(at, at + length);
    return bytes.length === length ? bytes : Buffer.concat([bytes, ring.subarray(0, length - bytes.length)]);
  }
}

function isMatch(text: Buffer, response: PurgeSubject): boolean {
  try {
    // `#append` wrote it.
    return matches(response, JSON.parse(text.toString()) as Purge);
  } catch {
    // A thread died while it overwrote the entry.
    return true;
  }
}

const ALL_NAMESPACES = hashOf('*');

/** The narrowest name that everything has which the purge can match. */
function nameOf(purge: Purge): number {
  if (purge.by === 'uri') return hashOfUrl(purge.value);
  if (purge.scope !== undefined) return hashOf(`policy ${purge.scope}`);
  return purge.namespace === undefined ? ALL_NAMESPACES : hashOf(`namespace ${purge.namespace}`);
}

function namesOf({ namespace, tags }: PurgeSubject): readonly number[] {
  const scopes = tags.flatMap((tag) => scopeOfTag(tag) ?? []).map((scope) => hashOf(`policy ${scope}`));
  return [hashOf(`namespace ${namespace}`), ALL_NAMESPACES, ...scopes];
}

function hashOf(name: string): number {
  return fnv1a(name) | (1 << 31);
}

function hashOfUrl(uri: string): number {
  return fnv1a(uri) >>> 1;
}

function hashOfHost(uri: string): number {
  return hashOfUrl(uri.split('/', 3)[2] ?? '');
}

function positionOfHost(host: number): number {
  return SLOTS_AT + (SLOTS + OWNER_SLOTS + (host % HOST_SLOTS)) * CELLS;
}

function positionOf(name: number): number {
  return SLOTS_AT + (name < 0 ? SLOTS + (-name % OWNER_SLOTS) : name % SLOTS) * CELLS;
}
