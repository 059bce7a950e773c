import { INFLUXQL } from './influxql-tokens.js';
import { NotSplittable, TokenReader } from '../syntax/statement-tokens.js';
import { readColumns, type InfluxColumn } from './influxql-columns.js';
import { readConditions } from './influxql-conditions.js';
import type { TimeBounds } from './influxql-time.js';
import { readGrouping, type Grouping } from './influxql-grouping.js';

/** `SELECT … FROM … WHERE … GROUP BY time(…)` whose buckets each depend on their own points only. */
export interface BucketStatement extends Grouping {
  readonly columns: readonly InfluxColumn[];
  /** The text from SELECT to the last measurement. */
  readonly selection: string;
  /** The conditions other than the window. */
  readonly conditions: readonly string[];
  readonly bounds: TimeBounds;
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
  const columns = readColumns(reader);
  reader.expect('from');
  readMeasurements(reader);
  const selection = reader.statement.slice(start, reader.lastEnd);
  if (!reader.accept('where')) throw new NotSplittable('no-window');
  const whereStart = reader.position;
  const { bounds, others } = readConditions(reader, nowMs);
  const where = reader.statement.slice(whereStart, reader.lastEnd);
  const grouping = readGrouping(reader);
  // Dates without a zone are interpreted in the zone that the statement names.
  if (grouping.zone !== '' && /'\d{4}-/.test(where)) throw new NotSplittable('time-zone');
  return { columns, selection, bounds, conditions: others, ...grouping };
}

/** `"db"."policy"."measurement"`, `db..measurement`, or several. */
function readMeasurements(reader: TokenReader): void {
  do {
    if (reader.is('(')) throw new NotSplittable('subquery');
    reader.expectType('name', 'quoted');
    while (reader.accept('.')) if (!reader.is('.')) reader.expectType('name', 'quoted');
  } while (reader.accept(','));
}
