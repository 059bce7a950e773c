import { compareLabels } from '../prometheus/compare-labels.js';
import type { JoinedSeries } from '../provider.js';
import type { SeriesFrame } from '../series.js';
import { ROW_SEPARATOR } from './influx-response.js';

/** Parses `0{"name":"cpu",…`, which is the statement number followed by the text before the rows. */
export function statementOf(metric: string): number {
  return Number(metric.slice(0, metric.indexOf('{')));
}

/** Orders by statement, measurement and tags. */
export function compareInfluxSeries(metric: string, other: string): number {
  return statementOf(metric) - statementOf(other) || compareLabels(metric, other);
}

/** @param rowsOf the rows of a series as the response has them. */
export function writeInfluxResponse(
  { tail }: SeriesFrame,
  series: readonly JoinedSeries[],
  { statements, rowsOf }: { statements: number; rowsOf: (series: JoinedSeries) => readonly Buffer[] },
): readonly Buffer[] {
  const parts: Buffer[] = [Buffer.from('{"results":[')];
  const byStatement = Map.groupBy(series, ({ metric }) => statementOf(metric));
  for (let statement = 0; statement < statements; statement++) {
    const own = byStatement.get(statement) ?? [];
    parts.push(Buffer.from(`${statement > 0 ? ',' : ''}{"statement_id":${String(statement)}`));
    for (const [index, one] of own.entries()) {
      const head = one.metric.slice(one.metric.indexOf('{'));
      parts.push(Buffer.from(`${index > 0 ? ',' : ',"series":['}${head},"values":[[`));
      for (const [at, chunk] of rowsOf(one).entries())
        parts.push(...(at > 0 ? [ROW_SEPARATOR, chunk] : [chunk]));
      parts.push(Buffer.from(']]}'));
    }
    parts.push(Buffer.from(own.length > 0 ? ']}' : '}'));
  }
  parts.push(Buffer.from(`]}${tail}`));
  return parts;
}
