import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import { parseWhole, readColumn } from './sql-expression.js';

/** An expression that puts rows into buckets of time. */
export interface TimeBucket {
  /** The column that the expression reads, as written. */
  readonly column: string;
  readonly seconds: number;
  /** The type of the expression's value: a date and time, or seconds or ms since the Unix epoch. */
  readonly unit: 'date' | 's' | 'ms';
  /** The expression, if it computes with floats. They can round a time just before a bucket up into that bucket. */
  readonly floatExpression?: string;
}

interface Value extends Pick<TimeBucket, 'column' | 'seconds'> {
  readonly unit: TimeBucket['unit'];
  /** The value has been divided by this number, and is a bucket only once it is multiplied again. */
  readonly divisor?: number | undefined;
  readonly isFloat?: boolean;
}

const STARTS: ReadonlyMap<string, number> = new Map([
  ['tostartofminute', 60],
  ['tostartoffiveminute', 300],
  ['tostartoffiveminutes', 300],
  ['tostartoftenminutes', 600],
  ['tostartoffifteenminutes', 900],
  ['tostartofhour', 3600],
  ['tostartofday', 86_400],
]);
const UNITS_MS: ReadonlyMap<string, number> = new Map([
  ['millisecond', 1],
  ['second', 1000],
  ['minute', 60_000],
  ['hour', 3_600_000],
]);
const DAY = 86_400;

/** The time bucket that an expression computes. Undefined if it is not a known bucket expression. */
export function timeBucketOf(expression: string): TimeBucket | undefined {
  const value = parseWhole(expression, readProduct);
  if (!value || value.divisor !== undefined) return undefined;
  const { column, seconds, unit, isFloat } = value;
  // Buckets that are longer than a day, or do not divide a day, begin at different times in each time zone.
  if (!Number.isInteger(seconds) || seconds <= 0 || DAY % seconds !== 0) return undefined;
  return { column, seconds, unit, ...(isFloat === true && { floatExpression: expression }) };
}

/** The length of `INTERVAL 60 second` or `toIntervalSecond(60)`. Undefined for any other expression. */
export function intervalMsOf(expression: string): number | undefined {
  return parseWhole(expression, readIntervalMs);
}

/** `intDiv(toUInt32(ts), 60) * 60 * 1000`. */
function readProduct(reader: TokenReader): Value {
  let value = readFactor(reader);
  while (reader.accept('*')) {
    const factor = readNumber(reader);
    if (factor === value.divisor) value = { ...value, divisor: undefined };
    else if (factor === 1000) value = converted(value, 's', 'ms');
    else throw new NotSplittable('bucket');
  }
  return value;
}

function readFactor(reader: TokenReader): Value {
  if (reader.accept('(')) return closed(reader, readProduct(reader));
  const name = reader.expectType('name').text.toLowerCase();
  reader.expect('(');
  const start = STARTS.get(name);
  if (start !== undefined) return readStart(reader, start);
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
  if (value.unit !== from || value.divisor !== undefined) throw new NotSplittable('bucket');
  return { ...value, unit: to };
}

/**
 * A time zone may move the buckets, which the times of the rows then show. It is accepted only where the column cannot
 * be a `Date`, whose bucket would be midnight in that zone while the window compares midnight in the server's.
 */
function readStart(reader: TokenReader, seconds: number): Value {
  const takesDate = seconds === DAY || reader.peek(1)?.text === '(';
  const column = readTime(reader);
  if (!takesDate && reader.accept(',')) reader.expectType('text');
  return closed(reader, { column, seconds, unit: 'date' });
}

/** `ts`, `toDateTime(ts)` or `toDateTime64(ts, 3)`. Returns the column. */
function readTime(reader: TokenReader): string {
  if (!reader.accept('todatetime', '(') && !reader.accept('todatetime64', '(')) return readColumn(reader);
  const column = readColumn(reader);
  if (reader.accept(',')) reader.expectType('number');
  reader.expect(')');
  return column;
}

/** `ts, INTERVAL 60 second`. */
function readInterval(reader: TokenReader): Value {
  const column = readTime(reader);
  reader.expect(',');
  return { column, seconds: readIntervalMs(reader) / 1000, unit: 'date' };
}

function readIntervalMs(reader: TokenReader): number {
  const unitMs = (): number =>
    UNITS_MS.get(
      reader
        .expectType('name')
        .text.toLowerCase()
        .replace(/^tointerval|s$/g, ''),
    ) ?? 0;
  if (reader.accept('interval')) return readNumber(reader) * unitMs();
  const ms = unitMs();
  if (!reader.is('(')) throw new NotSplittable('bucket');
  return ms * readNumber(reader);
}

/** `toUInt32(ts), 60` or `toFloat64(ts) * 1000, 60000`. A column of seconds needs no conversion. */
function readQuotient(reader: TokenReader): Value {
  const conversion = ['touint32', 'tounixtimestamp', 'tofloat64'].find((name) => reader.accept(name, '('));
  const column = readColumn(reader);
  if (conversion !== undefined) reader.expect(')');
  const isMs = reader.accept('*');
  if (isMs && readNumber(reader) !== 1000) throw new NotSplittable('bucket');
  reader.expect(',');
  const divisor = readNumber(reader);
  const isFloat = conversion === 'tofloat64' || (conversion === undefined && isMs);
  return { column, seconds: isMs ? divisor / 1000 : divisor, unit: isMs ? 'ms' : 's', divisor, isFloat };
}

function readNumber(reader: TokenReader): number {
  if (reader.accept('(')) {
    let number = readNumber(reader);
    while (reader.accept('*')) number *= readNumber(reader);
    reader.expect(')');
    return number;
  }
  const { text } = reader.expectType('number');
  if (!/^\d{1,9}$/.test(text)) throw new NotSplittable('bucket');
  return Number(text);
}
