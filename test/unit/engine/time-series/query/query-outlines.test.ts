import { expect } from 'chai';

import { PROVIDERS } from '../../../../../src/engine/time-series/providers.js';
import { exceededLimit } from '../../../../../src/engine/time-series/query/query-limits.js';
import { measureQuery } from '../../../../../src/engine/time-series/query/read-query.js';
import type { CachePolicy, ProviderName } from '../../../../../src/shared/ir/cache-policy.js';

const NOW = 1_700_000_000;
const [HOUR, DAY] = [3600, 86_400];

const get = (provider: ProviderName, path: string, parameters: string | Record<string, string>) => ({
  provider: PROVIDERS.get(provider)!,
  request: {
    method: 'GET',
    path,
    search: new URLSearchParams(parameters).toString(),
    contentType: '',
    body: undefined,
    requestedAtMs: NOW * 1000,
  },
});
const LANGUAGES = {
  sql: (query: string) => get('clickhouse', '/', { query }),
  influxql: (q: string) => get('influxdb', '/query', { q }),
  render: (search: string) => get('graphite', '/render', search),
  promql: (search: string) => get('prometheus', '/api/v1/query_range', search),
  flux: (script: string) => {
    const { provider, request } = get('influxdb', '/api/v2/query', {});
    return {
      provider,
      request: { ...request, method: 'POST', contentType: 'application/vnd.flux', body: Buffer.from(script) },
    };
  },
};

describe('the range of a query that cannot be split', () => {
  for (const [language, text, expected] of [
    [
      'sql',
      `SELECT * FROM m WHERE ts >= toDateTime(${NOW - 365 * DAY}) AND ts < toDateTime(${NOW}) FORMAT Native`,
      365 * DAY,
    ],
    ['sql', `SELECT x::Int8 FROM m WHERE (a OR b) AND toDateTime(ts) BETWEEN ${NOW - DAY} AND ${NOW}`, DAY],
    ['sql', `SELECT 1 FROM m WHERE (ts >= fromUnixTimestamp64Milli(${NOW - HOUR}000))`, HOUR],
    [
      'sql',
      "SELECT 1 FROM m WHERE ts > '2023-01-01' AND ts < toDateTime64('2023-01-03 00:00:00', 3)",
      2 * DAY,
    ],
    ['sql', "SELECT 1 FROM m WHERE born > '1990-01-01' AND ts > now() - INTERVAL 2 HOUR", 2 * HOUR],
    ['sql', 'SELECT 1 FROM m WHERE d >= today() - 7', 7 * DAY],
    [
      'sql',
      'SELECT 1 FROM m WHERE ts > now() - 60 * 60 UNION ALL SELECT 1 FROM m WHERE ts > now() - toIntervalDay(3)',
      3 * DAY,
    ],
    [
      'sql',
      'SELECT 1 FROM m WHERE ts > now() - 60 AND a IN (SELECT a FROM m WHERE ts > now() - INTERVAL 1 YEAR)',
      365 * DAY,
    ],
    ['sql', 'SELECT 1 FROM (SELECT 1 FROM m WHERE ts > now() - 60)', 60],
    ['sql', 'SELECT 1 FROM m WHERE bytes > 1000000000', 'unknown'],
    ['sql', 'SELECT 1 FROM m WHERE ts > now() - 60 OR a', 'unknown'],
    ['sql', "SELECT 1 FROM m WHERE a = 'unterminated", 'unknown'],
    ['sql', 'SELECT countIf(ts > now() - 3600) FROM m WHERE ts > now() - INTERVAL 365 DAY', 365 * DAY],
    [
      'sql',
      'SELECT u FROM m WHERE ts > now() - INTERVAL 365 DAY GROUP BY u HAVING max(ts) > now() - 300',
      365 * DAY,
    ],
    [
      'sql',
      "SELECT a OR b, count() FILTER (WHERE ts > now() - 60) FROM m WHERE format = 'a' AND ts > now() - INTERVAL 365 DAY AND v > 0 AND v < 5",
      365 * DAY,
    ],
    [
      'sql',
      'SELECT 1 FROM m JOIN (SELECT a FROM n WHERE at > now() - 60) USING a WHERE ts > now() - INTERVAL 365 DAY',
      365 * DAY,
    ],
    [
      'sql',
      'SELECT 1 FROM m PREWHERE ts > now() - INTERVAL 365 DAY WHERE a OR b ORDER BY ts > now() - 60',
      365 * DAY,
    ],
    ['sql', 'WITH x AS (SELECT 1 FROM m WHERE ts > now() - 60) SELECT * FROM x', 60],
    ['sql', '(SELECT 1 FROM m WHERE ts > now() - 60) UNION ALL (SELECT 1 FROM m WHERE ts > now() - 90)', 90],
    ['sql', 'SELECT 1 FROM m WHERE NOT ts > now() - 60', 'unknown'],
    ['sql', 'SELECT 1 FROM m WHERE if(ts > now() - 60, a, b)', 'unknown'],
    ['sql', 'SELECT 1 FROM m WHERE CASE WHEN a AND ts > now() - 60 THEN b ELSE c END', 'unknown'],
    ['sql', '/* job */ INSERT INTO o SELECT * FROM m WHERE ts > now() - INTERVAL 365 DAY', 'none'],
    ['sql', '-- job\nCREATE TABLE o AS SELECT * FROM m WHERE ts > now() - INTERVAL 365 DAY', 'none'],
    ['sql', "# job\nINSERT INTO m FORMAT CSV it's data", 'none'],
    ['sql', 'WITH 1 AS a INSERT INTO o SELECT a FROM m WHERE ts > now() - INTERVAL 365 DAY', 'none'],
    ['influxql', 'SELECT mean(v) INTO o FROM m WHERE time > now() - 30d GROUP BY time(1h)', 'none'],
    ['influxql', 'SELECT v INTO o FROM m; SELECT v FROM m WHERE time > now() - 2d fill(0)', 2 * DAY],
    ['flux', 'from(bucket: "a") |> range(start: -1y) |> to(bucket: "b")', 'none'],
    ['sql', 'SELECT version()', 'none'],
    ['sql', 'SELECT name FROM system.settings', 'none'],
    ['sql', "INSERT INTO m FORMAT CSV it's data", 'none'],
    ['influxql', 'SELECT derivative(mean(*)) FROM /cpu/ WHERE time > now() - 2d GROUP BY time(1m)', 2 * DAY],
    [
      'influxql',
      `SHOW DATABASES; SELECT v FROM m WHERE "time" >= ${NOW - DAY}000ms and time <= ${NOW}s`,
      DAY,
    ],
    ['influxql', 'SELECT v FROM m WHERE time > 0', NOW],
    ['influxql', 'SELECT v FROM m', 'unknown'],
    ['influxql', 'SHOW TAG VALUES WITH KEY = host', 'none'],
    ['flux', 'from(bucket: "a") |> range(start: -1y, stop: now()) |> group()', 365 * DAY],
    ['flux', 'from(bucket: "a") |> range(start: 2023-01-01T00:00:00Z, stop: 2023-01-02T00:00:00Z)', DAY],
    ['flux', 'from(bucket: "a") |> range(start: v.timeRangeStart)', 'unknown'],
    ['flux', 'buckets() |> rename(columns: {name: "from"})', 'none'],
    ['flux', 'import "influxdata/influxdb/v1"\nv1.measurements(bucket: "a")', 'none'],
    ['flux', 'from(bucket: "a") |> range(start: -2d) |> schema.fieldsAsCols()', 2 * DAY],
    ['flux', 'b = buckets()\nfrom(bucket: "a")', 'unknown'],
    ['flux', 'from(bucket: "a") |> range(start: -1h) // was range(start: -30d)', HOUR],
    ['flux', 'from(bucket: "a//b") |> range(start: -2d) |> set(key: "\\"", value: "to (host: a)")', 2 * DAY],
    ['flux', 'x = 4 / 2 y = "a" =~ /"\\// from(bucket: "a") |> range(start: -2d)', 2 * DAY],
    ['flux', 'option now = () => 2020-01-01\nfrom(bucket: "a") |> range(start: 2019-12-31)', 'unknown'],
    ['flux', 'option now = () => 2020-01-01\nfrom(bucket: "a") |> range(start: -2d)', 2 * DAY],
    ['influxql', 'SELECT v FROM (SELECT v FROM m WHERE time > now() - 30d) WHERE time > now() - 1h', HOUR],
    [
      'influxql',
      'SELECT v FROM (SELECT v FROM m WHERE time > now() - 1h), (SELECT v FROM n WHERE time > now() - 2d)',
      2 * DAY,
    ],
    ...['m, $', '$, m', '$, $, /m/'].map(
      (sources) =>
        [
          'influxql',
          `SELECT v FROM ${sources.replaceAll('$', '(SELECT v FROM n WHERE time > now() - 1h)')} WHERE time > now() - 30d`,
          30 * DAY,
        ] as const,
    ),
    ['influxql', 'SELECT v FROM (SELECT v FROM m WHERE time > now() - 1h) WHERE time > now() - 30d', HOUR],
    ['render', 'target=a&from=-1y&format=png', 365 * DAY],
    ['render', 'target=a&from=00:00_20230101&until=20230103', 2 * DAY],
    ['render', 'target=a&from=now&until=now-3days', 3 * DAY],
    ['render', 'target=a&from=monday', 'unknown'],
    ['promql', 'query=up&start=-30d', 30 * DAY],
    ['promql', `query=up&start=${NOW - DAY}&end=${NOW}&step=0.0001`, DAY],
  ] as const) {
    it(`is ${expected} for ${text}`, () => {
      const { provider, request } = LANGUAGES[language](text);
      const size = measureQuery(provider, request);
      expect(size ? (size.isUnbounded ? 'unknown' : size.rangeMs / 1000) : 'none').to.equal(expected);
    });
  }
});

describe('a query with a time condition that cannot be read', () => {
  for (const [language, condition, isShort] of [
    ['sql', "ts > toStartOfDay(now()) AND toDate(ts) >= '2020-01-01'", false],
    ['sql', "signup >= '2020-01-01' AND (ts > toStartOfDay(now()))", false],
    ['sql', "signup >= '2020-01-01' AND now() - 60 < ts", false],
    ['sql', "ts >= '2020-01-01' AND ts < {end:DateTime}", false],
    ['sql', "ts BETWEEN '2020-01-01' AND addHours('2020-01-01', 1)", false],
    ['sql', 'ts > toStartOfDay(now()) AND ts > now() - 3600', true],
    ['influxql', "time > '2020-01-01' AND time < $end", false],
  ] as const) {
    it(`is admitted ${isShort ? 'always' : 'unless unknownRange is Reject'}: ${condition}`, () => {
      const { provider, request } = LANGUAGES[language](`SELECT v FROM m WHERE ${condition}`);
      const isAdmitted = (rejectsUnknownRange: boolean): boolean =>
        !exceededLimit({ maxQueryRangeMs: DAY * 1000, rejectsUnknownRange } as CachePolicy, undefined, () =>
          measureQuery(provider, request),
        );
      expect([isAdmitted(false), isAdmitted(true)]).to.deep.equal([true, isShort]);
    });
  }
});

describe('a query that cannot be split', () => {
  for (const [language, text, isShared] of [
    ['sql', "/* panel */ WITH 1 AS a SELECT url, a FROM m WHERE b = 'insert';", true],
    ['sql', 'SHOW TABLES', true],
    ['sql', 'INSERT INTO m SELECT * FROM n', false],
    ['sql', 'WITH 1 AS a INSERT INTO m SELECT a', false],
    ['sql', 'SELECT 1; DROP TABLE m', false],
    ['sql', 'ALTER TABLE m DELETE WHERE 1', false],
    ['sql', 'SELECT generateUUIDv4()', false],
    ['sql', "SELECT * FROM url('http://a.test/', CSV)", false],
    ['influxql', 'SELECT * FROM /cpu/; SHOW DATABASES;', true],
    ['influxql', 'SELECT v INTO n FROM m', false],
    ['influxql', "SELECT v FROM /'/; DROP DATABASE a; SELECT v FROM /'/", false],
    ['influxql', 'CREATE DATABASE a', false],
    ['flux', 'import "strings"\nfrom(bucket: "a") |> range(start: -1h) |> top(n: 1)', true],
    ['flux', 'from(bucket: "a") |> range(start: -1h) |> to(bucket: "b")', false],
    ['flux', 'import "http"\nhttp.post(url: "http://a.test/")', false],
    ['render', 'target=highestMax(a.*,1)', true],
    ['promql', 'query=up&nocache=1', false],
  ] as const) {
    it(`is ${isShared ? '' : 'never '}shared: ${JSON.stringify(text)}`, () => {
      const { provider, request } = LANGUAGES[language](text);
      expect(provider.asWhole(request) !== undefined).to.equal(isShared);
    });
  }
});
