import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import { nanosecondsOf } from './influxql-tokens.js';

/** Bounds of a window in ns since 1970, both included. */
export interface TimeBounds {
  readonly lower?: bigint;
  readonly upper?: bigint;
}

/** Returns the intersection of two bounds. */
export function intersect(bounds: TimeBounds, other: TimeBounds): TimeBounds {
  const lower = furthest(bounds.lower, other.lower, (a, b) => a > b);
  const upper = furthest(bounds.upper, other.upper, (a, b) => a < b);
  return { ...(lower !== undefined && { lower }), ...(upper !== undefined && { upper }) };
}

function furthest(
  a: bigint | undefined,
  b: bigint | undefined,
  wins: (a: bigint, b: bigint) => boolean,
): bigint | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return wins(a, b) ? a : b;
}

/** Reads the part of a condition after `time`, such as `>= now() - 1h`. */
export function readTimeBound(reader: TokenReader, nowMs: number): TimeBounds {
  const operator = reader.next().text;
  const time = readTime(reader, nowMs);
  switch (operator) {
    case '>=':
      return { lower: time };
    case '>':
      return { lower: time + 1n };
    case '<=':
      return { upper: time };
    case '<':
      return { upper: time - 1n };
    default:
      throw new NotSplittable('time-condition');
  }
}

function readTime(reader: TokenReader, nowMs: number): bigint {
  let time = readMoment(reader, nowMs);
  for (;;) {
    if (reader.accept('+')) time += nanosecondsOf(reader.expectType('duration').text);
    else if (reader.accept('-')) time -= nanosecondsOf(reader.expectType('duration').text);
    else return time;
  }
}

function readMoment(reader: TokenReader, nowMs: number): bigint {
  if (reader.accept('now', '(', ')')) return BigInt(nowMs) * 1_000_000n;
  const { type, text } = reader.next();
  if (type === 'duration') return nanosecondsOf(text);
  if (type === 'number' && !text.includes('.')) return BigInt(text);
  const time = type === 'text' ? readDate(text.slice(1, -1)) : undefined;
  if (time === undefined) throw new NotSplittable('time-condition');
  return time;
}

const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?Z?)?$/;

/** A date in UTC in ns since 1970. */
export function readDate(text: string): bigint | undefined {
  const [matched, date = '', time = '00:00:00', fraction = ''] = DATE.exec(text) ?? [];
  const ms = matched === undefined ? NaN : Date.parse(`${date}T${time}Z`);
  // `Date` would accept 31 February as a day in March.
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(date)) return undefined;
  return BigInt(ms) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
}
