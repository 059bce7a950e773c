import { interned } from './interned.js';
import { latin1Slice } from './latin1.js';

/** A power of two. Names that share a slot evict each other. */
const SLOTS = 1024;
const LONGEST = 64;

const names: string[] = Array.from({ length: SLOTS }, () => '');

/**
 * The header name in `bytes[start, end)`, in lower case. A repeated name is the string that V8 also uses for an equal
 * literal, so comparing it compares two pointers.
 */
export function fieldNameAt(bytes: Buffer, start: number, end: number): string {
  let hash = 0;
  for (let at = start; at < end; at++) hash = (Math.imul(hash, 31) + ((bytes[at] ?? 0) | 0x20)) | 0;
  const slot = (hash ^ (hash >>> 10)) & (SLOTS - 1);
  const known = names[slot] ?? '';
  if (known.length === end - start && isNameAt(bytes, start, known)) return known;
  const name = latin1Slice(bytes, start, end).toLowerCase();
  if (name.length > LONGEST) return name;
  return (names[slot] = interned(name));
}

/** Whether the bytes at `start` spell the lower-case `name`, in any case. */
export function isNameAt(bytes: Buffer, start: number, name: string): boolean {
  for (let i = 0; i < name.length; i++) {
    const byte = bytes[start + i] ?? 0;
    if ((byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte) !== name.charCodeAt(i)) return false;
  }
  return true;
}
