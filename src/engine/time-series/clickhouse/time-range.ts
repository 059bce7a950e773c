import { NotSplittable, TokenReader } from '../syntax/statement-tokens.js';
import { plainName, readColumn } from './sql-expression.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';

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
  try {
    const reader = new TokenReader(condition, CLICKHOUSE_SQL);
    if (plainName(readColumn(reader)) !== plainName(column)) return undefined;
    const ends = readEnds(reader);
    return reader.peek() ? undefined : ends;
  } catch (error) {
    if (error instanceof NotSplittable) return undefined;
    throw error;
  }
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
  if (reader.accept('todatetime', '(')) return readClosing(reader, readSeconds(reader));
  return readSeconds(reader);
}

function readClosing(reader: TokenReader, ms: number): number {
  reader.expect(')');
  return ms;
}

function readSeconds(reader: TokenReader): number {
  const seconds = readNumber(reader);
  if (seconds >= 2 ** 32) throw new NotSplittable('time-condition');
  return seconds * 1000;
}

function readNumber(reader: TokenReader): number {
  const { text } = reader.expectType('number');
  if (!/^\d{1,15}$/.test(text)) throw new NotSplittable('time-condition');
  return Number(text);
}
