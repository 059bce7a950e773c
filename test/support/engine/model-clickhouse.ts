import { MODEL_SERIES, type ModelDatabase, modelPoints } from './model-databases.js';

/**
 * Responds to `SELECT intDiv(toUInt32(ts), N) * N AS t, host, sum(v) FROM m WHERE ts … GROUP BY t, host ORDER
 * BY t, host` with TSV.
 */
export const MODEL_CLICKHOUSE: ModelDatabase = {
  responseFor: ({ parameters, body }, nowMs) => {
    const query = `${parameters.get('query') ?? ''}${body}`;
    const from = Math.max(...boundsOf(query, '>='));
    const to = Math.min(...boundsOf(query, '<')) - 1;
    const step = Number(/\* (\d+) AS t/.exec(query)?.[1]);
    const rows: string[] = [];
    for (let at = Math.floor(from / step) * step; at <= to; at += step) {
      for (const series of MODEL_SERIES) {
        const points = modelPoints(series, Math.max(from, at), Math.min(to, at + step - 1), nowMs);
        const sum = points.reduce((total, { value }) => total + value, 0);
        const stamp = query.includes('toUInt32(t) AS') ? [at] : [];
        if (points.length > 0) rows.push(`${[at, series.name, sum, ...stamp].join('\t')}\n`);
      }
    }
    return rows.join('');
  },
};

function boundsOf(query: string, operator: string): readonly number[] {
  return [...query.matchAll(new RegExp(`ts ${operator} toDateTime\\((\\d+)\\)`, 'g'))].map(([, text]) =>
    Number(text),
  );
}
