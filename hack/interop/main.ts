/**
 * `make interop`: other people's clients and backends, with their defaults, through the built gateway. Whatever succeeds
 * through HAProxy or nginx must succeed, bystanders must notice nothing, and no counter of abuse may move.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';

import { TestRun } from '../apps/support/test-run.js';
import { Checklist } from '../testing/checklist.js';
import { Backend } from './backend.js';
import { PATTERN } from './call.js';
import { LONG_CASES, SHORT_CASES } from './cases.js';
import { type Clients, startClients } from './clients/clients.js';
import { GatewayUnderTest } from './gateway-under-test.js';
import { installPeers } from './install.js';
import { proxyEndpoint, type ProxyName, startProxy } from './proxies.js';
import { generateScenario, type Scenario } from './scenarios.js';
import { BACKENDS, transportOf } from './stacks.js';
import { runTrial } from './trial.js';

const GENERATED_BY_DEFAULT = 85;
/** A control must succeed each time, because some failures depend on timing through every proxy. */
const CONTROL_RUNS = 3;

function setting(name: string, fallback: number): number {
  const text = process.env[name] ?? '';
  if (/^\d*$/.test(text)) return text === '' ? fallback : Number(text);
  console.error(`${name} must be a whole number, not "${text}".`);
  return process.exit(2);
}

const isLong = process.argv.includes('long');
const seed = setting('SEED', 1);
const seconds = setting('DURATION', 0);
const jobs = isLong ? LONG_CASES.length : Math.max(1, setting('JOBS', 3));
const only = (process.env['ONLY'] ?? '').split(/[\s,]+/).filter(Boolean);
const checkout = process.env['CHECKOUT'] ?? '';
const limitMs = isLong ? 400_000 : 90_000;

function selected(id: string): Scenario {
  if (!isLong && /^\d+$/.test(id)) return generateScenario(seed, Number(id));
  const cases = isLong ? LONG_CASES : SHORT_CASES;
  const found = cases.find((scenario) => scenario.id === id);
  if (found) return found;
  console.error(`ONLY: unknown scenario ${id}. The cases are ${cases.map((one) => one.id).join(', ')}.`);
  return process.exit(2);
}

const selection = only.map(selected);

function* scenarios(): Generator<Scenario> {
  if (selection.length > 0) return yield* selection;
  if (isLong) return yield* LONG_CASES;
  const end = performance.now() + seconds * 1000;
  yield* SHORT_CASES;
  for (let number = 0; seconds > 0 ? performance.now() < end : number < GENERATED_BY_DEFAULT; number++)
    yield generateScenario(seed, number);
}

function replayOf({ id }: Scenario): string {
  const target = isLong ? 'interop-long' : `interop SEED=${seed}`;
  return `make ${target} ONLY=${id}${checkout && ` CHECKOUT=${checkout}`}`;
}

const list = new Checklist();
const run = new TestRun('interop', list);
const running = new Set<string>();
let [played, skipped] = [0, 0];

/** Returns the first fault through a control, or nothing if every run succeeded. */
async function control(
  name: ProxyName,
  scenario: Scenario,
  backend: Backend,
  clients: Clients,
): Promise<string | undefined> {
  const front = await proxyEndpoint(transportOf(scenario.client));
  const proxy = await startProxy(run, name, {
    listen: front,
    upstream: backend.endpoint,
    compress: scenario.compress,
  });
  let fault: string | undefined;
  for (let done = 0; done < (isLong ? 1 : CONTROL_RUNS); done++)
    fault ??= await runTrial(scenario, { clients, backend, front, limitMs });
  await proxy.stop();
  return fault;
}

async function judge(
  scenario: Scenario,
  backend: Backend,
  clients: Clients,
  gateway: GatewayUnderTest,
): Promise<void> {
  const { id, behavior, client, backend: backendName, ...details } = scenario;
  const front = gateway.endpoint(transportOf(client));
  const [startedAt, logged] = [performance.now(), gateway.process.log().length];
  running.add(id);
  const fault = await runTrial(scenario, { clients, backend, front, limitMs });
  const took = ((performance.now() - startedAt) / 1000).toFixed(1);
  const title = `${id} ${behavior}: ${client} to ${backendName} (${took} s)`;
  const log = gateway.process.log().slice(logged).split('\n').filter(Boolean).slice(-3);
  const abuse = await gateway.newAbuse();
  const problems = abuse.map((series) => `${series} has grown during ${[...running].join(' or ')}`);
  running.delete(id);
  played++;
  if (fault !== undefined) await backend.reset();
  const excuses: string[] = [];
  for (const name of fault === undefined ? [] : (['haproxy', 'nginx'] as const)) {
    const excuse = await control(name, scenario, backend, clients);
    if (excuse === undefined) {
      problems.unshift(`${fault} (succeeds through ${name})`);
      break;
    }
    excuses.push(`${name}: ${excuse}`);
  }
  if (fault !== undefined && problems.length === 0) {
    skipped++;
    console.log(
      [`skip ${title}: fails through every proxy`, `gateway: ${fault}`, ...excuses].join('\n       '),
    );
    return;
  }
  await list.check(title, () => {
    const lines = [...problems, JSON.stringify(details), ...log, `replay: ${replayOf(scenario)}`];
    if (problems.length > 0) throw new Error(lines.join('\n       '));
  });
}

async function main(): Promise<void> {
  const peers = installPeers();
  // Long cases run side by side, so each has a backend of its own.
  const keyOf = ({ id, backend }: Pick<Scenario, 'id' | 'backend'>): string => (isLong ? id : backend);
  const backends = new Map<string, Backend>();
  for (const one of isLong ? LONG_CASES : BACKENDS.map((backend) => ({ id: '', backend })))
    backends.set(keyOf(one), await Backend.create(run, peers, one.backend));
  const build = checkout ? path.resolve(checkout, 'dist') : undefined;
  const gateway = await GatewayUnderTest.start(run, {
    backends: [...backends.values()],
    build,
    testsTimeouts: isLong,
  });
  const { certificate, privateKey } = gateway.process.certificate;
  run.directory.write('server.pem', `${certificate}\n${privateKey}`);
  run.directory.write('ca.pem', readFileSync(gateway.process.caFile, 'utf8'));
  run.directory.write('pattern', PATTERN.toString());
  const clients = startClients(run, peers, gateway.process);
  const queue = scenarios();
  const work = async (): Promise<void> => {
    for (const scenario of queue) {
      const backend = backends.get(keyOf(scenario));
      await backend?.use(() => judge(scenario, backend, clients, gateway));
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  await list.check('at least nine in ten scenarios can be judged', () => {
    assert.ok(skipped <= Math.ceil(played / 10), `${skipped} of ${played} fail through every proxy`);
  });
}

// The exit handlers stop the servers, and a signal would skip them.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

try {
  await main();
} finally {
  await run.close();
}
list.finish();
// The calls of a failed scenario may still have timers.
process.exit();
