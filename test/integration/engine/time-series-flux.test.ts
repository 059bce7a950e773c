import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';

/** Requests, and what InfluxDB 2 with Flux 0.200 has returned: a series with a gap, one that ends, one that begins. */
const RECORDED = new Map(
  Object.entries(
    JSON.parse(readFileSync('test/support/engine/flux-answers.json', 'utf8')) as Record<string, string>,
  ),
);

/** Minutes and seconds: first seen, moved on, and zoomed into the gap. */
const SESSION = [
  ['00:10.5', '06:20', 'kmiss'],
  ['01:30', '09:45.25', 'phit'],
  ['01:00', '06:00', 'hit'],
  ['04:00', '06:00', 'hit'],
  ['02:10', '08:10', 'phit'],
] as const;

const PANELS = [
  ['fn: max, createEmpty: false', ['group', 'datatype', 'default']],
  ['fn: mean', ['datatype']],
  ['fn: count', undefined],
  ['fn: median, createEmpty: false', []],
] as const;

describe('stored series of Flux', function () {
  this.timeout(60_000);
  const pool = new CachingPool({
    workers: 2,
    policy: { provider: 'influxdb' },
    origin: (request, response) => {
      void text(request).then((body) => {
        const isKnown = request.headers['content-type'] === 'application/json' && RECORDED.has(body);
        response.writeHead(isKnown ? 200 : 400).end(RECORDED.get(body));
      });
    },
  });

  before(() => pool.start());
  after(() => pool.close());

  for (const [aggregate, annotations] of PANELS)
    it(`are the database's own responses for ${aggregate}`, async () => {
      let cacheStatus;
      for (const [start, stop, status] of SESSION) {
        const range = `range(start: 2023-11-14T22:${start}Z, stop: 2023-11-14T22:${stop}Z)`;
        const query = `from(bucket: "lab") |> ${range} |> filter(fn: (r) => r["_measurement"] == "cpu") |> aggregateWindow(every: 1m, ${aggregate}) |> yield(name: "a")`;
        const body = annotations ? JSON.stringify({ query, dialect: { annotations } }) : query;
        const headers = { 'content-type': annotations ? 'application/json' : 'application/vnd.flux' };
        const reply = await pool.sendRequest('/api/v2/query?org=o', { method: 'POST', headers, body });
        expect(reply.headers['x-trickster-result'], range).to.include(`status=${status}`);
        expect(Buffer.from(reply.body, 'latin1').toString(), range).to.equal(RECORDED.get(body));
        cacheStatus = reply.headers['cache-status'];
      }
      expect(cacheStatus).to.include('detail=partial-buckets');
    });
});
