import { MODEL_SERIES, type ModelDatabase, modelPoints, type ModelPoint } from './model-databases.js';

/**
 * Responds to `SELECT sum(v), count(v) FROM m WHERE time … GROUP BY time(Ns), host fill(…)`, with `epoch=s`.
 */
export const MODEL_INFLUXDB: ModelDatabase = {
  responseFor: ({ parameters }, nowMs) => {
    const query = parameters.get('q') ?? '';
    const results = query.split(';').map((statement, index) => {
      const series = seriesOf(statement, nowMs);
      return { statement_id: index, ...(series.length > 0 && { series }) };
    });
    return `${JSON.stringify({ results })}\n`;
  },
};

function seriesOf(statement: string, nowMs: number): readonly object[] {
  const [from, to] = [boundOf(statement, '>='), boundOf(statement, '<=')];
  const step = Number(/time\((\d+)s\)/.exec(statement)?.[1]);
  const fill = /fill\((\w+)\)/.exec(statement)?.[1] ?? 'null';
  return MODEL_SERIES.flatMap((series) => {
    const points = modelPoints(series, from, to, nowMs);
    if (points.length === 0) return [];
    const values: unknown[] = [];
    for (let at = Math.floor(from / step) * step; at <= to; at += step) {
      const own = points.filter(({ seconds }) => seconds >= at && seconds < at + step);
      if (own.length > 0) values.push([at, sumOf(own), own.length]);
      else if (fill === 'null') values.push([at, null, 0]);
      else if (fill !== 'none') values.push([at, Number(fill), Number(fill)]);
    }
    return [{ name: 'm', tags: { host: series.name }, columns: ['time', 'sum', 'count'], values }];
  });
}

function sumOf(points: readonly ModelPoint[]): number {
  return points.reduce((sum, { value }) => sum + value, 0);
}

/** In whole ms of a second: a number has no room for ns. */
function boundOf(statement: string, operator: string): number {
  const [, digits = '0', unit = ''] = new RegExp(`time ${operator} (\\d+)(ms)?`).exec(statement) ?? [];
  return Number(BigInt(digits) / (unit === 'ms' ? 1n : 1_000_000n)) / 1000;
}
