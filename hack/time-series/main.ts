/**
 * Queries real databases as dashboards do, once directly and once through the gateway, and compares every response; Prometheus also
 * while it fails. Ends with `N passed, N failed`; ROUNDS makes it longer, DATABASES names those that are queried.
 */
import path from 'node:path';

import { startProduct } from '../h2spec/product.js';
import { CLICKHOUSE } from './clickhouse.js';
import { compareFaults, FAULTY_HOST } from './compare-faults.js';
import { hostOf, nameOf } from './database.js';
import { FaultyRelay } from './faulty-relay.js';
import { GRAPHITE } from './graphite.js';
import { INFLUXDB } from './influxdb.js';
import { PROMETHEUS } from './prometheus.js';
import { prometheus3 } from './prometheus-3.js';
import { type Result, sumOf } from './result.js';
import { compareSession } from './session.js';

const directory = path.resolve('build/time-series');
const rounds = Number(process.env['ROUNDS'] ?? 6);
const only = process.env['DATABASES'] ?? '';
const program = process.env['PROMETHEUS_3'] ?? '';
const databases = [
  PROMETHEUS,
  INFLUXDB,
  CLICKHOUSE,
  GRAPHITE,
  ...(program === '' ? [] : [prometheus3(program)]),
].filter(({ provider }) => only === '' || only.split(',').includes(provider));

function policyFor(name: string, provider: string): object {
  return {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'TricksterCachePolicy',
    metadata: { name, namespace: 'default' },
    spec: { targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name }], provider },
  };
}

const servers = await Promise.all(
  databases.map(async (database) => ({
    database,
    server: await database.start(path.join(directory, nameOf(database))),
  })),
);
const prometheus = servers.find(({ database }) => database === PROMETHEUS)?.server;
const relay = prometheus && (await FaultyRelay.start(prometheus.port));
const routes = [
  ...servers.map(({ database, server }) => ({
    name: nameOf(database),
    provider: database.provider,
    hostname: hostOf(database),
    port: server.port,
  })),
  ...(relay ? [{ name: 'faulty', provider: 'prometheus', hostname: FAULTY_HOST, port: relay.port }] : []),
];
const product = await startProduct(
  path.join(directory, 'product'),
  routes.map(({ name, hostname, port }) => ({ name, hostnames: [hostname], port, kind: 'HTTPRoute' })),
  { objects: routes.map(({ name, provider }) => policyFor(name, provider)) },
);
const gateway = product.http;
const results: Result[] = await Promise.all([
  ...servers.map(({ database, server }) => compareSession(database, { server, gateway, rounds })),
  ...(relay ? [compareFaults({ relay, gateway, server: prometheus })] : []),
]);
await Promise.all([product.stop(), relay?.stop(), ...servers.map(({ server }) => server.stop())]);
const { passed, failed } = sumOf(results);
console.log(`${String(passed)} passed, ${String(failed)} failed`);
process.exitCode = failed === 0 ? 0 : 1;
