/** Numbers of RFC 9114 and RFC 9204, and the variable-length integers that they are written in. */

export const DATA = 0;
export const HEADERS = 1;
export const CANCEL_PUSH = 3;
export const SETTINGS = 4;
export const GOAWAY = 7;
export const MAX_PUSH_ID = 0xd;

/** Frame types that are known, or reserved because HTTP/2 uses them. Every other type is ignored (section 9). */
export function isDefinedFrame(type: number): boolean {
  return type <= 9 || type === MAX_PUSH_ID;
}

export const ERROR = {
  none: 0x100,
  general: 0x101,
  internal: 0x102,
  streamCreation: 0x103,
  closedCriticalStream: 0x104,
  frameUnexpected: 0x105,
  frame: 0x106,
  excessiveLoad: 0x107,
  id: 0x108,
  settings: 0x109,
  missingSettings: 0x10a,
  requestRejected: 0x10b,
  requestCancelled: 0x10c,
  requestIncomplete: 0x10d,
  message: 0x10e,
  decompression: 0x200,
  encoderStream: 0x201,
} as const;

/** Most bytes of a frame's type and length. */
export const FRAME_HEAD_BYTES = 16;

/** RFC 9000 section 16. */
export function varintLength(firstByte: number): number {
  return 1 << (firstByte >> 6);
}

/** The bytes must be there. Values above 2^53 lose precision, which keeps them above every limit. */
export function readVarint(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  let value = first & 0x3f;
  for (let index = 1; index < varintLength(first); index++) value = value * 256 + (bytes[at + index] ?? 0);
  return value;
}

/** Returns the offset after the value. */
export function writeVarint(target: Buffer, at: number, value: number): number {
  if (value < 2 ** 6) return target.writeUInt8(value, at);
  if (value < 2 ** 14) return target.writeUInt16BE(value | 0x4000, at);
  if (value < 2 ** 30) return target.writeUInt32BE(value + 2 ** 31, at);
  return target.writeUInt32BE(
    value % 2 ** 32,
    target.writeUInt32BE(Math.floor(value / 2 ** 32) + 0xc000_0000, at),
  );
}

export function varints(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 8);
  return bytes.subarray(
    0,
    values.reduce((at, value) => writeVarint(bytes, at, value), 0),
  );
}

/** Undefined if the bytes end within a value. */
export function readVarints(bytes: Uint8Array): number[] | undefined {
  const values: number[] = [];
  let at = 0;
  for (; at < bytes.length; at += varintLength(bytes[at] ?? 0)) values.push(readVarint(bytes, at));
  return at === bytes.length ? values : undefined;
}

export function frame(type: number, payload: Buffer): Buffer {
  return Buffer.concat([varints(type, payload.length), payload]);
}
