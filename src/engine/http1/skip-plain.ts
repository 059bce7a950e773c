/**
 * Skips the ordinary bytes of a header line, four at a time. Both functions stop at the first other byte, or
 * less than four bytes before `end`, and the parser continues from there. A sum that carries into the top bit
 * of a byte compares its lower seven bits.
 */
const LOW_BITS = 0x7f7f7f7f;
const TOP_BITS = ~LOW_BITS;

/** Skips letters and `-`. */
export function skipPlainName(view: DataView, start: number, end: number): number {
  let at = start;
  for (; at + 4 <= end; at += 4) {
    const word = view.getInt32(at, true);
    const low = word & LOW_BITS;
    const lowerCase = low | 0x20202020;
    const letters = (lowerCase + 0x1f1f1f1f) & ~(lowerCase + 0x05050505);
    const dashes = ~((low ^ 0x2d2d2d2d) + LOW_BITS);
    const others = (~(letters | dashes) | word) & TOP_BITS;
    if (others !== 0) return at + firstMarked(others);
  }
  return at;
}

/** Skips everything except control characters. */
export function skipPlainValue(view: DataView, start: number, end: number): number {
  let at = start;
  for (; at + 4 <= end; at += 4) {
    const word = view.getInt32(at, true);
    const low = word & LOW_BITS;
    const controls = (~(low + 0x60606060) | (low + 0x01010101)) & ~word & TOP_BITS;
    if (controls !== 0) return at + firstMarked(controls);
  }
  return at;
}

function firstMarked(marks: number): number {
  return (31 - Math.clz32(marks & -marks)) >> 3;
}
