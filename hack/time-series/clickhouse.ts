import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { nodeClient } from './client-libraries.js';
import { unpackPackages } from './packages.js';
import { dataEnd, isReady, post, start, type Server } from './server.js';
import type { Database, Window } from './database.js';

const HOURS = 6;

export const CLICKHOUSE: Database = {
  provider: 'clickhouse',
  start: startClickhouse,
  sendRequest,
  // How long it took, and how much was read for it.
  settled: (body) => body.replace(/"statistics":\s*\{[^}]*\}/, ''),
  write: async (port, name, seconds) => {
    await post(port, '/', `CREATE TABLE IF NOT EXISTS ${name} (ts DateTime, v Int64) ENGINE = Memory`);
    await post(
      port,
      '/',
      `INSERT INTO ${name} VALUES ${seconds.map((time) => `(${String(time)}, ${String(time % 97)})`).join()}`,
    );
  },
  clients: [
    {
      name: '@clickhouse/client with ClickHouse 18',
      install: () => nodeClient('clickhouse.cjs', '@clickhouse/client@1.25.0'),
      queries: ({ fromMs, toMs, stepMs }) => {
        const where = `ts BETWEEN ${String(fromMs / 1000)} AND ${String(toMs / 1000)}`;
        return PANELS.slice(0, 3).map(({ queryOf }) => queryOf(where, stepMs / 1000));
      },
    },
  ],
};

async function startClickhouse(directory: string): Promise<Server> {
  const programs = unpackPackages(path.resolve('build/time-series/packages/clickhouse'), [
    'clickhouse-server',
  ]);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const [port, native] = [await freePort(), await freePort()];
  writeFileSync(path.join(directory, 'users.xml'), USERS);
  writeFileSync(path.join(directory, 'config.xml'), configuration(directory, port, native));
  const stop = start(
    programs.find('usr/sbin/clickhouse-server'),
    [`--config-file=${path.join(directory, 'config.xml')}`],
    { env: programs.environment, stdio: 'ignore' },
  );
  const url = `http://127.0.0.1:${String(port)}/`;
  await isReady(`${url}ping`);
  const end = dataEnd();
  const table =
    'CREATE TABLE lab (d Date, ts DateTime, host String, v Float64, n Int64) ENGINE = MergeTree(d, (host, ts), 8192)';
  for (const query of [table, `INSERT INTO lab FORMAT TSV\n${rows(end)}`]) {
    const response = await fetch(url, { method: 'POST', body: query });
    if (!response.ok) throw new Error(`ClickHouse did not take the data: ${await response.text()}`);
  }
  return { port, end, stop };
}

const USERS = `<yandex>
  <profiles><default/></profiles>
  <users><default>
    <password/><networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota>
  </default></users>
  <quotas><default/></quotas>
</yandex>
`;

function configuration(directory: string, port: number, native: number): string {
  return `<yandex>
  <logger><level>none</level><console>1</console></logger>
  <listen_host>127.0.0.1</listen_host>
  <http_port>${String(port)}</http_port>
  <tcp_port>${String(native)}</tcp_port>
  <mark_cache_size>100000000</mark_cache_size>
  <path>${directory}/data/</path>
  <tmp_path>${directory}/tmp/</tmp_path>
  <users_config>${directory}/users.xml</users_config>
  <default_profile>default</default_profile>
  <default_database>default</default_database>
  <timezone>Asia/Kolkata</timezone>
</yandex>
`;
}

/** Hosts with gaps, that begin late and that end; sums have no rounding, whatever order they are made in. */
function rows(end: number): string {
  const all: string[] = [];
  for (let index = 0; index < HOURS * 240; index++) {
    const time = end - HOURS * 3600 + index * 15;
    const day = new Date(time * 1000 + 19_800_000).toISOString().slice(0, 10);
    const cells = (host: string): string => [day, time, host, (index % 9) / 4, index * 10 ** 9].join('\t');
    if (index % 60 < 40) all.push(cells('a"b,\\tc'));
    if (index < HOURS * 160) all.push(cells('{"host": [1, 2], "ä": 3}'));
    if (index > HOURS * 140) all.push(cells('late'));
  }
  return `${all.join('\n')}\n`;
}

interface Panel {
  readonly format: string;
  readonly queryOf: (where: string, seconds: number) => string;
}

const PANELS: readonly Panel[] = [
  {
    format: 'JSON',
    queryOf: (where, seconds) =>
      `SELECT (intDiv(toUInt32(ts), ${String(seconds)}) * ${String(seconds)}) * 1000 AS t, host, avg(v) AS v, count() FROM lab WHERE ${where} GROUP BY t, host ORDER BY t, host`,
  },
  {
    format: 'JSONCompact',
    queryOf: (where) =>
      `SELECT toStartOfFiveMinute(ts) AS "time", sum(n) AS n, max(v) - min(v) FROM default.lab WHERE (${where}) AND host != 'late' GROUP BY "time" ORDER BY time ASC LIMIT 20`,
  },
  {
    format: 'TabSeparatedWithNamesAndTypes',
    queryOf: (where) =>
      `SELECT host, toStartOfMinute(ts) AS t, uniq(n) FROM lab WHERE host IN ('late', 'a') AND ${where} GROUP BY host, t HAVING count() > 1 ORDER BY t, host DESC`,
  },
  {
    format: 'CSVWithNames',
    queryOf: (where, seconds) =>
      `SELECT toDateTime(intDiv(toUInt32(ts), ${String(seconds)}) * ${String(seconds)}) AS t, host, sum(v) FROM lab WHERE ${where} GROUP BY t, host ORDER BY t, host`,
  },
  {
    format: 'TSV',
    queryOf: (where) =>
      `SELECT toStartOfHour(ts) AS t, count() FROM lab WHERE ${where} GROUP BY t ORDER BY t`,
  },
  // For the server alone.
  {
    format: 'JSON',
    queryOf: (where) =>
      `SELECT toStartOfMinute(ts) AS t, count() FROM lab WHERE ${where} GROUP BY t WITH TOTALS ORDER BY t`,
  },
  {
    format: 'CSV',
    queryOf: (where) =>
      `SELECT toStartOfMinute(ts) AS t, runningDifference(max(n)) FROM lab WHERE ${where} GROUP BY t ORDER BY t`,
  },
  {
    format: 'TSV',
    queryOf: (where) =>
      `SELECT toStartOfMinute(ts) AS t, nothing FROM lab WHERE ${where} GROUP BY t ORDER BY t`,
  },
];

function sendRequest({ fromMs, toMs, stepMs }: Window): ReturnType<Database['sendRequest']> {
  const [from, to] = [String(Math.floor(fromMs / 1000)), String(Math.ceil(toMs / 1000))];
  return PANELS.map(({ format, queryOf }, index) => {
    const where =
      index === 0
        ? `d >= toDate(${from}) AND d <= toDate(${to}) AND ts >= toDateTime(${from}) AND ts < toDateTime(${to})`
        : `ts BETWEEN toDateTime(${from}) AND ${to}`;
    const query = `${queryOf(where, stepMs / 1000)} FORMAT ${format}`;
    return index % 2 === 0
      ? { path: `/?${new URLSearchParams({ query }).toString()}` }
      : { path: '/?database=default', body: query };
  });
}
