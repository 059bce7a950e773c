/**
 * `make bench`: the product as shipped beside its peers. In: names of scenarios (none: all). Out:
 * `build/bench/results.json` and `build/bench/report.md`. Exit status 1 only if a scenario could not be measured:
 * the others are still measured and reported. `make bench-guard` judges speed.
 *
 * ROUNDS (4), SECONDS_EACH (3) and WARM_SECONDS (4) are the effort; `production` and `rollout` have their own, and RATE is their
 * requests per second. CONTENDERS limits who takes part, TRANSPORT chooses the product's, and
 * BASELINE=DIRECTORY has another build of the product (a `dist`) take part as `baseline`.
 * `series-refresh` takes half an hour, and has its own report, `build/bench/series-refresh.md`.
 * With INTERLEAVE=1 contenders whose CPU time is compared take short turns within each round.
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { messageOf } from '../../src/shared/util/errors.js';
import { measureScenario, type Measured } from './measure-scenario.js';
import { BUILD } from './paths.js';
import { stopAll } from './pinned-process.js';
import { ensurePrograms } from './prerequisites.js';
import { renderReport, type Failure } from './report.js';
import { type Durations, type Scenario, withBaseline } from './scenario.js';
import { SCENARIOS } from './scenarios/scenarios.js';
import { measureRefresh, SERIES_REFRESH } from './series-refresh/measure-refresh.js';

const DEFAULT_EFFORT: Durations = { rounds: 4, seconds: 3, warmSeconds: 4 };
/** What a kind of traffic needs beside the contenders. */
const PROGRAMS: Partial<Record<Scenario['traffic'], string>> = {
  'backend-tls': 'nginx',
  streams: 'ngx_stream_module.so',
  waf: 'ngx_http_modsecurity_module.so',
  production: 'go',
};

function chosen(names: readonly string[]): readonly Scenario[] {
  const known = [...SCENARIOS.map(({ name }) => name), SERIES_REFRESH];
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) throw new Error(`unknown: ${unknown.join(', ')}; there are ${known.join(', ')}`);
  const scenarios = names.length === 0 ? SCENARIOS : SCENARIOS.filter(({ name }) => names.includes(name));
  const contenders = process.env['CONTENDERS']?.split(/[\s,]+/);
  const restricted = contenders ? scenarios.map((scenario) => restrict(scenario, contenders)) : scenarios;
  return process.env['BASELINE'] === undefined ? restricted : restricted.map(withBaseline);
}

function restrict(scenario: Scenario, contenders: readonly string[]): Scenario {
  const lanes = scenario.lanes.filter(({ contender }) => contenders.includes(contender));
  return { ...scenario, lanes };
}

function mayInterleave({ measure, lanes, hasFixedRate }: Scenario): boolean {
  if (hasFixedRate) return false;
  return measure === 'cpu' && new Set(lanes.map(({ contender }) => contender)).size === lanes.length;
}

function durationsOf({ effort = DEFAULT_EFFORT }: Scenario): Durations {
  return {
    rounds: Number(process.env['ROUNDS'] ?? effort.rounds),
    seconds: Number(process.env['SECONDS_EACH'] ?? effort.seconds),
    warmSeconds: Number(process.env['WARM_SECONDS'] ?? effort.warmSeconds),
  };
}

function programsOf(scenarios: readonly Scenario[]): Set<string> {
  const contenders = scenarios.flatMap(({ lanes }) => lanes.map(({ contender }) => contender));
  return new Set([
    'wrk',
    'h2load',
    'openssl',
    ...scenarios.flatMap(({ traffic }) => PROGRAMS[traffic] ?? []),
    ...(scenarios.some(({ hasScripts }) => hasScripts)
      ? ['ngx_http_js_module.so', 'ngx_http_lua_module.so']
      : []),
    ...(scenarios.some(({ hasHttp3 }) => hasHttp3) ? ['gtlsclient'] : []),
    ...(scenarios.some(({ tier }) => tier === 'redis') ? ['redis-server'] : []),
    ...contenders.map((name) => (name === 'varnish' ? 'varnishd' : name)),
  ]);
}

async function measureAll(scenarios: readonly Scenario[]): Promise<void> {
  ensurePrograms(programsOf(scenarios));
  const measured: Measured[] = [];
  const failures: Failure[] = [];
  for (const scenario of scenarios) {
    console.log(`${scenario.name}: ${scenario.title}`);
    const isInterleaved = process.env['INTERLEAVE'] === '1' && mayInterleave(scenario);
    try {
      measured.push(await measureScenario(scenario, { ...durationsOf(scenario), isInterleaved }));
    } catch (error) {
      console.error(error);
      failures.push({ scenario: scenario.name, problem: messageOf(error) });
      await stopAll();
    }
  }
  const results = measured.flatMap((each) => each.results);
  writeFileSync(path.join(BUILD, 'results.json'), `${JSON.stringify(results, undefined, 2)}\n`);
  const report = renderReport(measured, failures, new Date());
  writeFileSync(path.join(BUILD, 'report.md'), report);
  console.log(`\n${report}`);
  if (failures.length > 0) process.exitCode = 1;
}

try {
  const names = process.argv.slice(2);
  const scenarios = chosen(names);
  if (scenarios.length > 0) await measureAll(scenarios);
  if (names.length === 0 || names.includes(SERIES_REFRESH)) await measureRefresh();
} catch (error) {
  console.error(error);
  process.exitCode = 1;
} finally {
  await stopAll();
}
