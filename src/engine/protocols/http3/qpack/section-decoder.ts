import { HeaderBlock } from '../../http2/header-block.js';
import { isBad, NAME_BYTES, trimValue, VALUE_BYTES } from '../../http2/hpack/field-bytes.js';
import { decodeHuffman } from '../../http2/hpack/huffman.js';
import { ENTRY_OVERHEAD } from '../../http2/hpack/static-table.js';
import { latin1Slice } from '../../../base/text/latin1.js';
import { STATIC_TABLE } from './static-table.js';

/** Grows to the longest string seen, which the limit on sections bounds. */
let decoded = Buffer.allocUnsafeSlow(4096);

/**
 * Decodes a field section (RFC 9204 section 4.5). The dynamic table has capacity 0, so a section depends on no other.
 * @param maxSize most bytes of the fields, each counted with 32 more (RFC 9114 section 4.2.2).
 * @returns undefined for QPACK_DECOMPRESSION_FAILED.
 */
export function decodeSection<T>(section: Buffer, maxSize: number): HeaderBlock<T> | undefined {
  return new SectionDecoder(section).decode(maxSize);
}

class SectionDecoder {
  readonly #bytes: Buffer;
  #at = 0;
  #isMalformed = false;
  #neverIndexed: string[] | undefined = undefined;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  decode<T>(maxSize: number): HeaderBlock<T> | undefined {
    // No entry can be required, and the base cannot be negative.
    if (this.#integer(0xff) !== 0 || (this.#bytes[this.#at] ?? 0) >= 0x80 || this.#integer(0x7f) < 0)
      return undefined;
    const fields: string[] = [];
    let size = 0;
    while (this.#at < this.#bytes.length && size <= maxSize) {
      const line = this.#line();
      if (!line) return undefined;
      size += line[0].length + line[1].length + ENTRY_OVERHEAD;
      fields.push(line[0], line[1]);
    }
    return new HeaderBlock(fields, this.#isMalformed, size > maxSize, this.#neverIndexed);
  }

  #line(): readonly [string, string] | undefined {
    const first = this.#bytes[this.#at] ?? 0;
    if (first >= 0xc0) return STATIC_TABLE[this.#integer(0x3f)];
    if ((first & 0xd0) === 0x50) return this.#literal(STATIC_TABLE[this.#integer(0x0f)]?.[0], first & 0x20);
    if ((first & 0xe0) === 0x20) return this.#literal(this.#string(0x07, NAME_BYTES), first & 0x10);
    // Every other form refers to the dynamic table.
    return undefined;
  }

  #literal(name: string | undefined, neverIndexedBit: number): readonly [string, string] | undefined {
    if (name === undefined) return undefined;
    if (name === '') this.#isMalformed = true;
    if (neverIndexedBit !== 0) (this.#neverIndexed ??= []).push(name);
    const value = this.#string(0x7f, VALUE_BYTES);
    return value === undefined ? undefined : [name, trimValue(name, value)];
  }

  /** RFC 7541 section 5.1. Returns -1 if the integer is incomplete, or larger than anything that is accepted. */
  #integer(mask: number): number {
    const bytes = this.#bytes;
    if (this.#at >= bytes.length) return -1;
    let value = (bytes[this.#at++] ?? 0) & mask;
    if (value < mask) return value;
    for (let shift = 0; shift <= 21 && this.#at < bytes.length; shift += 7) {
      const byte = bytes[this.#at++] ?? 0;
      value += (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    return -1;
  }

  /** The Huffman flag is the bit above the prefix of the length. */
  #string(mask: number, allowed: Uint8Array): string | undefined {
    const bytes = this.#bytes;
    const isHuffman = ((bytes[this.#at] ?? 0) & (mask + 1)) !== 0;
    const length = this.#integer(mask);
    const start = this.#at;
    if (length < 0 || start + length > bytes.length) return undefined;
    this.#at += length;
    if (!isHuffman) return this.#text(bytes, start, this.#at, allowed);
    if (length * 2 > decoded.length) decoded = Buffer.allocUnsafeSlow(length * 2);
    const end = decodeHuffman(bytes, start, this.#at, decoded);
    return end < 0 ? undefined : this.#text(decoded, 0, end, allowed);
  }

  #text(bytes: Buffer, start: number, end: number, allowed: Uint8Array): string {
    if (isBad(bytes, start, end, allowed)) this.#isMalformed = true;
    return latin1Slice(bytes, start, end);
  }
}
