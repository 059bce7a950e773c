/**
 * `make interop`: other people's clients and backends, with their defaults, through the built gateway. Whatever succeeds
 * through the previous release, HAProxy or nginx must succeed, bystanders must notice nothing, and no counter of abuse may
 * move. Nothing may take several times as long as through the previous release.
 * The arguments `cases` and `long` select written-out cases, and do not judge their duration.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';

import { TestRun } from '../apps/support/test-run.js';
import { Checklist } from '../testing/checklist.js';
import { Backend } from './backend.js';
import { PATTERN } from './call.js';
import { FEATURE_CASES, LONG_CASES, SHORT_CASES } from './cases.js';
import { type Clients, startClients } from './clients/clients.js';
import { GatewayUnderTest } from './gateway-under-test.js';
import { checkGuards } from './guards.js';
import { installPeers } from './install.js';
import { proxyEndpoint, type ProxyName, startProxy } from './proxies.js';
import { generateFeatureScenario, generateScenario, reachesRelease, type Scenario } from './scenarios.js';
import { BACKENDS, FASTCGI_BACKEND, transportOf } from './stacks.js';
import { runTrial } from './trial.js';

const GENERATED_BY_DEFAULT = 85;
const WITH_FEATURES_BY_DEFAULT = 10;
/** A scenario is late if it takes this many times as long as through the previous release, and so much longer. */
const LATE = { factor: 3, ms: 6000 };
/** A control must succeed each time, because some failures depend on timing through every proxy. */
const CONTROL_RUNS = 3;

function setting(name: string, fallback: number): number {
  const text = process.env[name] ?? '';
  if (/^\d*$/.test(text)) return text === '' ? fallback : Number(text);
  console.error(`${name} must be a whole number, not "${text}".`);
  return process.exit(2);
}

const mode = ['cases', 'long'].find((name) => process.argv.includes(name));
const isLong = mode === 'long';
const seed = setting('SEED', 1);
const seconds = setting('DURATION', 0);
const jobs = isLong ? LONG_CASES.length : Math.max(1, setting('JOBS', 3));
const only = (process.env['ONLY'] ?? '').split(/[\s,]+/).filter(Boolean);
const checkout = process.env['CHECKOUT'] ?? '';
const previous = process.env['PREVIOUS'] ?? '';
const limitMs = isLong ? 400_000 : 90_000;

function selected(id: string): Scenario {
  if (!isLong && /^\d+$/.test(id)) return generateScenario(seed, Number(id));
  if (!isLong && /^f\d+$/.test(id)) return generateFeatureScenario(seed, Number(id.slice(1)));
  const cases = isLong ? LONG_CASES : [...SHORT_CASES, ...FEATURE_CASES];
  const found = cases.find((scenario) => scenario.id === id);
  if (found) return found;
  console.error(`ONLY: unknown scenario ${id}. The cases are ${cases.map((one) => one.id).join(', ')}.`);
  return process.exit(2);
}

const GUARDS = 'guards';
const selection = only.filter((id) => id !== GUARDS).map(selected);

function* scenarios(): Generator<Scenario> {
  if (selection.length > 0) return yield* selection;
  if (isLong) return yield* LONG_CASES;
  if (mode === 'cases') return yield* [...SHORT_CASES, ...FEATURE_CASES];
  yield* SHORT_CASES;
  yield* generated(generateScenario, GENERATED_BY_DEFAULT);
  yield* FEATURE_CASES;
  yield* generated(generateFeatureScenario, WITH_FEATURES_BY_DEFAULT);
}

/** Each of the two generators has half of the time. */
function* generated(generate: typeof generateScenario, count: number): Generator<Scenario> {
  const end = performance.now() + (seconds * 1000) / 2;
  for (let number = 0; seconds > 0 ? performance.now() < end : number < count; number++)
    yield generate(seed, number);
}

function replayOf({ id }: Scenario): string {
  const target = mode ? `interop-${mode}` : `interop SEED=${seed}`;
  return `make ${target} ONLY=${id}${checkout && ` CHECKOUT=${checkout}`}${previous && ` PREVIOUS=${previous}`}`;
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

interface Participants {
  readonly backend: Backend;
  readonly neighborsBackend: Backend;
  readonly clients: Clients;
  readonly gateway: GatewayUnderTest;
  /** Starts the previous release when it is first needed. */
  readonly release: () => Promise<GatewayUnderTest>;
}

async function play(
  scenario: Scenario,
  through: GatewayUnderTest,
  all: Participants,
  withinMs = limitMs,
): Promise<{ fault: string | undefined; ms: number }> {
  const stage = { ...all, ...(await through.prepare(scenario, all.backend)), limitMs: withinMs };
  const startedAt = performance.now();
  const fault = await runTrial(scenario, stage);
  return { fault, ms: performance.now() - startedAt };
}

const inSeconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** A busy machine can delay any run, so the builds take turns, and every run must be late. */
async function lateness(scenario: Scenario, firstMs: number, all: Participants): Promise<readonly string[]> {
  let [ownMs, releaseMs] = [firstMs, 0];
  const isLate = (): boolean => ownMs > Math.max(releaseMs * LATE.factor, releaseMs + LATE.ms);
  if (mode || !reachesRelease(scenario.client)) return [];
  for (let done = 1; done < CONTROL_RUNS && isLate(); done++) {
    const released = await play(scenario, await all.release(), all, limitMs / LATE.factor);
    releaseMs = released.fault === undefined ? Math.max(releaseMs, released.ms) : Infinity;
    if (isLate()) ownMs = Math.min(ownMs, (await play(scenario, all.gateway, all)).ms);
  }
  return isLate() ? [`takes ${inSeconds(ownMs)} (${inSeconds(releaseMs)} through the previous release)`] : [];
}

/** Like {@link control}. */
async function controlByRelease(scenario: Scenario, all: Participants): Promise<string | undefined> {
  if (!reachesRelease(scenario.client)) return 'the client cannot reach it';
  let fault: string | undefined;
  for (let done = 0; done < (isLong ? 1 : CONTROL_RUNS); done++)
    fault ??= (await play(scenario, await all.release(), all)).fault;
  return fault;
}

/** Returns the problem if a control succeeds, and otherwise the fault of each. */
async function consultControls(
  scenario: Scenario,
  fault: string,
  all: Participants,
): Promise<{ problems: readonly string[]; excuses?: readonly string[] }> {
  const { backend, clients } = all;
  await backend.reset();
  const excuses: string[] = [];
  const proxies = scenario.features ? [] : (['haproxy', 'nginx'] as const);
  for (const name of [...proxies, 'the previous release'] as const) {
    const excuse = await (name === 'the previous release'
      ? controlByRelease(scenario, all)
      : control(name, scenario, backend, clients));
    if (excuse === undefined) return { problems: [`${fault} (succeeds through ${name})`] };
    excuses.push(`${name}: ${excuse}`);
  }
  // Such a case may be there because the previous release fails it.
  return { problems: scenario.features && scenario.behavior === 'case' ? [fault] : [], excuses };
}

async function judge(scenario: Scenario, all: Participants): Promise<void> {
  const { id, behavior, client, backend: backendName, ...details } = scenario;
  const { gateway } = all;
  const logged = gateway.process.log().length;
  running.add(id);
  const { fault, ms } = await play(scenario, gateway, all);
  const title = `${id} ${behavior}: ${client} to ${backendName} (${inSeconds(ms)})`;
  const log = gateway.process.log().slice(logged).split('\n').filter(Boolean).slice(-3);
  const abuse = await gateway.newAbuse();
  const problems = abuse.map((series) => `${series} has grown during ${[...running].join(' or ')}`);
  running.delete(id);
  played++;
  const { problems: found, excuses = [] } =
    fault === undefined
      ? { problems: await lateness(scenario, ms, all) }
      : await consultControls(scenario, fault, all);
  problems.unshift(...found);
  if (fault !== undefined && problems.length === 0) {
    skipped++;
    list.skip(title, ['fails through every proxy', `gateway: ${fault}`, ...excuses].join('\n       '));
    return;
  }
  await list.check(title, () => {
    const lines = [...problems, JSON.stringify(details), ...log, `replay: ${replayOf(scenario)}`];
    if (problems.length > 0) throw new Error(lines.join('\n       '));
  });
}

async function main(): Promise<void> {
  const build = checkout ? path.resolve(checkout, 'dist') : undefined;
  if (only.includes(GUARDS) || (!isLong && only.length === 0)) await checkGuards(run, build);
  if (only.length > 0 && selection.length === 0) return;
  const peers = installPeers(isLong);
  // Long cases run side by side, so each has a backend of its own.
  const keyOf = ({ id, backend }: Pick<Scenario, 'id' | 'backend'>): string => (isLong ? id : backend);
  const backends = new Map<string, Backend>();
  const names = new Set([
    ...BACKENDS,
    FASTCGI_BACKEND,
    ...SHORT_CASES.map(({ backend }) => backend),
  ] as const);
  for (const one of isLong ? LONG_CASES : [...names].map((backend) => ({ id: '', backend })))
    backends.set(keyOf(one), await Backend.create(run, peers, one.backend));
  const neighborsBackend = await Backend.create(run, peers, FASTCGI_BACKEND);
  const setup = { backends: [...backends.values(), neighborsBackend], testsTimeouts: isLong };
  const gateway = await GatewayUnderTest.start(run, { ...setup, build });
  const releasedBuild = path.resolve(previous || 'build/previous-release', 'dist');
  let released: Promise<GatewayUnderTest> | undefined;
  const release = (): Promise<GatewayUnderTest> =>
    (released ??= GatewayUnderTest.start(run, { ...setup, build: releasedBuild, twin: gateway.process }));
  const { certificate, privateKey } = gateway.process.certificate;
  run.directory.write('server.pem', `${certificate}\n${privateKey}`);
  run.directory.write('ca.pem', readFileSync(gateway.process.caFile, 'utf8'));
  run.directory.write('pattern', PATTERN.toString());
  const clients = startClients(run, peers, gateway.process);
  await neighborsBackend.reset();
  const queue = scenarios();
  const work = async (): Promise<void> => {
    for (const scenario of queue) {
      const backend = backends.get(keyOf(scenario));
      await backend?.use(() => judge(scenario, { backend, neighborsBackend, clients, gateway, release }));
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
