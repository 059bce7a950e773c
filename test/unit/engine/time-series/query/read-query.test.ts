import { expect } from 'chai';

import { CLICKHOUSE } from '../../../../../src/engine/time-series/clickhouse/clickhouse-provider.js';
import { PROVIDERS } from '../../../../../src/engine/time-series/providers.js';
import type { QueryRequest } from '../../../../../src/engine/time-series/query/database-request.js';
import { exceededLimit } from '../../../../../src/engine/time-series/query/query-limits.js';
import {
  measureQuery,
  readQuery,
  wholeQuery,
} from '../../../../../src/engine/time-series/query/read-query.js';
import type { CachePolicy } from '../../../../../src/shared/ir/cache-policy.js';

const MIDNIGHT = 1_700_006_400;
const FORM = 'application/x-www-form-urlencoded';
const get = (path: string, search: string): QueryRequest => ({
  method: 'GET',
  path,
  search,
  contentType: '',
  body: undefined,
  requestedAtMs: (MIDNIGHT + 200_000) * 1000,
});
const post = (path: string, body: Buffer | string): QueryRequest => ({
  ...get(path, ''),
  method: 'POST',
  contentType: FORM,
  body: Buffer.from(body),
});
const sql = (from: number, to: number, host = 'HOST'): string =>
  `SELECT toStartOfDay(ts) t, count() FROM m WHERE ts >= ${from} AND ts < ${to} AND h LIKE '${host}' GROUP BY t ORDER BY t`;
const influxql = (from: number, to: number): string =>
  `SELECT count(v) FROM m WHERE time >= ${from}s AND time < ${to}s AND h = 'HOST' GROUP BY time(1d)`;
const form = (parameters: Record<string, string>): string => new URLSearchParams(parameters).toString();

describe('a query with bytes that are not UTF-8', () => {
  const PASSED = { type: 'backend', reason: 'query-encoding' };
  const end = MIDNIGHT + 86_400;
  for (const [name, path, text] of [
    ['clickhouse', '/', form({ query: sql(MIDNIGHT, end) })],
    ['influxdb', '/query', form({ db: 'd', q: influxql(MIDNIGHT, end) })],
    [
      'prometheus',
      '/api/v1/query_range',
      `query=up%7Bh%3D%22HOST%22%7D&start=${MIDNIGHT}&end=${end}&step=60`,
    ],
    ['prometheus', '/api/v1/query', 'query=up%7Bh%3D%22HOST%22%7D'],
    ['graphite', '/render', `target=alias(a.b,%22HOST%22)&from=${MIDNIGHT}&until=${end}&format=json`],
  ] as const) {
    it(`is neither rewritten nor shared at ${path} of ${name}`, () => {
      const provider = PROVIDERS.get(name)!;
      const requests = (host: string): QueryRequest[] => [
        get(path, text.replace('HOST', host)),
        ...(provider === CLICKHOUSE ? [] : [post(path, Buffer.from(text.replace('HOST', host), 'latin1'))]),
      ];
      for (const request of requests('caf%C3%A9'))
        expect(readQuery(provider, request).type).not.to.equal('backend');
      for (const request of ['caf%E9', 'caf\xe9', 'caf%'].flatMap(requests)) {
        expect(readQuery(provider, request)).to.deep.equal(PASSED);
        expect(wholeQuery(provider, request)).to.equal(undefined);
      }
    });
  }

  it('is recognized in a ClickHouse body, where a percent sign is no escape', () => {
    const read = (host: string, encoding: BufferEncoding) =>
      readQuery(CLICKHOUSE, post('/', Buffer.from(sql(MIDNIGHT, end, host), encoding)));
    expect(read('café', 'latin1')).to.deep.equal(PASSED);
    expect(read('%bad café%', 'utf8').type).to.equal('range');
  });
});

describe('a ClickHouse write', () => {
  const INSERT = 'INSERT INTO o SELECT ts FROM m WHERE ts > now() - INTERVAL 30 DAY';
  for (const start of [
    '// job\n',
    '/* a /* b */ c */',
    '/* /* a */ SELECT 1 */',
    '\u200b',
    'WITH ‘--’ AS a ',
  ]) {
    it(`has no limit and is not shared after ${JSON.stringify(start)}`, () => {
      expect(measureQuery(CLICKHOUSE, post('/', start + INSERT))).to.equal(undefined);
      expect(wholeQuery(CLICKHOUSE, post('/', start + INSERT))).to.equal(undefined);
    });
  }

  it('is not shared if only a server without nested comments executes it', () => {
    expect(wholeQuery(CLICKHOUSE, post('/', '/* /* */ TRUNCATE TABLE o -- */ SELECT 1'))).to.equal(undefined);
  });
});

describe('maxQueryRange', () => {
  for (const [name, requestFor] of [
    ['clickhouse', (from: number, to: number) => post('/', sql(from, to))],
    ['influxdb', (from: number, to: number) => get('/query', form({ db: 'd', q: influxql(from, to) }))],
  ] as const) {
    it(`applies to the window of a split ${name} query, not to the starts of its buckets`, () => {
      const provider = PROVIDERS.get(name)!;
      const problem = (hours: number): string | undefined => {
        const request = requestFor(MIDNIGHT - 1800, MIDNIGHT - 1800 + hours * 3600);
        const reading = readQuery(provider, request);
        expect(reading.type).to.equal('range');
        const policy = { maxQueryRangeMs: 12 * 3_600_000 } as CachePolicy;
        return exceededLimit(policy, reading, () => measureQuery(provider, request));
      };
      expect([problem(1), problem(12)]).to.deep.equal([undefined, undefined]);
      expect(problem(13)).to.include('covers 46800s');
    });
  }
});
