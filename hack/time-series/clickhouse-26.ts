/** A current ClickHouse engine, with the client libraries and the queries of Grafana's two plugins. */
import { rmSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { Dice } from '../../test/support/seeded-random.js';
import { installPython } from '../apps/support/packages.js';
import { anyStatement, cacheableStatement, COLUMN_TYPES } from './clickhouse-grammar.js';
import { goClient, nodeClient, pythonClient } from './client-libraries.js';
import type { ClientLibrary, Database } from './database.js';
import { dataEnd, isReady, post, type Server, start } from './server.js';

/** Each library gets every column type, and generated queries of its own. */
function clientQueries(seed: number): ClientLibrary['queries'] {
  const dice = new Dice(seed + Number(process.env['SEED'] ?? 1));
  const generated = Array.from({ length: 12 }, () => cacheableStatement(dice));
  return (window) => [COLUMN_TYPES, ...generated].map((statement) => statement(window));
}

export const CLICKHOUSE_26: Database = {
  provider: 'clickhouse',
  name: 'clickhouse-26',
  isCompiled: true,
  start: startEngine,
  sendRequest: () => [],
  grammar: (dice) => {
    const statement = anyStatement(dice);
    // Native is compared by the client libraries, because its blocks may be divided differently.
    const format = dice.pick('JSON', 'JSONCompact', 'JSONEachRow', 'TSVWithNamesAndTypes', 'CSVWithNames');
    return (window) => [
      { path: `/?${new URLSearchParams({ query: `${statement(window)} FORMAT ${format}` }).toString()}` },
    ];
  },
  // The engine may stop counting once it has reached the limit. The gateway counts all rows.
  settled: (body) => body.replace(/"statistics":\s*\{[^}]*\}|(?<="rows_before_limit_at_least": )\d+/g, ''),
  clients: [
    {
      name: '@clickhouse/client',
      install: () => nodeClient('clickhouse.cjs', '@clickhouse/client@1.25.0'),
      queries: clientQueries(100),
    },
    {
      name: 'clickhouse-connect',
      install: () => pythonClient('clickhouse_client.py', 'clickhouse-connect==1.14.0'),
      queries: clientQueries(200),
    },
    {
      name: 'clickhouse-go',
      install: () => goClient('clickhouse-go'),
      queries: clientQueries(300),
    },
  ],
};

async function startEngine(directory: string): Promise<Server> {
  // The engine itself needs none of the package's dependencies.
  const packages = installPython('chdb-core==26.12.0', '--no-deps', '--no-compile');
  rmSync(directory, { recursive: true, force: true });
  const port = await freePort();
  const stop = start('python3', [path.join(import.meta.dirname, 'chdb-server.py'), String(port), directory], {
    env: { ...process.env, PYTHONPATH: packages, TZ: 'Asia/Kolkata' },
  });
  await isReady(`http://127.0.0.1:${String(port)}/`);
  const end = dataEnd();
  for (const statement of tables(end)) await post(port, '/', statement);
  return { port, end, stop };
}

/**
 * Six hours of hosts that pause, begin late and end, with times that have no rows at all. Sums have no rounding, in
 * whatever order they are made. Some times are one nanosecond before a bucket.
 */
function tables(end: number): readonly string[] {
  return [
    `CREATE TABLE lab ENGINE = MergeTree ORDER BY ts AS
     WITH intDiv(number, 3) AS i, number % 3 AS h
     SELECT toDateTime(${String(end)} - 21600 + i * 15) AS ts, toDate(ts) AS d, toUInt32(ts) AS epoch,
       fromUnixTimestamp64Nano(toInt64(epoch) * 1000000000 + [0, 500000000, -1][h + 1]) AS nanos,
       toTimeZone(ts, 'Europe/Berlin') AS berlin, toLowCardinality(['a"b,\\tc', '{"ä": [1, 2]}', 'late'][h + 1]) AS host,
       toLowCardinality(if(h = 0, NULL, 'eu')) AS region, (i % 9) / 4 AS v, toInt64(i * 1000000000) AS n,
       if(i % 40 < 20, NULL, toFloat32(i % 5)) AS maybe, toDecimal64(i / 4, 2) AS price, toDecimal128(-i, 9) AS wide,
       reinterpretAsUUID(toUInt128(i)) AS id, toIPv4(toUInt32(i)) AS ip, toFixedString('ab', 3) AS code, toBool(i % 2) AS up,
       CAST(h, 'Enum8(\\'a, (b\\' = 0, \\'c\\' = 1, \\'d\\' = 2)') AS level,
       CAST(arraySlice([host, 'x'], 1, i % 3), 'Array(LowCardinality(String))') AS tags, map('k', toString(h)) AS labels
     FROM numbers(4320)
     WHERE i % 200 < 150 AND [i % 60 < 40, i < 960, i > 840][h + 1]`,
    `CREATE TABLE rollup ENGINE = MergeTree ORDER BY (ts, host) AS
     SELECT ts, d, epoch, nanos, berlin, host, region, avgState(v) AS mean, uniqExactState(n) AS users
     FROM lab GROUP BY ALL`,
  ];
}
