/**
 * `Buffer.copy`, `copyWithin` and writes by index silently drop what does not fit. The engine therefore copies only
 * through this module, which throws instead. ESLint enforces that.
 */

/** From this length on, a call into Node is faster than a loop. */
const CALL_BYTES = 40;

/** @throws RangeError unless `length` bytes fit into `target` at `at`. */
export function checkRoom(target: Buffer, at: number, length: number): void {
  if (!(at >= 0 && length >= 0 && at + length <= target.length)) throw outOfRange(target, at, length);
}

/**
 * Copies `source[start, end)` to `target` at `at`, and returns the offset after it. The ranges may overlap if `source`
 * is `target`.
 * @throws RangeError if either range exceeds its buffer. Nothing is copied then.
 */
// oxlint-disable-next-line max-params -- An options object would be allocated for every copy.
export function copyBytes(
  source: Buffer,
  target: Buffer,
  at: number,
  start = 0,
  end = source.length,
): number {
  const length = end - start;
  checkRoom(source, start, length);
  checkRoom(target, at, length);
  if (length < CALL_BYTES && (source !== target || at <= start)) {
    for (let i = 0; i < length; i++) target[at + i] = source[start + i] ?? 0;
  } else if (length > 0) {
    // Node copies a whole buffer with `TypedArray.prototype.set`, which takes 40 times as long on memory that threads
    // share. Leaving out the last byte avoids that.
    const last = source[end - 1] ?? 0;
    // eslint-disable-next-line no-restricted-syntax -- Both ranges were checked.
    source.copy(target, at, start, end - 1);
    target[at + length - 1] = last;
  }
  return at + length;
}

/** Copies as much of `source[start, end)` as fits, and returns that number of bytes. The caller keeps the rest. */
// oxlint-disable-next-line max-params -- As above.
export function copyFitting(
  source: Buffer,
  target: Buffer,
  at: number,
  start: number,
  end = source.length,
): number {
  const length = Math.min(end - start, target.length - at);
  copyBytes(source, target, at, start, start + length);
  return length;
}

function outOfRange(buffer: Buffer, at: number, length: number): RangeError {
  return new RangeError(`${length} bytes at offset ${at} exceed a buffer of ${buffer.length} bytes`);
}
