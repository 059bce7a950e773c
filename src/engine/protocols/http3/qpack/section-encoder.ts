import { type FieldBlock, FieldList, type Fields } from '../../../pipeline/exchange/message/fields.js';
import { latin1Write } from '../../../base/text/latin1.js';
import { STATIC_TABLE } from './static-table.js';
import { copyBytes } from '../../../transport/copy-bytes.js';

/** By name: the index of each value in the static table. */
const INDEXES = new Map<string, Map<string, number>>();
for (const [index, [name, value]] of STATIC_TABLE.entries())
  INDEXES.set(name, (INDEXES.get(name) ?? new Map<string, number>()).set(value, index));

/** Two integers of a field line. */
const LINE_OVERHEAD = 16;
const encodedBlocks = new WeakMap<FieldBlock, Buffer>();
let target = Buffer.allocUnsafeSlow(16_384);
let length = 0;

/**
 * Encodes a field section (RFC 9204 section 4.5) with the static table alone.
 * @param status 0 for trailers.
 * @returns bytes that are valid until the next call.
 */
export function encodeSection(status: number, fields: Fields): Buffer {
  length = target.writeUInt16BE(0, 0);
  if (status !== 0) writeField(':status', String(status));
  if (fields instanceof FieldList) {
    if (fields.base) writeBlock(fields.base);
    writeFlat(fields.own, fields.neverIndexed);
    for (const block of fields.tail) writeBlock(block);
  } else fields.forEach(writeField);
  return target.subarray(0, length);
}

function writeBlock(block: FieldBlock): void {
  const known = encodedBlocks.get(block);
  const start = length;
  if (known) {
    reserve(known.length);
    target.set(known, start);
    length += known.length;
  } else {
    writeFlat(block.flat, undefined);
    encodedBlocks.set(block, Buffer.from(target.subarray(start, length)));
  }
}

function writeFlat(flat: readonly string[], neverIndexed: readonly string[] | undefined): void {
  for (let at = 0; at + 1 < flat.length; at += 2) {
    const name = flat[at] ?? '';
    writeField(name, flat[at + 1] ?? '', neverIndexed?.includes(name));
  }
}

function writeField(name: string, value: string, isSensitive = false): void {
  reserve(name.length + value.length + LINE_OVERHEAD);
  const values = INDEXES.get(name);
  const index = values?.get(value);
  if (index !== undefined && !isSensitive) {
    writeInteger(0xc0, 0x3f, index);
    return;
  }
  const nameIndex = values?.values().next().value;
  if (nameIndex === undefined) writeString(isSensitive ? 0x30 : 0x20, 0x07, name);
  else writeInteger(isSensitive ? 0x70 : 0x50, 0x0f, nameIndex);
  writeString(0, 0x7f, value);
}

function writeString(flags: number, mask: number, text: string): void {
  writeInteger(flags, mask, text.length);
  latin1Write(target, text, length);
  length += text.length;
}

function writeInteger(flags: number, mask: number, value: number): void {
  target[length++] = flags | Math.min(value, mask);
  if (value < mask) return;
  let rest = value - mask;
  for (; rest > 127; rest >>>= 7) target[length++] = (rest & 0x7f) | 0x80;
  target[length++] = rest;
}

function reserve(room: number): void {
  if (length + room <= target.length) return;
  const larger = Buffer.allocUnsafeSlow(2 * (length + room));
  copyBytes(target, larger, 0, 0, length);
  target = larger;
}
