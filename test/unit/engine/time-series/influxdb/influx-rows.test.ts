import { expect } from 'chai';

import { INFLUXDB } from '../../../../../src/engine/time-series/influxdb/influxdb-provider.js';
import { UncacheableResponse } from '../../../../../src/engine/time-series/series.js';

const q = 'SELECT sum(v), sum(f) FROM m, n WHERE time >= 60s AND time < 180s GROUP BY time(1m), h fill(0)';

/** Returns the rows of each series in the gateway's response. */
function filled(...rows: [name: string, row: (number | null)[]][]): unknown {
  const reading = INFLUXDB.read({
    method: 'GET',
    path: '/query',
    search: new URLSearchParams({ q, epoch: 's' }).toString(),
    contentType: '',
    body: undefined,
    requestedAtMs: 1e12,
  });
  if (reading.type !== 'range') throw new Error(reading.type);
  const query = reading.seriesQuery;
  const sent = rows.map(([name, row], index) => ({
    name,
    tags: { h: String(index) },
    columns: ['time', 'sum', 'sum_1'],
    values: [row],
  }));
  const body = Buffer.from(JSON.stringify({ results: [{ statement_id: 0, series: sent }] }));
  const { frame, series } = query.parse(body, query.steps);
  const chunks = query.write(
    frame,
    series.map(({ metric, points }) => ({ metric, chunks: [points] })),
  );
  const { results } = JSON.parse(Buffer.concat(chunks!).toString()) as { results: { series: typeof sent }[] };
  return results[0]!.series.map(({ values }) => values.join(' '));
}

describe('fill(0) for a series with an empty column', () => {
  it('takes the type from another series of the measurement', () => {
    expect(filled(['m', [60, 1, 2]], ['m', [60, 3, null]])).to.deep.equal([
      '60,1,2 120,0,0',
      '60,3,0 120,0,0',
    ]);
  });

  it('is left to InfluxDB if no series of the measurement has a value', () => {
    expect(() => filled(['m', [60, 1, 2]], ['n', [60, 3, null]])).to.throw(
      UncacheableResponse,
      'fill-empty-column',
    );
  });
});
