/**
 * `make bench-guard`: measures each scenario of `records.ts` beside the commit that was best at it, and fails on a loss of
 * 5 % that a repeat confirms. In: names of scenarios (none: all). CANDIDATE=DIRECTORY judges another build (a `dist`), and
 * BASELINE=DIRECTORY replaces the records. Ends with `N passed, N failed`.
 */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { measureLoss } from './loss.js';
import { type Effort, measureScenario } from './measure-scenario.js';
import { ROOT } from './paths.js';
import { stopAll } from './pinned-process.js';
import { ensurePrograms } from './prerequisites.js';
import { RECORDS } from './records.js';
import { type Scenario, withBaseline } from './scenario.js';
import { SCENARIOS } from './scenarios/scenarios.js';
import { ratiosOfCapacity, resultOf } from './ratios.js';
import { medianOf } from './spread.js';

const EFFORT: Effort = { rounds: 5, seconds: 1, warmSeconds: 6, isInterleaved: true };
const FIXED_RATE_EFFORT: Effort = { rounds: 7, seconds: 1, warmSeconds: 20 };
const BASELINE = process.env['BASELINE'];

async function guard(scenario: Scenario, commit: string): Promise<boolean> {
  console.log(`${scenario.name}: ${scenario.title}`);
  process.env['BASELINE'] = BASELINE ?? build(commit);
  const { verdict, median, samples } = await measureLoss((index) => sampleOf(scenario, index % 2 === 1));
  const result = `${percent(median)} CPU time beside ${BASELINE ?? commit} (${samples.map(percent).join(' ')})`;
  console.log(`${verdict === 'slower' ? 'FAIL' : 'ok  '} ${scenario.name}: ${verdict}, ${result}`);
  return verdict !== 'slower';
}

/** The additional CPU time of the candidate, in one pair of new processes. */
async function sampleOf(scenario: Scenario, isReversed: boolean): Promise<number> {
  const own = scenario.lanes.filter(({ name }) => name === 'trickster');
  const { lanes } = withBaseline({ ...scenario, lanes: own });
  const { results } = await measureScenario(
    { ...scenario, lanes: isReversed ? lanes.toReversed() : lanes },
    scenario.hasFixedRate ? FIXED_RATE_EFFORT : EFFORT,
  );
  return medianOf(ratiosOfCapacity(resultOf(results, 'baseline'), resultOf(results, 'trickster'))) - 1;
}

/** Returns the `dist` directory. */
function build(commit: string): string {
  const directory = path.join(ROOT, 'build/records', commit);
  execFileSync(path.join(ROOT, 'test/e2e/upgrade/prepare.sh'), [commit, directory], { stdio: 'inherit' });
  return path.join(directory, 'dist');
}

function percent(share: number): string {
  return `${share < 0 ? '' : '+'}${(100 * share).toFixed(1)}%`;
}

async function main(): Promise<void> {
  const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(RECORDS);
  const guarded = chosen.map((name) => {
    const scenario = SCENARIOS.find((one) => one.name === name);
    const commit = RECORDS[name];
    if (scenario && commit !== undefined) return { scenario, commit };
    throw new Error(`${name} has no record; the scenarios are ${Object.keys(RECORDS).join(', ')}`);
  });
  ensurePrograms(new Set(['wrk', 'h2load', 'go', 'nginx', 'redis-server']));
  let failed = 0;
  for (const { scenario, commit } of guarded) if (!(await guard(scenario, commit))) failed++;
  console.log(`${guarded.length - failed} passed, ${failed} failed`);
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
