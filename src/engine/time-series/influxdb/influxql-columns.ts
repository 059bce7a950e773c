import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import type { Fill } from './influxql-grouping.js';

/** The kind of a SELECT column, which determines its value for an empty bucket. */
export type InfluxColumn =
  /** `count(…)`, which yields 0 where other functions yield null. */
  | 'count'
  /** One function. */
  | 'value'
  /** One function, multiplied or divided by positive numbers. It yields 0 if the function does. */
  | 'scaled'
  /** Arithmetic on functions, and functions that may have no result even with data. These yield null. */
  | 'computed';

/** Functions that read nothing but the points of their own bucket. */
const LOCAL = new Set('count mean median mode spread stddev sum first last max min percentile'.split(' '));
/** Functions of one value; null stays null. */
const OF_VALUE = new Set('abs ceil floor round sqrt exp ln log2 log10 sin cos tan'.split(' '));
const OPERATORS = ['+', '-', '*', '/', '%'] as const;

/** The columns of a SELECT, up to FROM. */
export function readColumns(reader: TokenReader): readonly InfluxColumn[] {
  const columns: InfluxColumn[] = [];
  do {
    columns.push(readExpression(reader));
    if (reader.accept('as')) reader.expectType('name', 'quoted');
  } while (reader.accept(','));
  return columns;
}

function readExpression(reader: TokenReader): InfluxColumn {
  let column = readOperand(reader);
  while (OPERATORS.some((sign) => reader.is(sign))) {
    const factor = reader.peek(1);
    const isScaling =
      (reader.is('*') || reader.is('/')) && factor?.type === 'number' && Number(factor.text) > 0;
    reader.next();
    ofComputed(readOperand(reader));
    column = isScaling && (column === 'value' || column === 'scaled') ? 'scaled' : ofComputed(column);
  }
  return column;
}

/**
 * InfluxDB fills each function before it evaluates the arithmetic. The gateway sees only the result.
 * @throws NotSplittable
 */
export function requireFillableColumns(columns: readonly InfluxColumn[], fill: Fill): void {
  if (typeof fill !== 'number') return;
  if (columns.includes('computed') || (fill !== 0 && columns.includes('scaled')))
    throw new NotSplittable('fill-in-expression');
}

function readOperand(reader: TokenReader): InfluxColumn {
  if (reader.is('-')) {
    while (reader.is('-')) reader.next();
    return ofComputed(readOperand(reader));
  }
  if (reader.accept('(')) {
    const inner = readExpression(reader);
    reader.expect(')');
    return inner;
  }
  if (reader.acceptType('number')) return 'computed';
  return readCall(reader);
}

export function readCall(reader: TokenReader): InfluxColumn {
  const name = reader.next();
  if (name.type !== 'name' || !reader.accept('(')) throw new NotSplittable('field-without-function');
  const called = name.text.toLowerCase();
  if (OF_VALUE.has(called)) {
    const inner = readExpression(reader);
    reader.expect(')');
    return ofComputed(inner);
  }
  if (!LOCAL.has(called)) throw new NotSplittable(`function-${called}`);
  readField(reader, called === 'count');
  while (reader.accept(',')) {
    // A lower percentile of few points has no result, and InfluxDB then omits the buckets that follow.
    const percentile = Number(reader.expectType('number').text);
    if (percentile < 50 || percentile > 100) throw new NotSplittable(`function-${called}`);
  }
  reader.expect(')');
  if (called === 'count') return 'count';
  return called === 'stddev' ? 'computed' : 'value';
}

function ofComputed(inner: InfluxColumn): InfluxColumn {
  // An expression over a count has a value even without data, and that value differs between versions.
  if (inner === 'count') throw new NotSplittable('count-in-expression');
  return 'computed';
}

/** Reads a field by name. Patterns and `*` are rejected, because they expand to the fields present in the window. */
function readField(reader: TokenReader, mayBeDistinct: boolean): void {
  if (mayBeDistinct && reader.accept('distinct', '(')) {
    readField(reader, false);
    reader.expect(')');
    return;
  }
  if (!reader.acceptType('name', 'quoted')) throw new NotSplittable('fields-by-pattern');
  if (reader.accept('::')) reader.expectType('name');
}
