import { NotSplittable, TokenReader } from '../syntax/statement-tokens.js';
import { readColumn } from './sql-expression.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';

/** An expression that puts rows into buckets of time. */
export interface TimeBucket {
  /** The column that the expression reads, as written. */
  readonly column: string;
  readonly seconds: number;
  /** The type of the expression's value: a date and time, or seconds or ms since the Unix epoch. */
  readonly unit: 'date' | 's' | 'ms';
}

type Value = Omit<TimeBucket, 'unit'> & { readonly unit: TimeBucket['unit'] | 'quotient' };

const STARTS: ReadonlyMap<string, number> = new Map([
  ['tostartofminute', 60],
  ['tostartoffiveminute', 300],
  ['tostartoffiveminutes', 300],
  ['tostartoftenminutes', 600],
  ['tostartoffifteenminutes', 900],
  ['tostartofhour', 3600],
]);
const UNITS: ReadonlyMap<string, number> = new Map([
  ['second', 1],
  ['minute', 60],
  ['hour', 3600],
]);
const DAY = 86_400;

/** The time bucket that an expression computes. Undefined if it is not a known bucket expression. */
export function timeBucketOf(expression: string): TimeBucket | undefined {
  try {
    const reader = new TokenReader(expression, CLICKHOUSE_SQL);
    const { column, seconds, unit } = readProduct(reader);
    // Buckets that are longer than a day, or do not divide a day, begin at different times in each time zone.
    if (reader.peek() || unit === 'quotient' || seconds <= 0 || DAY % seconds !== 0) return undefined;
    return { column, seconds, unit };
  } catch (error) {
    if (error instanceof NotSplittable) return undefined;
    throw error;
  }
}

/** `intDiv(toUInt32(ts), 60) * 60 * 1000`. */
function readProduct(reader: TokenReader): Value {
  let value = readFactor(reader);
  while (reader.accept('*')) {
    const factor = readNumber(reader);
    if (value.unit === 'quotient' && factor === value.seconds) value = { ...value, unit: 's' };
    else if (value.unit === 's' && factor === 1000) value = { ...value, unit: 'ms' };
    else throw new NotSplittable('bucket');
  }
  return value;
}

function readFactor(reader: TokenReader): Value {
  if (reader.accept('(')) return closed(reader, readProduct(reader));
  const name = reader.expectType('name').text.toLowerCase();
  reader.expect('(');
  const start = STARTS.get(name);
  if (start !== undefined)
    return closed(reader, { column: readColumn(reader), seconds: start, unit: 'date' });
  switch (name) {
    case 'tostartofinterval':
      return closed(reader, readInterval(reader));
    case 'intdiv':
      return closed(reader, readQuotient(reader));
    case 'todatetime':
      return closed(reader, converted(readProduct(reader), 's', 'date'));
    case 'tounixtimestamp':
    case 'touint32':
      return closed(reader, converted(readProduct(reader), 'date', 's'));
    default:
      throw new NotSplittable('bucket');
  }
}

function closed(reader: TokenReader, value: Value): Value {
  reader.expect(')');
  return value;
}

function converted(value: Value, from: Value['unit'], to: Value['unit']): Value {
  if (value.unit !== from) throw new NotSplittable('bucket');
  return { ...value, unit: to };
}

/** `ts, INTERVAL 60 second` or `ts, toIntervalSecond(60)`. */
function readInterval(reader: TokenReader): Value {
  const column = readColumn(reader);
  reader.expect(',');
  if (reader.accept('interval')) {
    const count = readNumber(reader);
    const unit = reader.expectType('name').text.toLowerCase().replace(/s$/, '');
    return { column, seconds: count * (UNITS.get(unit) ?? 0), unit: 'date' };
  }
  const unit = reader.expectType('name').text.toLowerCase().replace('tointerval', '');
  reader.expect('(');
  const count = readNumber(reader);
  reader.expect(')');
  return { column, seconds: count * (UNITS.get(unit) ?? 0), unit: 'date' };
}

/** `toUInt32(ts), 60`. */
function readQuotient(reader: TokenReader): Value {
  if (!reader.accept('touint32', '(') && !reader.accept('tounixtimestamp', '('))
    throw new NotSplittable('bucket');
  const column = readColumn(reader);
  reader.expect(')');
  reader.expect(',');
  return { column, seconds: readNumber(reader), unit: 'quotient' };
}

function readNumber(reader: TokenReader): number {
  if (reader.accept('(')) {
    const number = readNumber(reader);
    reader.expect(')');
    return number;
  }
  const { text } = reader.expectType('number');
  if (!/^\d{1,9}$/.test(text)) throw new NotSplittable('bucket');
  return Number(text);
}
