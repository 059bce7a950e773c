import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { nodeClient } from './client-libraries.js';
import { unpackPackages } from './packages.js';
import { dataEnd, isReady, post, start, type Server } from './server.js';
import type { Database, Window } from './database.js';

const HOURS = 6;

export const INFLUXDB: Database = {
  provider: 'influxdb',
  start: startInfluxdb,
  sendRequest,
  write: (port, name, seconds) =>
    post(
      port,
      '/write?db=lab&precision=s',
      seconds.map((time) => `${name} v=${String(time % 97)} ${String(time)}`).join('\n'),
    ),
  clients: [
    {
      name: 'influx (Node.js)',
      install: () => nodeClient('influx.cjs', 'influx@5.12.0'),
      queries: clientQueries,
    },
  ],
};

function clientQueries({ fromMs, toMs, stepMs }: Window): readonly string[] {
  const where = `time >= ${String(fromMs)}ms and time <= ${String(toMs)}ms`;
  const buckets = `FROM cpu WHERE ${where} GROUP BY time(${String(stepMs / 1000)}s)`;
  return [
    `SELECT mean(load), max(n), count(n) ${buckets}, host`,
    `SELECT sum(load), sum(n) ${buckets}, region fill(0)`,
    `SELECT last(state), first(up) ${buckets}, host, region fill(none)`,
  ];
}

async function startInfluxdb(directory: string): Promise<Server> {
  const programs = unpackPackages(path.resolve('build/time-series/packages/influxdb'), ['influxdb']);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const [port, rpc] = [await freePort(), await freePort()];
  const config = path.join(directory, 'influxdb.conf');
  writeFileSync(config, configuration(directory, port, rpc));
  const stop = start(programs.find('usr/bin/influxd'), ['-config', config], { stdio: 'ignore' });
  const url = `http://127.0.0.1:${String(port)}`;
  await isReady(`${url}/ping`);
  await fetch(`${url}/query`, { method: 'POST', body: new URLSearchParams({ q: 'CREATE DATABASE lab' }) });
  const end = dataEnd();
  const { status } = await fetch(`${url}/write?db=lab&precision=s`, { method: 'POST', body: lines(end) });
  if (status !== 204) throw new Error(`InfluxDB did not take the data: ${String(status)}`);
  return { port, end, stop };
}

function configuration(directory: string, port: number, rpc: number): string {
  return `reporting-disabled = true
bind-address = "127.0.0.1:${String(rpc)}"
[meta]
  dir = "${directory}/meta"
[data]
  dir = "${directory}/data"
  wal-dir = "${directory}/wal"
[monitor]
  store-enabled = false
[http]
  bind-address = "127.0.0.1:${String(port)}"
`;
}

/** Hosts with gaps, that begin late and that end; fields that not every point has. */
function lines(end: number): string {
  const all: string[] = [];
  for (let index = 0; index < HOURS * 240; index++) {
    const time = String(end - HOURS * 3600 + index * 15);
    if (index % 60 < 40)
      all.push(`cpu,host=a,region=eu load=${String((index % 7) + 0.5)},n=${String(index)}i ${time}`);
    if (index < HOURS * 160)
      all.push(`cpu,host=b,region=us load=${String(index % 5)},up=${String(index % 3 > 0)} ${time}`);
    if (index > HOURS * 140)
      all.push(`cpu,host=B\\ ä,region=us n=${String(index % 9)}i,state="s${String(index % 3)}" ${time}`);
    if (index % 3 === 0) all.push(`mem,host=a load=${String(index)} ${time}`);
  }
  return all.join('\n');
}

const PANELS: readonly ((where: string, step: string) => string)[] = [
  (where, step) =>
    `SELECT mean("load") FROM "cpu" WHERE ${where} GROUP BY time(${step}), "host"::tag fill(null)`,
  (where, step) => `SELECT mean(load), max(n), count(n) FROM cpu WHERE ${where} GROUP BY time(${step}), host`,
  (where, step) =>
    `SELECT sum(load), count(n) FROM cpu, mem WHERE host =~ /^(a|b)$/ AND (${where}) GROUP BY host, time(${step}) fill(0)`,
  (where, step) =>
    `SELECT percentile(load, 90) * 2 AS p FROM cpu WHERE ${where} GROUP BY time(${step}, 7s), region fill(none)`,
  (where, step) =>
    `SELECT last(state) FROM cpu WHERE ${where} GROUP BY time(${step}), host fill(none) tz('Asia/Kathmandu')`,
  (where, step) =>
    `SELECT max(load) FROM cpu WHERE ${where} GROUP BY time(${step}); SELECT min(load) FROM mem WHERE ${where} GROUP BY time(${step})`,
  // For the server alone.
  (where, step) =>
    `SELECT non_negative_derivative(mean(load), 1s) FROM cpu WHERE ${where} GROUP BY time(${step})`,
  (where, step) => `SELECT mean(load) FROM cpu WHERE ${where} GROUP BY time(${step}) fill(previous) LIMIT 7`,
  (where, step) => `SELECT mean(load) FROM cpu WHERE ${where} GROUP BY time(${step}) ORDER BY time DESC`,
  (where) => `SELECT nothing( FROM cpu WHERE ${where}`,
];

function sendRequest({ fromMs, toMs, stepMs }: Window): ReturnType<Database['sendRequest']> {
  const where = `time >= ${String(fromMs)}ms and time <= ${String(toMs)}ms`;
  return PANELS.map((queryOf, index) => {
    const q = queryOf(where, `${String(stepMs / 1000)}s`);
    const parameters = new URLSearchParams({ db: 'lab', q, epoch: 'ms' });
    if (index === 1) parameters.delete('epoch');
    return index % 2 === 0
      ? { path: `/query?${parameters.toString()}` }
      : { path: '/query', body: parameters };
  });
}
