import { fnv1a } from '../../../../shared/util/hash.js';
import type { FieldBlock, Fields } from '../../../pipeline/exchange/message/fields.js';
import { FieldList } from '../../../pipeline/exchange/message/fields.js';
import { latin1Write } from '../../../base/text/latin1.js';
import { encodeHuffman, huffmanLength } from './huffman.js';
import { FieldLines } from './field-lines.js';
import { ADAPTIVE, EAGER, headerName, NEVER, PLAIN, type HeaderName } from './header-names.js';
import { ENTRY_OVERHEAD, STATIC_LENGTH } from './static-table.js';
import { copyBytes } from '../../../transport/copy-bytes.js';

/** The maximum table size that the encoder uses, even if the peer allows more. */
const MAX_TABLE_SIZE = 4096;
/** The ring's size: the most entries that a full table can hold, 4096 / 32. */
const RING = 128;
/** The number of names that a connection remembers for indexing. Past this limit, the list is pruned. */
const MAX_NAMES = 256;
/**
 * A request ID or trace context up to this length is copied from an HTTP/1.1 message without Huffman coding,
 * which would save a few bytes at several times the CPU cost. Other values are Huffman-coded if that is
 * shorter, because nginx applies its size limits to the encoded length.
 */
const MAX_COPIED_BYTES = 64;

/** The indexing state of a name on one connection. */
interface SeenName {
  readonly name: HeaderName;
  /**
   * The sequence number of the newest dynamic table entry with this name, or -1. That entry may have been
   * evicted.
   */
  newest: number;
  /** The hash of the last value that did not enter the table. */
  last: number;
  /** The last value that was found in the table, and the number of its entry. */
  found: string;
  foundAt: number;
}

/**
 * The cached HPACK encoding of a `FieldBlock`. It is valid while the encoder's dynamic table is unchanged.
 */
interface EncodedBlock {
  readonly generation: number;
  readonly bytes: Uint8Array;
}

const HOST = headerName('host');

/** The output buffer for all encoders of the thread. A block is copied out before the next one begins. */
let scratch = Buffer.allocUnsafeSlow(16_384);
/** Holds a string before it is encoded. */
let plain = Buffer.allocUnsafeSlow(4096);
/** Reads fields that are stored as raw bytes. */
const lines = new FieldLines();

/**
 * Encodes header blocks (RFC 7541) with a dynamic table. A value enters the table at once if its name has few
 * values, and otherwise when it is seen twice in a row, so that one-off values do not evict useful entries.
 */
export class HeaderEncoder {
  /** Length of the block so far. */
  length = 0;

  /** Changes with the dynamic table. */
  #generation = 0;
  readonly #blocks = new WeakMap<FieldBlock, EncodedBlock>();
  readonly #seen = new Map<string, SeenName>();
  /** A faster index into `#seen` for well-known names, by `HeaderName.id`. */
  readonly #known: (SeenName | undefined)[] = [];
  // The dynamic table: a ring; entry `n` is in slot `n % RING`.
  readonly #owners: SeenName[] = [];
  readonly #values: string[] = [];
  readonly #sizes: number[] = [];
  readonly #hashes: number[] = [];
  #next = 0;
  #count = 0;
  #size = 0;
  #capacity = MAX_TABLE_SIZE;
  #announced = MAX_TABLE_SIZE;
  #lowest = MAX_TABLE_SIZE;

  /** Applies the peer's SETTINGS_HEADER_TABLE_SIZE. The next block signals the change. */
  limitTable(size: number): void {
    this.#capacity = Math.min(size, MAX_TABLE_SIZE);
    this.#lowest = Math.min(this.#lowest, this.#capacity);
    this.#evict(0);
  }

  /** The block, at the start of this buffer: valid until any encoder of the thread begins another. */
  get bytes(): Buffer {
    return scratch;
  }

  /** Starts a block. */
  begin(): void {
    this.length = 0;
    if (this.#capacity === this.#announced && this.#lowest >= this.#capacity) return;
    // RFC 7541 §4.2: the smallest size since the last block comes first, so that the peer evicts as we did.
    if (this.#lowest < this.#capacity) this.#integer(0x20, 0x1f, this.#lowest);
    this.#integer(0x20, 0x1f, this.#capacity);
    this.#announced = this.#capacity;
    this.#lowest = this.#capacity;
  }

  status(status: number): void {
    const index =
      status === 200 ? 8 : status === 204 ? 9 : status === 206 ? 10 : status === 304 ? 11 :
      status === 400 ? 12 : status === 404 ? 13 : status === 500 ? 14 : 0; // prettier-ignore
    if (index > 0) scratch[this.length++] = 0x80 | index;
    else this.field(':status', String(status));
  }

  /** Encodes all fields. A `FieldBlock` that was encoded before is copied from its cached encoding. */
  fields(fields: Fields): void {
    if (!(fields instanceof FieldList)) {
      this.#lines(fields);
      return;
    }
    if (fields.base) this.#block(fields.base);
    const { own, tail, neverIndexed } = fields;
    for (let i = 0; i + 1 < own.length; i += 2) {
      const name = own[i] ?? '';
      this.field(name, own[i + 1] ?? '', neverIndexed?.includes(name));
    }
    for (const block of tail) this.#block(block);
  }

  /** @param name in lower case. @param sensitive the field must never be indexed, on any hop. */
  field(name: string, value: string, sensitive = false): void {
    this.#reserve(name.length + value.length + 16);
    const seen = this.#seenName(headerName(name));
    const { policy } = seen.name;
    if (sensitive || policy === NEVER) this.#literal(0x10, seen, value);
    else if (policy === PLAIN) this.#literal(0, seen, value);
    else this.#indexable(seen, value);
  }

  /**
   * Encodes fields that are stored as raw HTTP/1.1 bytes. It reads them in that form to avoid creating
   * strings.
   */
  #lines(fields: Fields): void {
    lines.read(fields);
    for (let name = lines.next(); name !== undefined; name = lines.next()) {
      let value: string | undefined;
      if (name.policy === ADAPTIVE || name.policy === EAGER) value = lines.text();
      else lines.skip();
      // RFC 9113 §8.3.1: `:authority` replaces the Host header.
      if (name !== HOST) this.#line(this.#seenName(name), value);
    }
  }

  /**
   * Encodes the current line of `lines`. Without `value`, its bytes are sent as a literal and not indexed.
   */
  #line(seen: SeenName, value: string | undefined): void {
    const { text, policy } = seen.name;
    if (value !== undefined) {
      this.#reserve(text.length + value.length + 16);
      this.#indexable(seen, value);
      return;
    }
    const { bytes, start, end } = lines;
    this.#reserve(text.length + end - start + 16);
    this.#name(policy === NEVER ? 0x10 : 0, seen);
    if (policy === PLAIN && end - start <= MAX_COPIED_BYTES) this.#raw(bytes, start, end);
    else this.#string(bytes, start, end);
  }

  #indexable(seen: SeenName, value: string): void {
    if (seen.foundAt >= this.#next - this.#count && seen.found === value) {
      this.#integer(0x80, 0x7f, this.#indexOf(seen.foundAt));
      return;
    }
    const { staticValues } = seen.name;
    // Check the size first, because `Map.get` hashes the value even if the map is empty.
    const staticIndex = staticValues.size > 0 ? staticValues.get(value) : undefined;
    if (staticIndex !== undefined) {
      scratch[this.length++] = 0x80 | staticIndex;
      return;
    }
    const hash = fnv1a(value) >> 1;
    const entry = this.#find(seen, value, hash);
    if (entry >= 0) {
      seen.found = value;
      seen.foundAt = entry;
      this.#integer(0x80, 0x7f, this.#indexOf(entry));
      return;
    }
    if (seen.name.policy === EAGER || seen.last === hash) {
      this.#literal(0x40, seen, value);
      this.#add(seen, value, hash);
    } else {
      seen.last = hash;
      this.#literal(0, seen, value);
    }
  }

  /** Returns the number of the field's dynamic entry, or -1. A scan of the hashes reads less memory than a Map would. */
  #find(seen: SeenName, value: string, hash: number): number {
    const oldest = this.#next - this.#count;
    for (let entry = seen.newest; entry >= oldest; entry--) {
      const slot = entry % RING;
      if (this.#hashes[slot] === hash && this.#owners[slot] === seen && this.#values[slot] === value)
        return entry;
    }
    return -1;
  }

  #block(block: FieldBlock): void {
    const known = this.#blocks.get(block);
    if (known?.generation === this.#generation) {
      this.#reserve(known.bytes.length);
      scratch.set(known.bytes, this.length);
      this.length += known.bytes.length;
      return;
    }
    const start = this.length;
    const generation = this.#generation;
    const { flat } = block;
    for (let i = 0; i + 1 < flat.length; i += 2) this.field(flat[i] ?? '', flat[i + 1] ?? '');
    if (generation !== this.#generation) return;
    // Copy into a plain Uint8Array, because a small Buffer would keep a whole slab of Node's Buffer pool
    // alive.
    this.#blocks.set(block, { generation, bytes: new Uint8Array(scratch.subarray(start, this.length)) });
  }

  /**
   * Makes room for `room` more bytes. For a field, callers pass its name and value lengths plus 16 for the
   * length prefixes and index.
   */
  #reserve(room: number): void {
    if (this.length + room <= scratch.length) return;
    const larger = Buffer.allocUnsafeSlow(Math.max(scratch.length * 2, this.length + room));
    copyBytes(scratch, larger, 0, 0, this.length);
    scratch = larger;
  }

  #indexOf(entry: number): number {
    return STATIC_LENGTH + this.#next - entry;
  }

  #literal(flags: number, seen: SeenName, value: string): void {
    this.#name(flags, seen);
    this.#text(value);
  }

  /** Writes the start of a literal. */
  #name(flags: number, { name, newest }: SeenName): void {
    const mask = flags === 0x40 ? 0x3f : 0x0f;
    if (name.staticName > 0) this.#integer(flags, mask, name.staticName);
    else if (newest >= this.#next - this.#count) this.#integer(flags, mask, this.#indexOf(newest));
    else {
      scratch[this.length++] = flags;
      this.#text(name.text);
    }
  }

  #text(text: string): void {
    if (text.length > plain.length) plain = Buffer.allocUnsafeSlow(text.length);
    this.#string(plain, 0, latin1Write(plain, text, 0));
  }

  #string(bytes: Buffer, start: number, end: number): void {
    const length = end - start;
    const coded = huffmanLength(bytes, start, end);
    if (coded < length) {
      this.#integer(0x80, 0x7f, coded);
      this.length = encodeHuffman(bytes, start, end, { target: scratch, offset: this.length });
    } else this.#raw(bytes, start, end);
  }

  #raw(bytes: Buffer, start: number, end: number): void {
    this.#integer(0, 0x7f, end - start);
    this.length = copyBytes(bytes, scratch, this.length, start, end);
  }

  #integer(flags: number, mask: number, value: number): void {
    const target = scratch;
    if (value < mask) {
      target[this.length++] = flags | value;
      return;
    }
    target[this.length++] = flags | mask;
    let rest = value - mask;
    for (; rest > 127; rest >>>= 7) target[this.length++] = (rest & 0x7f) | 0x80;
    target[this.length++] = rest;
  }

  #seenName(name: HeaderName): SeenName {
    return (name.id < 0 ? this.#seen.get(name.text) : this.#known[name.id]) ?? this.#remember(name);
  }

  #remember(name: HeaderName): SeenName {
    if (this.#seen.size >= MAX_NAMES) this.#forget();
    const seen: SeenName = { name, newest: -1, last: 0, found: '', foundAt: -1 };
    this.#seen.set(name.text, seen);
    if (name.id >= 0) this.#known[name.id] = seen;
    return seen;
  }

  /** A hostile peer can send unlimited names, so names without a live entry are dropped. */
  #forget(): void {
    for (const [text, { name, newest }] of this.#seen) {
      if (newest < this.#next - this.#count && name.id < 0) this.#seen.delete(text);
    }
  }

  #add(seen: SeenName, value: string, hash: number): void {
    const size = seen.name.text.length + value.length + ENTRY_OVERHEAD;
    this.#evict(size);
    if (size > this.#capacity) return;
    this.#generation++;
    const slot = this.#next % RING;
    this.#owners[slot] = seen;
    this.#values[slot] = value;
    this.#sizes[slot] = size;
    this.#hashes[slot] = hash;
    seen.newest = this.#next++;
    this.#count++;
    this.#size += size;
  }

  #evict(room: number): void {
    while (this.#count > 0 && this.#size + room > this.#capacity) {
      const slot = (this.#next - this.#count) % RING;
      this.#size -= this.#sizes[slot] ?? 0;
      this.#count--;
      this.#generation++;
    }
  }
}
