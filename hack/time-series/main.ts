/**
 * Queries real databases as dashboards do, once directly and once through the gateway, and compares every response; Prometheus also
 * while it fails. Ends with `N passed, N failed`. ROUNDS makes it longer, PANELS and SEED control the generated queries, and DATABASES
 * names the servers.
 */
import path from 'node:path';

import { CLICKHOUSE } from './clickhouse.js';
import { CLICKHOUSE_26 } from './clickhouse-26.js';
import { compareClients } from './client-libraries.js';
import { compareFaults } from './compare-faults.js';
import { nameOf } from './database.js';
import { FaultyRelay } from './faulty-relay.js';
import { printShares, startGateway } from './gateway.js';
import { GRAPHITE } from './graphite.js';
import { INFLUXDB, INFLUXDB_1_8 } from './influxdb.js';
import { compareLateData } from './late-data.js';
import { PROMETHEUS } from './prometheus.js';
import { PROMETHEUS_3 } from './prometheus-3.js';
import { type Result, sumOf } from './result.js';
import { compareSession } from './session.js';
import { VICTORIA_METRICS } from './victoria-metrics.js';

const directory = path.resolve('build/time-series');
const rounds = Number(process.env['ROUNDS'] ?? 6);
const only = process.env['DATABASES'] ?? '';
const panels = Number(process.env['PANELS'] ?? 10 * rounds);
const seed = Number(process.env['SEED'] ?? 1);
const databases = [
  PROMETHEUS,
  PROMETHEUS_3,
  VICTORIA_METRICS,
  INFLUXDB,
  INFLUXDB_1_8,
  CLICKHOUSE,
  CLICKHOUSE_26,
  GRAPHITE,
]
  .filter(({ isCompiled }) => !isCompiled || process.env['QUICK'] !== '1')
  .filter((database) => only === '' || only.split(',').includes(nameOf(database)));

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
    port: server.port,
  })),
  ...(relay ? [{ name: 'faulty', provider: 'prometheus', port: relay.port }] : []),
];
const product = await startGateway(path.join(directory, 'product'), routes);
const gateway = product.http;
const results: Result[] = await Promise.all([
  ...servers.map(({ database, server }) =>
    compareSession(database, { server, gateway, rounds, panels, seed }),
  ),
  ...(relay ? [compareFaults({ relay, gateway, server: prometheus })] : []),
]);
await printShares(product);
for (const { database, server } of servers)
  results.push(await compareClients(path.join(directory, 'clients'), database, server));
results.push(await compareLateData(path.join(directory, 'late'), servers));
await Promise.all([product.stop(), relay?.stop(), ...servers.map(({ server }) => server.stop())]);
const { passed, failed } = sumOf(results);
console.log(`${String(passed)} passed, ${String(failed)} failed`);
process.exitCode = failed === 0 ? 0 : 1;
