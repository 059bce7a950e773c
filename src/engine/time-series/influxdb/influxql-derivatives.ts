/**
 * A derivative compares a bucket with the previous one that has a value, however far back that is within the window. It
 * cannot be stored, so the gateway stores the aggregate inside it, and derives the rows of each response from that.
 */
import { NotSplittable, type TokenReader } from '../syntax/statement-tokens.js';
import { type InfluxColumn, readCall } from './influxql-columns.js';
import { nanosecondsOf } from './influxql-tokens.js';

/** A column such as `non_negative_derivative(mean(v), 1s) * 8`. */
export interface Derivative {
  /** A derivative is divided by the elapsed time, and a difference is not. */
  readonly isRate: boolean;
  readonly isNonNegative: boolean;
  /** The time that a rate refers to, in ns. Default: the length of a bucket. */
  readonly unitNs: number | undefined;
  /** The aggregate is a float, whatever the type of its field. */
  readonly returnsFloat: boolean;
  readonly factors: readonly Factor[];
}

export interface Factor {
  readonly operator: '*' | '/';
  /** As it was written. A number with a point is a float. */
  readonly text: string;
}

export interface DerivedColumns {
  readonly derivatives: readonly Derivative[];
  /** The kinds of the aggregates. */
  readonly columns: readonly InfluxColumn[];
  /** Selects the aggregates under the names of the derivatives. */
  readonly aggregates: string;
}

const FUNCTIONS = ['derivative', 'non_negative_derivative', 'difference', 'non_negative_difference'];
const IN_EXPRESSION = 'derivative-in-expression';

/**
 * Reads the columns of a SELECT, up to FROM. Returns undefined, and reads nothing, if none is a derivative.
 * @throws NotSplittable
 */
export function readDerivatives(reader: TokenReader): DerivedColumns | undefined {
  if (!hasDerivative(reader)) return undefined;
  const columns = [readColumn(reader)];
  while (reader.accept(',')) columns.push(readColumn(reader));
  if (!reader.is('from')) throw new NotSplittable(IN_EXPRESSION);
  const names = namesOf(columns);
  return {
    derivatives: columns.map(({ derivative }) => derivative),
    columns: columns.map(({ kind }) => kind),
    aggregates: columns.map(({ aggregate }, index) => `${aggregate} AS ${names[index] ?? ''}`).join(', '),
  };
}

function hasDerivative(reader: TokenReader): boolean {
  for (let ahead = 0; reader.peek(ahead) && !reader.is('from', ahead); ahead++)
    if (reader.is('(', ahead + 1) && FUNCTIONS.some((name) => reader.is(name, ahead))) return true;
  return false;
}

interface Column {
  readonly derivative: Derivative;
  readonly functionName: string;
  readonly aggregate: string;
  readonly kind: InfluxColumn;
  /** In quotes. */
  readonly alias: string | undefined;
}

function readColumn(reader: TokenReader): Column {
  const factors: Factor[] = [];
  if (reader.peek()?.type === 'number' && reader.is('*', 1)) {
    factors.push(readFactor(reader, '*'));
    reader.next();
  }
  // Every column must be a derivative, because a plain aggregate covers a different time range in the first bucket.
  const functionName = FUNCTIONS.find((name) => reader.accept(name, '('));
  if (functionName === undefined) throw new NotSplittable(IN_EXPRESSION);
  const isRate = functionName.endsWith('derivative');
  const returnsFloat = reader.is('mean') || reader.is('median');
  const start = reader.position;
  const kind = readCall(reader);
  if (kind === 'computed') throw new NotSplittable(IN_EXPRESSION);
  const aggregate = reader.statement.slice(start, reader.lastEnd);
  const unitNs = isRate ? readUnit(reader) : undefined;
  reader.expect(')');
  factors.push(...readFactors(reader, isRate || returnsFloat));
  const derivative = {
    isRate,
    isNonNegative: functionName.startsWith('non_'),
    unitNs,
    returnsFloat,
    factors,
  };
  return { derivative, functionName, aggregate, kind, alias: readAlias(reader) };
}

function readUnit(reader: TokenReader): number | undefined {
  if (!reader.accept(',')) return undefined;
  const ns = nanosecondsOf(reader.expectType('duration').text);
  if (ns === 0n || ns >= 2n ** 63n) throw new NotSplittable('interval');
  return Number(ns);
}

function readFactors(reader: TokenReader, isFloat: boolean): readonly Factor[] {
  const factors: Factor[] = [];
  while (reader.is('*') || reader.is('/'))
    factors.push(readFactor(reader, reader.next().text === '*' ? '*' : '/'));
  // A negative factor turns 0 into -0 only in a float.
  if (!isFloat && factors.some(({ text }) => text.startsWith('-'))) throw new NotSplittable(IN_EXPRESSION);
  return factors;
}

function readFactor(reader: TokenReader, operator: Factor['operator']): Factor {
  const sign = reader.accept('-') ? '-' : '';
  const { text = '0' } = reader.acceptType('number') ?? {};
  if (Number(text) === 0 || Number(text) > Number.MAX_SAFE_INTEGER) throw new NotSplittable(IN_EXPRESSION);
  return { operator, text: sign + text };
}

function readAlias(reader: TokenReader): string | undefined {
  if (!reader.accept('as')) return undefined;
  const { type, text } = reader.expectType('name', 'quoted');
  if (text === '""') throw new NotSplittable('query-not-understood');
  return type === 'name' ? `"${text}"` : text;
}

/** A column without an alias is named after its function, with the lowest number that makes the name unique. */
function namesOf(columns: readonly Column[]): readonly string[] {
  const taken = new Set(columns.map(({ alias }) => alias));
  const counts = new Map<string, number>();
  return columns.map(({ alias, functionName }) => {
    if (alias !== undefined) return alias;
    const nameAt = (count: number): string =>
      count === 0 ? `"${functionName}"` : `"${functionName}_${String(count)}"`;
    let count = counts.get(functionName) ?? 0;
    while (taken.has(nameAt(count))) count += 1;
    counts.set(functionName, count + 1);
    return nameAt(count);
  });
}
