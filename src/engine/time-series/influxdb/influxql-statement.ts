import { NotSplittable, TokenReader } from '../syntax/statement-tokens.js';
import { type InfluxColumn, readColumns, requireFillableColumns } from './influxql-columns.js';
import { type Derivative, readDerivatives } from './influxql-derivatives.js';
import { type Grouping, readGrouping } from './influxql-grouping.js';
import { intersect, readTimeBound, type TimeBounds } from './influxql-time.js';
import { INFLUXQL } from './influxql-tokens.js';

/** `SELECT … FROM … WHERE … GROUP BY time(…)` whose buckets each depend on their own points only. */
export interface BucketStatement extends Grouping {
  readonly columns: readonly InfluxColumn[];
  /** The text from SELECT to the last measurement. */
  readonly selection: string;
  /** The conditions other than the window. */
  readonly conditions: readonly string[];
  readonly bounds: TimeBounds;
  /** What the client's statement derives from each column. The other members then describe the aggregates that this needs. */
  readonly derivatives?: readonly Derivative[];
}

/**
 * Parses a query just far enough to decide whether its buckets are independent of the window. Anything unknown is
 * assumed to depend on the window.
 * @param nowMs the value of `now()`.
 * @throws NotSplittable
 */
export function readStatements(query: string, nowMs: number): readonly BucketStatement[] {
  const reader = new TokenReader(query, INFLUXQL);
  const statements = [readStatement(reader, nowMs)];
  while (reader.accept(';')) if (reader.peek()) statements.push(readStatement(reader, nowMs));
  if (reader.peek()) throw new NotSplittable('query-not-understood');
  return statements;
}

function readStatement(reader: TokenReader, nowMs: number): BucketStatement {
  const start = reader.position;
  if (!reader.accept('select')) throw new NotSplittable('statement');
  const derived = readDerivatives(reader);
  const columns = derived?.columns ?? readColumns(reader);
  const sourceStart = reader.position;
  reader.expect('from');
  readMeasurements(reader);
  const selection = derived
    ? `SELECT ${derived.aggregates} ${reader.statement.slice(sourceStart, reader.lastEnd)}`
    : reader.statement.slice(start, reader.lastEnd);
  if (!reader.accept('where')) throw new NotSplittable('no-window');
  const whereStart = reader.position;
  const { bounds, others } = readConditions(reader, nowMs);
  const where = reader.statement.slice(whereStart, reader.lastEnd);
  const grouping = readGrouping(reader);
  requireFillableColumns(columns, grouping.fill);
  // Dates without a zone are interpreted in the zone that the statement names.
  if (grouping.zone !== '' && /'\d{4}-/.test(where)) throw new NotSplittable('time-zone');
  const statement = { columns, selection, bounds, conditions: others, ...grouping };
  return derived ? { ...statement, derivatives: derived.derivatives, bounds: widened(statement) } : statement;
}

/** For a derivative, InfluxDB starts to read one interval before the window. */
function widened({ bounds, intervalMs }: BucketStatement): TimeBounds {
  const { lower, upper } = bounds;
  if (lower === undefined) return bounds;
  if (upper !== undefined && upper < lower) throw new NotSplittable('window');
  return { ...bounds, lower: lower - BigInt(intervalMs) * 1_000_000n };
}

/** `"db"."policy"."measurement"`, `db..measurement`, or several. */
function readMeasurements(reader: TokenReader): void {
  do {
    if (reader.is('(')) throw new NotSplittable('subquery');
    reader.expectType('name', 'quoted');
    while (reader.accept('.')) if (!reader.is('.')) reader.expectType('name', 'quoted');
  } while (reader.accept(','));
}

/** A WHERE clause: the window, and the other conditions as written. */
interface Conditions {
  readonly bounds: TimeBounds;
  readonly others: readonly string[];
}

const COMPARISONS = ['=', '!=', '<>', '<', '<=', '>', '>=', '=~', '!~'] as const;

/** @param nowMs what `now()` means. */
function readConditions(reader: TokenReader, nowMs: number): Conditions {
  const start = reader.position;
  const first = readConjunction(reader, nowMs);
  if (!reader.is('or')) return first;
  const alternatives = [first];
  while (reader.accept('or')) alternatives.push(readConjunction(reader, nowMs));
  if (alternatives.some(({ bounds }) => bounds.lower !== undefined || bounds.upper !== undefined))
    throw new NotSplittable('time-condition');
  return { bounds: {}, others: [reader.statement.slice(start, reader.lastEnd)] };
}

function readConjunction(reader: TokenReader, nowMs: number): Conditions {
  const all = [readCondition(reader, nowMs)];
  while (reader.accept('and')) all.push(readCondition(reader, nowMs));
  return {
    bounds: all.map(({ bounds }) => bounds).reduce(intersect),
    others: all.flatMap(({ others }) => others),
  };
}

function readCondition(reader: TokenReader, nowMs: number): Conditions {
  if (reader.accept('(')) {
    const inner = readConditions(reader, nowMs);
    reader.expect(')');
    return inner;
  }
  const start = reader.position;
  if (acceptTime(reader)) return { bounds: readTimeBound(reader, nowMs), others: [] };
  readValue(reader);
  if (!COMPARISONS.some((sign) => reader.accept(sign))) throw new NotSplittable('condition');
  readValue(reader);
  return { bounds: {}, others: [reader.statement.slice(start, reader.lastEnd)] };
}

function acceptTime(reader: TokenReader): boolean {
  const isTime = /^"?time"?$/i.test(reader.peek()?.text ?? '');
  if (isTime) reader.next();
  return isTime;
}

/** A tag, a field or a constant. */
function readValue(reader: TokenReader): void {
  if (acceptTime(reader)) throw new NotSplittable('time-condition');
  reader.accept('-');
  const { type } = reader.expectType('name', 'quoted', 'text', 'number', 'regex');
  if ((type === 'name' || type === 'quoted') && reader.accept('::')) reader.expectType('name');
}
