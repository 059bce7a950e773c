/**
 * `make bench-guard`: a short bench beside nginx. Exit status 1 when a row is clearly more than a tenth under its target.
 * Ends with `N passed, N failed`.
 */
import { measureScenario } from './measure-scenario.js';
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
  'new-connection',
  'tls-1k',
  'tls-handshake-full',
  'websocket',
  'tcp-relay',
  'udp-relay',
];
const EFFORT = { rounds: 10, seconds: 1, warmSeconds: 5, isInterleaved: true };
/** So many of the rounds have to be under the least. All: those of one run share the mood of the machine. */
const CLEAR = 10;
const ALLOWANCE = 0.9;

/** Whether the row is good enough, which it says. */
async function guard(scenario: Scenario): Promise<boolean> {
  console.log(`${scenario.name}: ${scenario.title}`);
  const lanes = scenario.lanes.filter(({ name }) => name === 'trickster' || name === 'nginx');
  const { results } = await measureScenario({ ...scenario, lanes }, EFFORT);
  const ratios = ratiosOfCapacity(resultOf(results, 'trickster'), resultOf(results, 'nginx'));
  const must = scenario.targets.find(({ against }) => against === 'nginx')?.must ?? 1;
  const least = must * ALLOWANCE;
  const below = ratios.filter((ratio) => ratio < least).length;
  const { median, min, max } = spreadOf(ratios);
  const isEnough = below < CLEAR;
  const verdict = !isEnough ? 'FAIL  ' : median >= must ? 'ok    ' : 'behind';
  console.log(
    `${verdict} ${scenario.name} ${median} × nginx (${min} to ${max}), target ${must}; ` +
      `${below} of ${ratios.length} rounds under ${least.toFixed(2)}, ${CLEAR} fail`,
  );
  return isEnough;
}

async function main(): Promise<void> {
  ensurePrograms(new Set(['nginx', 'ngx_stream_module.so', 'wrk']));
  const guarded = SCENARIOS.filter(({ name }) => GUARDED.includes(name));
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
