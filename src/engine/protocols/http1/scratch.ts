/**
 * A buffer in which heads are assembled one after the other. If the transport holds a head until its write
 * completes, the next one starts after it. A slow peer thus costs only the bytes of its heads, not a whole
 * scratch buffer each time.
 */
export function newScratch(length: number): Buffer {
  return Buffer.allocUnsafeSlow(2 * length).subarray(0, length);
}

/** Returns a buffer of the same length as `scratch`, whose first `end` bytes are left to the transport. */
export function nextScratch(scratch: Buffer, end: number): Buffer {
  const { buffer, byteOffset, length } = scratch;
  const offset = byteOffset + end;
  return offset + length <= buffer.byteLength ? Buffer.from(buffer, offset, length) : newScratch(length);
}
