import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

import { freePort } from '../../test/support/free-port.js';
import { goProgram } from './go-programs.js';
import { FLUX_CLIENTS, INFLUXQL_CLIENTS } from './influxdb-clients.js';
import { unpackPackages } from './packages.js';
import { dataEnd, isReady, post, start, type Server } from './server.js';
import type { Database, Window } from './database.js';

const HOURS = 6;

export const INFLUXDB: Database = {
  provider: 'influxdb',
  start: (directory) => {
    const programs = unpackPackages(path.resolve('build/time-series/packages/influxdb'), ['influxdb']);
    return startInfluxdb(directory, programs.find('usr/bin/influxd'));
  },
  sendRequest,
  write: (port, name, seconds) =>
    post(
      port,
      '/write?db=lab&precision=s',
      seconds.map((time) => `${name} v=${String(time % 97)} ${String(time)}`).join('\n'),
    ),
  clients: INFLUXQL_CLIENTS,
};

/** The last release whose Flux builds without Rust. */
export const INFLUXDB_1_8: Database = {
  ...INFLUXDB,
  name: 'influxdb-1-8',
  isCompiled: true,
  start: async (directory) => {
    const name = 'github.com/influxdata/influxdb/cmd/influxd';
    return startInfluxdb(directory, await goProgram({ name, version: 'v1.8.10', variable: 'INFLUXDB_1_8' }));
  },
  clients: [...INFLUXQL_CLIENTS, ...FLUX_CLIENTS],
};

async function startInfluxdb(directory: string, program: string): Promise<Server> {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const [port, rpc] = [await freePort(), await freePort()];
  const config = path.join(directory, 'influxdb.conf');
  writeFileSync(config, configuration(directory, port, rpc));
  const stop = start(program, ['-config', config], { stdio: 'ignore' });
  const url = `http://127.0.0.1:${String(port)}`;
  await isReady(`${url}/ping`);
  // Windows cross shards, and not every shard has every field.
  const q = 'CREATE DATABASE lab WITH SHARD DURATION 1h';
  await fetch(`${url}/query`, { method: 'POST', body: new URLSearchParams({ q }) });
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
  flux-enabled = true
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
      all.push(
        `cpu,host=B\\ ä,region=us n=${String(index % 9)}i,state="s, ä\\"${String(index % 3)}" ${time}`,
      );
    if (index % 20 === 0)
      all.push(
        `cpu,host=c,region=eu load=${String(Math.sin(index) * 1e-5)},big=${String(2n ** 62n + BigInt(index))}i ${time}`,
      );
    if (index % 3 === 0) all.push(`mem,host=a load=${String(index)} ${time}`);
  }
  // Flux of InfluxDB 1.8 adds a row for a sample that lies exactly at the end of a range.
  const shifted = all
    .filter((line) => line.startsWith('cpu'))
    .map((line) => line.replace('cpu', 'shifted').replace(/\d{10}$/, (time) => String(Number(time) + 3)));
  return [...all, ...shifted].join('\n');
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
  (where, step) =>
    `SELECT non_negative_derivative(mean(load), 1s) FROM cpu WHERE ${where} GROUP BY time(${step}), host`,
  // For the server alone.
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
