import { goClient, nodeClient, pythonClient } from './client-libraries.js';
import type { ClientLibrary, Window } from './database.js';

export const INFLUXQL_CLIENTS: readonly ClientLibrary[] = [
  { name: 'influx (Node.js)', install: () => nodeClient('influx.cjs', 'influx@5.12.0'), queries: influxql },
  {
    name: 'influxdb (Python)',
    install: () => pythonClient('influxdb-1.py', 'influxdb==5.3.2', 'msgpack==1.2.4'),
    queries: influxql,
  },
];

export const FLUX_CLIENTS: readonly ClientLibrary[] = [
  {
    name: '@influxdata/influxdb-client (Node.js)',
    install: () => nodeClient('influxdb-2.cjs', '@influxdata/influxdb-client@1.35.0'),
    queries: flux,
  },
  {
    name: 'influxdb-client (Python)',
    install: () => pythonClient('influxdb-2.py', 'influxdb-client==1.50.0'),
    queries: flux,
  },
  { name: 'influxdb-client-go', isCompiled: true, install: () => goClient('influxdb-go'), queries: flux },
];

/** Floats that are whole numbers, integers beyond 2^53, strings and booleans, with fills and derivatives. */
function influxql({ fromMs, toMs, stepMs }: Window): readonly string[] {
  const where = `time >= ${String(fromMs)}ms and time <= ${String(toMs)}ms`;
  const buckets = `FROM cpu WHERE ${where} GROUP BY time(${String(stepMs / 1000)}s)`;
  return [
    `SELECT mean(load), max(n), count(n) ${buckets}, host`,
    `SELECT sum(load), sum(n), max(n) / 2 ${buckets}, region fill(0)`,
    `SELECT last(state), first(up), max(big) ${buckets}, host, region fill(none)`,
    `SELECT max(load) ${buckets}; SELECT min(n) ${buckets}, host fill(-1); SELECT max(nothing) ${buckets}`,
    `SELECT non_negative_derivative(max(n), 1s) * 8, difference(mean(load)) ${buckets}, host`,
    `SELECT non_negative_difference(max(n)), non_negative_difference(max(load)) ${buckets}, region fill(0)`,
    `SELECT non_negative_difference(max(n)) / 2, non_negative_difference(count(n)) * 2.0 ${buckets} fill(none)`,
    `SELECT max(load) FROM cpu WHERE host = 'none' AND ${where} GROUP BY time(1m)`,
  ];
}

function flux({ fromMs, toMs, stepMs }: Window): readonly string[] {
  const range = `range(start: ${new Date(fromMs).toISOString()}, stop: ${new Date(toMs).toISOString()})`;
  return [
    ['r._field == "n" or r._field == "load"', 'mean'],
    ['r._field == "load"', 'max'],
    ['r._field == "n"', 'count'],
    ['r._field == "state"', 'last'],
  ].map(
    ([fields = '', fn = '']) => `from(bucket: "lab") |> ${range}
      |> filter(fn: (r) => r._measurement == "shifted" and (${fields}))
      |> aggregateWindow(every: ${String(stepMs / 1000)}s, fn: ${fn}, createEmpty: false)`,
  );
}
