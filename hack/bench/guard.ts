/**
 * `make bench-guard`: a short bench beside nginx. Exit status 1 when a row is clearly more than a tenth under its target.
 * Ends with `N passed, N failed`.
 */
import { type Effort, measureScenario } from './measure-scenario.js';
import { stopAll } from './pinned-process.js';
import { ensurePrograms } from './prerequisites.js';
import type { Scenario } from './scenario.js';
import { SCENARIOS } from './scenarios/scenarios.js';
import { spreadOf } from './spread.js';
import { ratiosOfCapacity, resultOf } from './verdicts.js';

const GUARDED = [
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
/**
 * Limits for the site rows, as ratios to nginx. These rows are too short for V8 to finish optimizing and for the cache to
 * reach its best hit ratio, so their limits lie well below their targets.
 */
const SITE_LIMITS: Readonly<Record<string, number>> = {
  'site-gzip-hit': 15,
  'site-zipf': 0.45,
  'site-miss': 0.6,
};
const SITE_EFFORT = { ...EFFORT, rounds: 6, warmSeconds: 4 };
const ALLOWANCE = 0.9;

/** Whether the row is good enough, which it says. */
async function guard(scenario: Scenario, effort: Effort): Promise<boolean> {
  console.log(`${scenario.name}: ${scenario.title}`);
  const lanes = scenario.lanes.filter(({ name }) => name === 'trickster' || name === 'nginx');
  const { results } = await measureScenario({ ...scenario, lanes }, effort);
  const ratios = ratiosOfCapacity(resultOf(results, 'trickster'), resultOf(results, 'nginx'));
  const must = scenario.targets.find(({ against }) => against === 'nginx')?.must ?? 1;
  const least = SITE_LIMITS[scenario.name] ?? must * ALLOWANCE;
  const below = ratios.filter((ratio) => ratio < least).length;
  const { median, min, max } = spreadOf(ratios);
  // Every round has to be under the limit, because the rounds of one run share the load of the machine.
  const isEnough = below < ratios.length;
  const verdict = !isEnough ? 'FAIL  ' : median >= must ? 'ok    ' : 'behind';
  console.log(
    `${verdict} ${scenario.name} ${median} × nginx (${min} to ${max}), target ${must}; ` +
      `${below} of ${ratios.length} rounds under ${least.toFixed(2)}, ${ratios.length} fail`,
  );
  return isEnough;
}

async function main(): Promise<void> {
  ensurePrograms(new Set(['nginx', 'ngx_stream_module.so', 'wrk']));
  const chosen = process.argv.slice(2);
  const names = [...GUARDED, ...Object.keys(SITE_LIMITS)].filter(
    (name) => chosen.length === 0 || chosen.includes(name),
  );
  const guarded = SCENARIOS.filter(({ name }) => names.includes(name));
  let passed = 0;
  for (const scenario of guarded)
    if (await guard(scenario, scenario.traffic === 'site' ? SITE_EFFORT : EFFORT)) passed++;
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
