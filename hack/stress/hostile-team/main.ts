/**
 * `make stress-isolation`: one team attacks a shared gateway in every way at once, and another team must not fail.
 *
 * The gateway is told that its container has 1 GiB, so it sizes itself as it would there, and its peak resident memory is
 * compared with that. No cgroup is created, which would need root. ATTACK_SECONDS sets the duration of the attack.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Worker } from 'node:worker_threads';

import { freePorts } from '../../../test/support/free-ports.js';
import { type GatewayProcess, launchGateway } from '../../../test/support/launch-gateway.js';
import { mostResidentBytes } from '../../bench/process-meter.js';
import { reportLine } from '../report-line.js';
import { Attacks } from './attacks.js';
import { startHostileBackends } from './backends.js';
import { configuration, manifests, type Ports } from './manifests.js';
import { send } from './send.js';
import type { VictimReport } from './victim.js';

const MIB = 1024 * 1024;
const CAP_MIB = 1024;
const DESCRIPTORS = 4096;
const SECONDS = Number(process.env['ATTACK_SECONDS'] ?? 40);

const directory = mkdtempSync(path.join(tmpdir(), 'hostile-team-'));
let redisServer: ChildProcess | undefined;
let gatewayProcess: GatewayProcess | undefined;

async function startGateway(ports: Ports): Promise<number> {
  mkdirSync(path.join(directory, 'objects'));
  writeFileSync(path.join(directory, 'objects/all.yaml'), manifests(ports));
  writeFileSync(path.join(directory, 'config.yaml'), configuration(ports));
  writeFileSync(path.join(directory, 'cap.cjs'), `process.constrainedMemory = () => ${CAP_MIB * MIB};`);
  const limited = ['sh', '-c', `ulimit -n ${DESCRIPTORS} && exec "$@"`, 'sh'] as const;
  gatewayProcess = await launchGateway(
    ['run', '--config', 'config.yaml', '--source', 'objects'],
    ports.management,
    {
      node: [...limited, process.execPath, '--require', './cap.cjs'],
      cwd: directory,
      printsErrors: true,
    },
  );
  return gatewayProcess.pid;
}

async function measure(victim: Worker, seconds: number): Promise<VictimReport> {
  victim.postMessage(seconds);
  const [report] = (await once(victim, 'message')) as [VictimReport];
  return report;
}

async function sumOfMetric(ports: Ports, name: string): Promise<number> {
  const lines = (await (await fetch(`http://127.0.0.1:${ports.metrics}/metrics`)).text()).split('\n');
  return lines.reduce((sum, line) => sum + (line.startsWith(name) ? Number(line.split(' ').at(-1)) : 0), 0);
}

/** An attack that the gateway never had to resist proves nothing. */
function reportDefence(name: string, count: number): boolean {
  console.log(`${count > 0 ? 'ok  ' : 'FAIL'} ${name}: ${count}, at least 1`);
  return count > 0;
}

async function choosePorts(): Promise<Ports> {
  const [gateway = 0, management = 0, metrics = 0, redis = 0, own = 0, hostile = 0, silent = 0, secure = 0] =
    await freePorts(8);
  return { gateway, secure, management, metrics, redis, victim: own, hostile, silent };
}

async function main(): Promise<boolean[]> {
  const ports = await choosePorts();
  const { gateway, management, redis } = ports;
  redisServer = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(redis), '--save', ''], {
    cwd: directory,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await once(redisServer, 'spawn');
  const victim = new Worker(new URL('./victim.ts', import.meta.url), { workerData: ports });
  await startHostileBackends(ports);
  const pid = await startGateway(ports);
  const attacks = new Attacks(gateway);
  await attacks.prepare();
  await measure(victim, 3);
  const calm = await measure(victim, 10);

  redisServer.kill('SIGSTOP');
  attacks.start();
  setTimeout(() => {
    attacks.takeDescriptors(ports.secure);
  }, SECONDS * 600);
  const attacked = await measure(victim, SECONDS);
  const liveness = await send(management, 'localhost', { path: '/trickster/ping', timeoutMs: 5_000 });
  const metric = (name: string): Promise<number> => sumOfMetric(ports, `trickster_${name}`);
  const results = [
    reportLine(
      `failed requests of the other team, of ${attacked.requests}`,
      attacked.failures.length,
      'requests',
      0,
    ),
    reportLine('its mirrored requests that were lost', attacked.lostMirrors, 'requests', 0),
    reportLine('peak resident memory', mostResidentBytes(pid) / MIB, 'MiB', CAP_MIB),
    reportLine('failed liveness probes', liveness === 200 ? 0 : 1, 'probes', 0),
    reportLine('replaced workers', await metric('engine_worker_restarts_total'), 'workers', 0),
    reportDefence('refusals of the memory budget', await metric('engine_memory_budget_refusals_total')),
    reportDefence(
      'idle connections closed',
      await metric('engine_descriptor_limit_closed_total{connection="idle"'),
    ),
    reportDefence('requests held over HTTP/3', attacks.http3Requests),
    reportDefence('snippets stopped with 503', attacks.outcomes.get('slow snippet pattern')?.get(503) ?? 0),
    ...['filter-loop', 'filter-built-in', 'filter-memory'].map((attack) =>
      reportDefence(`${attack} stopped with 503`, attacks.outcomes.get(attack)?.get(503) ?? 0),
    ),
    reportDefence('loops ended with 508', attacks.outcomes.get('loop')?.get(508) ?? 0),
  ];
  attacks.stop();
  const shed = await metric('engine_descriptor_limit_closed_total{connection="new"');
  console.log(`new connections closed at the limit of open files: ${shed}`);
  console.log(
    `p99 of the other team: ${calm.p99Ms.toFixed(1)} ms before, ${attacked.p99Ms.toFixed(1)} ms during the attack`,
  );
  console.log(
    `its slowest sign-in: ${calm.slowestSignInMs.toFixed(0)} ms before, ${attacked.slowestSignInMs.toFixed(0)} ms during the attack`,
  );
  for (const failure of new Set(attacked.failures)) console.log(`failed: ${failure}`);
  for (const [attack, counts] of attacks.outcomes)
    console.log(`${attack}: ${[...counts].map(([outcome, count]) => `${count} × ${outcome}`).join(', ')}`);
  return results;
}

let results = [false];
try {
  results = await main();
} catch (error) {
  console.error(error);
}
redisServer?.kill('SIGKILL');
await gatewayProcess?.stop();
rmSync(directory, { recursive: true });
const failed = results.filter((isPassed) => !isPassed).length;
console.log(`${results.length - failed} passed, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
