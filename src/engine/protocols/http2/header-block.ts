import { FieldBlock, FieldList } from '../../pipeline/exchange/message/fields.js';
import { HeaderDecoder } from './hpack/header-decoder.js';

/**
 * The longest cached block, and the number of cache slots (a power of two). Blocks that share a slot evict
 * each other.
 */
const REMEMBERED_LENGTH = 512;
const SLOTS = 128;
/**
 * After this many cache misses in a row, lookups are skipped for this many blocks. A miss costs about as much
 * as a hit saves, so a peer that never repeats a block would only be slowed down.
 */
const CREDIT = 32;

/** A decoded header block, with its parsed form. */
export class HeaderBlock<T> {
  /** The parsed form of the fields, cached with the block. */
  template: T | undefined;
  /** The fields of a trailer section that may be forwarded, cached with the block. */
  trailers: readonly string[] | undefined;
  #prepared: FieldBlock | undefined;
  #listed = false;

  constructor(
    readonly fields: string[],
    readonly malformed: boolean,
    readonly tooLarge: boolean,
    readonly neverIndexed: readonly string[] | undefined,
  ) {}

  /**
   * Returns a mutable list of the template's fields for one exchange. If the block repeats, its fields are
   * serialized once and shared.
   */
  list(fields: readonly string[]): FieldList {
    if (this.#prepared) return new FieldList([], this.#prepared);
    // A `FieldBlock` cannot carry HPACK's never-indexed flag, so blocks with such fields are not shared.
    if (this.#listed && this.neverIndexed === undefined) {
      this.#prepared = new FieldBlock(fields);
      return new FieldList([], this.#prepared);
    }
    this.#listed = true;
    const list = new FieldList([...fields]);
    list.neverIndexed = this.neverIndexed;
    return list;
  }
}

interface KnownBlock<T> {
  readonly bytes: Uint8Array;
  readonly block: HeaderBlock<T>;
}

/**
 * Caches the decoded header blocks of one connection, because clients repeat them. A block that did not
 * change the dynamic table keeps its meaning while the table is unchanged, so its bytes can serve as the
 * cache key.
 */
export class HeaderBlocks<T> {
  readonly #decoder: HeaderDecoder;
  #known: (KnownBlock<T> | undefined)[] = [];
  #credit = CREDIT;

  constructor(maxListSize: number) {
    this.#decoder = new HeaderDecoder(maxListSize);
  }

  /** @returns undefined for a COMPRESSION_ERROR. The block may be the same object as before. */
  decode(buffer: Buffer, start: number, end: number): HeaderBlock<T> | undefined {
    let slot = -1;
    if (end - start <= REMEMBERED_LENGTH && this.#credit++ >= 0) {
      slot = slotOf(buffer, start, end);
      const known = this.#known[slot];
      if (known !== undefined && isEqual(known.bytes, buffer, start, end)) {
        this.#credit = CREDIT;
        return known.block;
      }
      this.#credit -= 2;
      // Too many misses: skip lookups until later blocks have raised the credit to zero again.
      if (this.#credit < 0) this.#credit = -CREDIT;
    }
    const decoder = this.#decoder;
    const { generation } = decoder;
    const fields = decoder.decode(buffer, start, end);
    if (fields === undefined) return undefined;
    const block = new HeaderBlock<T>(fields, decoder.malformed, decoder.tooLarge, decoder.neverIndexed);
    if (decoder.generation !== generation) this.#forget();
    else if (slot >= 0) this.#known[slot] = { bytes: new Uint8Array(buffer.subarray(start, end)), block };
    return block;
  }

  #forget(): void {
    if (this.#known.length > 0) this.#known = [];
  }
}

function slotOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start;
  for (let at = start; at < end; at++) hash = (Math.imul(hash, 31) + (bytes[at] ?? 0)) | 0;
  return (hash ^ (hash >>> 7) ^ (hash >>> 14)) & (SLOTS - 1);
}

function isEqual(known: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  if (known.length !== end - start) return false;
  for (let i = 0; i < known.length; i++) if (known[i] !== bytes[start + i]) return false;
  return true;
}
