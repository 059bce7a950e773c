import { trimOws } from '../../../shared/formats/http/white-space.js';

/** The first and last byte, both inclusive. */
export interface ByteRange {
  readonly first: number;
  readonly last: number;
}

/** A request with more ranges than this is treated as an attack (CVE-2011-3192), and its Range header is ignored. */
const MAX_RANGES = 16;

/**
 * The ranges of a Range header that a body of `length` bytes can satisfy, in request order. Returns `ignored`
 * if the header is malformed or uses another unit, and an empty list if no range is satisfiable (RFC 9110
 * §14.1.2, §14.2).
 */
export function parseRanges(field: string, length: number): readonly ByteRange[] | 'ignored' {
  const spec = /^bytes=(.*)$/i.exec(field)?.[1];
  // Some clients send a range with every request. Like nginx, respond with the whole of an empty body.
  if (spec === undefined || length === 0) return 'ignored';
  const parts = spec.split(',').map(trimOws);
  if (parts.length > MAX_RANGES) return 'ignored';
  const ranges: ByteRange[] = [];
  for (const part of parts) {
    const range = parseRange(part, length);
    if (range === 'ignored') return 'ignored';
    if (range) ranges.push(range);
  }
  return overlaps(ranges) ? 'ignored' : ranges;
}

/** Returns undefined if the range is valid but lies outside the body. */
function parseRange(part: string, length: number): ByteRange | undefined | 'ignored' {
  const [, first, last] = /^(\d*)-(\d*)$/.exec(part) ?? [];
  if (first === undefined || last === undefined || (first === '' && last === '')) return 'ignored';
  if (first === '') return suffixRange(Number(last), length);
  if (last !== '' && Number(last) < Number(first)) return 'ignored';
  if (Number(first) >= length) return undefined;
  return { first: Number(first), last: last === '' ? length - 1 : Math.min(Number(last), length - 1) };
}

function suffixRange(suffix: number, length: number): ByteRange | undefined {
  return suffix === 0 ? undefined : { first: Math.max(0, length - suffix), last: length - 1 };
}

/** Overlapping ranges make a response larger than the body. */
function overlaps(ranges: readonly ByteRange[]): boolean {
  const sorted = ranges.toSorted((a, b) => a.first - b.first);
  return sorted.some((range, index) => range.first <= (sorted[index - 1]?.last ?? -1));
}
