import { readFileSync } from 'node:fs';

import type { RangeQuery, Reading } from '../../../src/engine/time-series/provider.js';
import type { QueryRequest } from '../../../src/engine/time-series/query/database-request.js';
import { PROVIDERS } from '../../../src/engine/time-series/providers.js';
import { readQuery } from '../../../src/engine/time-series/query/read-query.js';
import type { ProviderName } from '../../../src/shared/ir/cache-policy.js';

/** The response of Prometheus 3.13.7 for two native histograms and a series that changes its type: six steps of 15 s. */
const NATIVE_HISTOGRAMS = {
  start: 1_798_280_835,
  body: readFileSync(new URL('prometheus-histograms.txt', import.meta.url), 'utf8'),
};

/** A query that the cache splits, and a response to the request that the cache sends for it. */
export interface SampleQuery {
  readonly provider: ProviderName;
  readonly text: string;
  readonly request: (text: string) => Pick<QueryRequest, 'path'> & Partial<QueryRequest>;
  readonly response: string;
}

const search = (parameters: Record<string, string>): string => new URLSearchParams(parameters).toString();

const promql = (start: number, response: string): SampleQuery => ({
  provider: 'prometheus',
  text: 'sum by (pod) (rate(up{job="a"}[5m] offset -1m)) # note',
  request: (query) => ({
    path: '/api/v1/query_range',
    search: search({ query, start: String(start), end: String(start + 75), step: '15' }),
  }),
  response,
});

const sql = (format: string, response: string): SampleQuery => ({
  provider: 'clickhouse',
  text: `SELECT toStartOfMinute(ts) AS t, sum(v) FROM m WHERE (a = 'b') AND ts >= toDateTime(60) AND ts < toDateTime(180) GROUP BY t ORDER BY t asc FORMAT ${format}`,
  request: (query) => ({ path: '/', search: search({ query }) }),
  response,
});

const SQL_META =
  '\t\t{\n\t\t\t"name": "t"\n\t\t},\n\t\t{\n\t\t\t"name": "trickster_bucket",\n\t\t\t"type": "UInt32"\n\t\t}';
const sqlJson = (rows: readonly string[]): string =>
  `{\n\t"meta":\n\t[\n${SQL_META}\n\t],\n\n\t"data":\n\t[\n${rows.join(',\n')}\n\t],\n\n\t"rows": ${rows.length}\n}\n`;
const fluxRow = (minute: number): string =>
  `,,0,1970-01-01T00:01:00Z,1970-01-01T00:03:00Z,1970-01-01T00:0${minute}:00Z,1.5,load,cpu,"a,""b"`;

export const SAMPLE_QUERIES: Readonly<Record<string, SampleQuery>> = {
  PromQL: promql(
    60,
    '{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"a":"b\\"]"},"values":[[60,"1"],[75,"NaN"],[135,"2"]]},{"metric":{"a":"c"},"values":[[90,"1"]]}]},"infos":["PromQL info: a"]}',
  ),
  'PromQL with histograms': promql(NATIVE_HISTOGRAMS.start, NATIVE_HISTOGRAMS.body),
  InfluxQL: {
    provider: 'influxdb',
    text: "SELECT mean(v), count(v) FROM m WHERE (a = 'b') AND c =~ /d/ AND time >= 60s AND time < 180s GROUP BY time(1m), host fill(null)",
    request: (q) => ({ path: '/query', search: search({ q, epoch: 's' }) }),
    response:
      '{"results":[{"statement_id":0,"series":[{"name":"m","tags":{"host":"a"},"columns":["time","mean","count"],"values":[[60,1.5,2],[120,null,1]]}]}]}\n',
  },
  Flux: {
    provider: 'influxdb',
    text: 'from(bucket: "a") |> range(start: 60, stop: 180) |> filter(fn: (r) => r.a =~ /b/) |> aggregateWindow(every: 1m, fn: mean)',
    request: (text) => ({
      method: 'POST',
      path: '/api/v2/query',
      contentType: 'application/vnd.flux',
      body: Buffer.from(text),
    }),
    response: [
      '#datatype,string,long,dateTime:RFC3339,dateTime:RFC3339,dateTime:RFC3339,double,string,string,string',
      '#group,false,false,true,true,false,false,true,true,true',
      '#default,_result,,,,,,,,',
      ',result,table,_start,_stop,_time,_value,_field,_measurement,host',
      ...[fluxRow(2), fluxRow(3), '', ''],
    ].join('\r\n'),
  },
  'SQL with CSV': sql('CSVWithNames', '"t","trickster_bucket"\n"a",60\n"b",120\n'),
  'SQL with tabs': sql('TSV', 'a\t60\nb\t120\n'),
  'SQL with JSON': sql(
    'JSON',
    sqlJson([60, 120].map((time) => `\t\t{\n\t\t\t"t": "a",\n\t\t\t"trickster_bucket": ${time}\n\t\t}`)),
  ),
  'SQL with compact JSON': sql('JSONCompact', sqlJson(['\t\t["a", 60]', '\t\t["b", 120]'])),
  Graphite: {
    provider: 'graphite',
    text: "alias(sumSeries(a.{b,c}.*), 'x')",
    request: (target) => ({
      path: '/render',
      search: search({ target, from: '1700000040', until: '1700000160', format: 'json' }),
    }),
    response:
      '[{"target": "x", "tags": {"name": "x"}, "datapoints": [[1.5, 1700000100], [null, 1700000160]]}]',
  },
};

/** Reads a sample as the gateway does. Graphite's points are 60 s apart, unless `preliminary` says otherwise. */
export function readSample(
  { provider, request }: SampleQuery,
  text: string,
  preliminary = 'a,1699999260,1699999320,60|1',
): Reading {
  const defaults = {
    method: 'GET',
    search: '',
    contentType: '',
    body: undefined,
    requestedAtMs: 1_700_001_000_000,
  };
  const reading = readQuery(PROVIDERS.get(provider)!, { ...defaults, ...request(text) });
  return reading.type === 'ahead' ? reading.then([Buffer.from(preliminary)]) : reading;
}

export function rangeQueryOf(sample: SampleQuery): RangeQuery {
  const reading = readSample(sample, sample.text);
  if (reading.type !== 'range') throw new Error(`the sample is not split: ${JSON.stringify(reading)}`);
  return reading.seriesQuery;
}
