/**
 * `make bench-guard`: a short benchmark beside nginx. The ratio to nginx depends on the processor, so a scenario under its limit
 * is measured again beside the previous release. It fails if it is behind both. `production` is compared with nginx only.
 * Ends with `N passed, N failed`.
 */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { type Effort, measureScenario, type Result } from './measure-scenario.js';
import { ROOT } from './paths.js';
import { stopAll } from './pinned-process.js';
import { ensurePrograms } from './prerequisites.js';
import { type Scenario, withBaseline } from './scenario.js';
import { SCENARIOS } from './scenarios/scenarios.js';
import { spreadOf } from './spread.js';
import { ratiosOfCapacity, resultOf } from './verdicts.js';

const GUARDED = [
  'production',
  'h1-1k',
  'h1-100k',
  'hit-1k',
  'disk-100k',
  'disk-100k-tls',
  'disk-50m',
  'new-connection',
  'tls-1k',
  'tls-handshake-full',
  'websocket',
  'tcp-relay',
  'udp-relay',
];
const EFFORT = { rounds: 10, seconds: 1, warmSeconds: 5, isInterleaved: true };
/** Limits for the site rows, as ratios to nginx. */
const SITE_LIMITS: Readonly<Record<string, number>> = {
  'site-gzip-hit': 15,
  'site-zipf': 0.8,
  'site-miss': 0.9,
};
const SITE_EFFORT = { ...EFFORT, rounds: 6, warmSeconds: 8 };
/** The limit for `production`, as a ratio to nginx. */
const PRODUCTION_LIMIT = 0.5;
/** With the start and the cold load, all rounds take less than 90 s. */
const PRODUCTION_EFFORT = { rounds: 8, seconds: 2, warmSeconds: 30 };
const ALLOWANCE = 0.9;
const MIN_ROUNDS = 3;
/** Long enough for V8 to finish optimizing on a slow processor. */
const FULL_WARM_SECONDS = 15;

/** The least ratio of capacity to each peer. */
type Limits = Readonly<Record<string, number>>;

async function guard(scenario: Scenario): Promise<boolean> {
  const { name, title, targets } = scenario;
  const must = targets.find(({ against }) => against === 'nginx')?.must ?? 1;
  console.log(`${name}: ${title}; target ${must} × nginx`);
  const lanes = scenario.lanes.filter((lane) => lane.name === 'trickster' || lane.name === 'nginx');
  if (scenario.traffic === 'production') return guardProduction({ ...scenario, lanes });
  const nginx = SITE_LIMITS[name] ?? must * ALLOWANCE;
  const effort = scenario.traffic === 'site' ? SITE_EFFORT : EFFORT;
  if (await reachesLimit({ ...scenario, lanes }, effort, { nginx })) return true;
  process.env['BASELINE'] ??= buildPreviousRelease();
  const longer = { ...EFFORT, warmSeconds: FULL_WARM_SECONDS };
  if (await reachesLimit(withBaseline({ ...scenario, lanes }), longer, { nginx, baseline: ALLOWANCE }))
    return true;
  console.log(`FAIL   ${name} is behind nginx and the previous release`);
  return false;
}

async function guardProduction(scenario: Scenario): Promise<boolean> {
  if (await reachesLimit(scenario, PRODUCTION_EFFORT, { nginx: PRODUCTION_LIMIT })) return true;
  console.log(`FAIL   ${scenario.name} is behind nginx`);
  return false;
}

/**
 * One round at a limit is enough, because the rounds of one run share the load of the machine. The site rows need the
 * median there: their best round is one without a full garbage collection.
 */
async function reachesLimit(scenario: Scenario, effort: Effort, limits: Limits): Promise<boolean> {
  const statistic = scenario.traffic === 'site' ? 'median' : 'max';
  const isReached = (results: readonly Result[]): boolean =>
    Object.entries(limits).some(([peer, least]) => spreadOf(ratiosTo(peer, results))[statistic] >= least);
  const { results } = await measureScenario(scenario, {
    ...effort,
    isDecided: (soFar) => resultOf(soFar, 'trickster').rounds >= MIN_ROUNDS && isReached(soFar),
  });
  for (const [peer, least] of Object.entries(limits)) {
    const { median, min, max } = spreadOf(ratiosTo(peer, results));
    const verdict = median >= least ? 'ok    ' : 'behind';
    console.log(
      `${verdict} ${scenario.name} ${median} × ${peer} (${min} to ${max}), limit ${least.toFixed(2)}`,
    );
  }
  return isReached(results);
}

function ratiosTo(peer: string, results: readonly Result[]): readonly number[] {
  return ratiosOfCapacity(resultOf(results, 'trickster'), resultOf(results, peer));
}

function buildPreviousRelease(): string {
  execFileSync(path.join(ROOT, 'test/e2e/upgrade/prepare.sh'), { stdio: 'inherit' });
  return path.join(ROOT, 'build/previous-release/dist');
}

async function main(): Promise<void> {
  ensurePrograms(new Set(['nginx', 'ngx_stream_module.so', 'wrk', 'go']));
  const chosen = process.argv.slice(2);
  const names = [...GUARDED, ...Object.keys(SITE_LIMITS)].filter(
    (name) => chosen.length === 0 || chosen.includes(name),
  );
  const guarded = SCENARIOS.filter(({ name }) => names.includes(name));
  let passed = 0;
  for (const scenario of guarded) if (await guard(scenario)) passed++;
  const failed = guarded.length - passed;
  console.log(`${passed} passed, ${failed} failed`);
  if (failed > 0) process.exitCode = 1;
}

try {
  await main();
} catch (error) {
  console.error(error);
  process.exitCode = 1;
} finally {
  await stopAll();
}
