import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import { parseWhole, plainName, readColumn } from './sql-expression.js';

/** One end of a window, in ms since 1970. */
export interface TimeEnd {
  readonly side: 'from' | 'to';
  readonly ms: number;
  readonly isIncluded: boolean;
}

const OPERATORS: ReadonlyMap<string, Omit<TimeEnd, 'ms'>> = new Map([
  ['>=', { side: 'from', isIncluded: true }],
  ['>', { side: 'from', isIncluded: false }],
  ['<=', { side: 'to', isIncluded: true }],
  ['<', { side: 'to', isIncluded: false }],
]);

/** Returns the window bounds that a condition sets for a column, or undefined for any other kind of condition. */
export function timeEndsOf(condition: string, column: string): readonly TimeEnd[] | undefined {
  return parseWhole(condition, (reader) =>
    plainName(readColumn(reader)) === plainName(column) ? readEnds(reader) : undefined,
  );
}

function readEnds(reader: TokenReader): readonly TimeEnd[] {
  if (reader.accept('between')) {
    const from: TimeEnd = { side: 'from', isIncluded: true, ms: readMoment(reader) };
    reader.expect('and');
    return [from, { side: 'to', isIncluded: true, ms: readMoment(reader) }];
  }
  const operator = OPERATORS.get(reader.next().text);
  if (!operator) throw new NotSplittable('time-condition');
  return [{ ...operator, ms: readMoment(reader) }];
}

/** Reads a point in time that is independent of the time zone. Date strings do not qualify. */
function readMoment(reader: TokenReader): number {
  if (reader.accept('fromunixtimestamp64milli', '(')) return readClosing(reader, readNumber(reader));
  if (reader.accept('todatetime', '('))
    return readClosing(reader, Math.floor(readSeconds(reader) / 1000) * 1000);
  if (!reader.accept('todatetime64', '(')) return readPlainTime(reader);
  const ms = readSeconds(reader);
  reader.expect(',');
  if (readNumber(reader) < 3) throw new NotSplittable('time-condition');
  return readClosing(reader, ms);
}

/** September 2001. A smaller plain number is more likely a quantity, such as a latency in a histogram, or a count of days. */
const EARLIEST_PLAIN_MS = 1e12;

function readPlainTime(reader: TokenReader): number {
  const ms = readSeconds(reader);
  if (ms < EARLIEST_PLAIN_MS) throw new NotSplittable('time-condition');
  return ms;
}

/** Accepts no time zone: a `Date` column is compared as midnight in that zone, which need not be its bucket's time. */
function readClosing(reader: TokenReader, ms: number): number {
  reader.expect(')');
  return ms;
}

/** `1700000000` or `1700000000123/1000`, in ms. */
function readSeconds(reader: TokenReader): number {
  const number = readNumber(reader);
  const isMs = reader.accept('/');
  const ms = isMs ? number : number * 1000;
  if ((isMs && readNumber(reader) !== 1000) || ms >= 2 ** 32 * 1000)
    throw new NotSplittable('time-condition');
  return ms;
}

function readNumber(reader: TokenReader): number {
  const { text } = reader.expectType('number');
  if (!/^\d{1,15}$/.test(text)) throw new NotSplittable('time-condition');
  return Number(text);
}
