import { fieldNameAt } from '../../../base/text/field-name.js';
import { latin1Slice } from '../../../base/text/latin1.js';
import { decodeHuffman } from './huffman.js';
import { ENTRY_OVERHEAD, STATIC_FIELDS, STATIC_LENGTH } from './static-table.js';
import { isBad, NAME_BYTES, trimValue, VALUE_BYTES } from './field-bytes.js';

/** Size in bytes of the table we let the peer use: the initial SETTINGS_HEADER_TABLE_SIZE, never changed. */
const MAX_TABLE_SIZE = 4096;
/** The ring's size: the most entries that a full table can hold, 4096 / 32. */
const RING = 128;

/** Flags for a malformed field. A field that takes its name from a table entry inherits only `BAD_NAME`. */
const BAD_NAME = 1;
const BAD_VALUE = 2;

/**
 * The output buffer for Huffman decoding. It grows to fit the longest string seen, which the block size limit
 * bounds.
 */
let scratch = Buffer.allocUnsafeSlow(4096);

/**
 * Decodes header blocks (RFC 7541) with a dynamic table of at most 4096 bytes. One decoder serves one direction of one
 * connection. It must see every block in order, including those of refused or reset streams.
 */
export class HeaderDecoder {
  /** Changes whenever the dynamic table does. A cached decoding is valid only within one generation. */
  generation = 0;
  /** The last block had a field that RFC 9113 §8.2.1 calls malformed. */
  malformed = false;
  /**
   * The last block's field list exceeded the limit. Its fields are incomplete, but the dynamic table is still correct.
   */
  tooLarge = false;
  /** Names of the last block's fields that must never be indexed, on any hop (RFC 7541 §6.2.3). */
  neverIndexed: string[] | undefined;

  readonly #maxListSize: number;
  // The dynamic table: a ring, newest entry at `#newest`.
  readonly #names: string[] = [];
  readonly #values: string[] = [];
  /** The size of each entry as the peer counts it, before its value is trimmed. */
  readonly #sizes: number[] = [];
  readonly #faults: number[] = [];
  #newest = RING - 1;
  #count = 0;
  #size = 0;
  #capacity = MAX_TABLE_SIZE;
  // The read position in the block, and whether the last string had a forbidden byte.
  #at = 0;
  #stringBad = false;

  /** @param maxListSize the maximum size of a field list in bytes, with 32 added for each field (RFC 9113 §6.5.2). */
  constructor(maxListSize: number) {
    this.#maxListSize = maxListSize;
  }

  /**
   * Decodes one whole block. @returns a new array of alternating names and values, or undefined for a
   * COMPRESSION_ERROR of the connection.
   */
  decode(block: Buffer, start: number, end: number): string[] | undefined {
    this.malformed = false;
    this.tooLarge = false;
    this.neverIndexed = undefined;
    this.#at = start;
    const fields: string[] = [];
    let listSize = 0;
    let updatesAllowed = true;
    while (this.#at < end) {
      const first = block[this.#at] ?? 0;
      let name: string | undefined;
      let value: string | undefined;
      if (first & 0x80) {
        const index = this.#integer(block, end, 0x7f);
        if (index <= 0) return undefined;
        if (index <= STATIC_LENGTH) {
          name = STATIC_FIELDS[index * 2];
          value = STATIC_FIELDS[index * 2 + 1];
        } else {
          const slot = this.#slot(index);
          if (slot < 0) return undefined;
          name = this.#names[slot];
          value = this.#values[slot];
          if (this.#faults[slot] !== 0) this.malformed = true;
        }
      } else if ((first & 0xe0) === 0x20) {
        // RFC 7541 §4.2: size updates come before the first field, and stay within what we allowed.
        const capacity = this.#integer(block, end, 0x1f);
        if (!updatesAllowed || capacity < 0 || capacity > MAX_TABLE_SIZE) return undefined;
        this.generation++;
        this.#capacity = capacity;
        this.#evict(0);
        continue;
      } else {
        const indexed = (first & 0x40) !== 0;
        const index = this.#integer(block, end, indexed ? 0x3f : 0x0f);
        if (index < 0) return undefined;
        let faults = 0;
        if (index === 0) {
          name = this.#string(block, end, NAME_BYTES);
          if (this.#stringBad || name === '') faults = BAD_NAME;
        } else if (index <= STATIC_LENGTH) name = STATIC_FIELDS[index * 2];
        else {
          const slot = this.#slot(index);
          if (slot < 0) return undefined;
          name = this.#names[slot];
          faults = (this.#faults[slot] ?? 0) & BAD_NAME;
        }
        value = this.#string(block, end, VALUE_BYTES);
        if (name === undefined || value === undefined) return undefined;
        if (this.#stringBad) faults |= BAD_VALUE;
        if (faults !== 0) this.malformed = true;
        const size = name.length + value.length + ENTRY_OVERHEAD;
        value = trimValue(name, value);
        if (indexed) this.#add(name, value, size, faults);
        else if (first & 0x10) (this.neverIndexed ??= []).push(name);
      }
      if (name === undefined || value === undefined) return undefined;
      updatesAllowed = false;
      listSize += name.length + value.length + ENTRY_OVERHEAD;
      // A small block can reference a large table entry many times (an HPACK bomb). Stop collecting fields,
      // but keep decoding so that the dynamic table stays in sync.
      if (listSize > this.#maxListSize) this.tooLarge = true;
      else fields.push(name, value);
    }
    return fields;
  }

  #slot(index: number): number {
    const age = index - STATIC_LENGTH - 1;
    return age < this.#count ? (this.#newest - age + RING) % RING : -1;
  }

  #add(name: string, value: string, size: number, faults: number): void {
    this.generation++;
    this.#evict(size);
    // RFC 7541 §4.4: an entry larger than the table empties it and is no error.
    if (size > this.#capacity) return;
    this.#newest = (this.#newest + 1) % RING;
    this.#names[this.#newest] = name;
    this.#values[this.#newest] = value;
    this.#sizes[this.#newest] = size;
    this.#faults[this.#newest] = faults;
    this.#count++;
    this.#size += size;
  }

  #evict(room: number): void {
    while (this.#count > 0 && this.#size + room > this.#capacity) {
      const slot = (this.#newest - this.#count + 1 + RING) % RING;
      this.#size -= this.#sizes[slot] ?? 0;
      this.#names[slot] = '';
      this.#values[slot] = '';
      this.#count--;
    }
  }

  /** RFC 7541 §5.1. @returns -1 when the integer is not complete or larger than anything we accept. */
  #integer(block: Buffer, end: number, mask: number): number {
    let value = (block[this.#at++] ?? 0) & mask;
    if (value < mask) return value;
    for (let shift = 0; shift <= 21; shift += 7) {
      if (this.#at >= end) return -1;
      const byte = block[this.#at++] ?? 0;
      value += (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    return -1;
  }

  /** RFC 7541 §5.2. Validates the bytes while decoding. @returns undefined if the encoding is invalid. */
  #string(block: Buffer, end: number, allowed: Uint8Array): string | undefined {
    if (this.#at >= end) return undefined;
    const huffman = ((block[this.#at] ?? 0) & 0x80) !== 0;
    const length = this.#integer(block, end, 0x7f);
    const start = this.#at;
    if (length < 0 || start + length > end) return undefined;
    this.#at = start + length;
    if (!huffman) return this.#text(block, start, this.#at, allowed);
    if (length * 2 > scratch.length) scratch = Buffer.allocUnsafeSlow(length * 2);
    const decoded = decodeHuffman(block, start, this.#at, scratch);
    return decoded < 0 ? undefined : this.#text(scratch, 0, decoded, allowed);
  }

  #text(bytes: Buffer, start: number, end: number, allowed: Uint8Array): string {
    this.#stringBad = isBad(bytes, start, end, allowed);
    const isName = allowed === NAME_BYTES && !this.#stringBad;
    return isName ? fieldNameAt(bytes, start, end) : latin1Slice(bytes, start, end);
  }
}
