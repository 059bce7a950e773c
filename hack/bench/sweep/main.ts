/**
 * `make bench-sweep`: the CPU time of every feature of the request path, beside a peer or the gateway's plain request.
 * In: names of scenarios (none: all), in which `*` matches anything. Out: a line for each measurement, and a Markdown
 * table, also in `build/bench/sweep.md`. Exit status 1 if a response was wrong. hack/bench/README.md lists the variables.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { messageOf } from '../../../src/shared/util/errors.js';
import { BUILD } from '../paths.js';
import { LOAD_CORE, PinnedProcess, stopAll } from '../pinned-process.js';
import { ensurePrograms } from '../prerequisites.js';
import { type Contender, startGateway, startHaproxy, startNginx, startTraefik } from './contenders.js';
import type { Effort, LaneOptions } from './lane.js';
import { measure, type Measurement } from './measure.js';
import { lineOf, type Result, tableOf, worstOf } from './report.js';
import { forPeer, KB, type Peer, peerOf, type Scenario } from './scenario.js';
import { PLAIN, SCENARIOS } from './scenarios/scenarios.js';
import { createSite, type Site } from './site.js';
import { type CreateLoad, startTraffic } from './traffic.js';

/** Only the peers of the chosen scenarios are installed. Traefik is installed when it starts. */
const PROGRAMS: Partial<Record<Peer, readonly string[]>> = {
  nginx: ['nginx', 'ngx_http_brotli_filter_module.so', 'ngx_http_modsecurity_module.so'],
  HAProxy: ['haproxy'],
};
const START_PEER = { nginx: startNginx, HAProxy: startHaproxy, Traefik: startTraefik };

const EFFORT: Effort = {
  rounds: Number(process.env['ROUNDS'] ?? 5),
  turnSeconds: Number(process.env['SECONDS_EACH'] ?? 0.15),
  warmSeconds: Number(process.env['WARM_SECONDS'] ?? 8),
};

function chosen(patterns: readonly string[]): readonly Scenario[] {
  const matching = (pattern: string): readonly Scenario[] => {
    const found = SCENARIOS.filter(({ name }) => path.matchesGlob(name, pattern));
    if (found.length > 0) return found;
    throw new Error(`unknown: ${pattern}; there are ${SCENARIOS.map(({ name }) => name).join(', ')}`);
  };
  return patterns.length === 0 ? SCENARIOS : [...new Set(patterns.flatMap(matching))];
}

function sizesOf({ sizes = [KB, 100 * KB] }: Scenario): readonly number[] {
  const [small, large] = sizes;
  if (large === undefined || process.env['MESSAGES'] === 'small') return [small];
  return process.env['MESSAGES'] === 'large' ? [large] : [small, large];
}

/** Starts each process when the first scenario needs it. */
class Sweep {
  readonly #scenarios: readonly Scenario[];
  readonly #traffic: Pick<LaneOptions, 'site' | 'createLoad'>;
  readonly #shared = new Map<string, Contender>();

  constructor(scenarios: readonly Scenario[], site: Site, createLoad: CreateLoad) {
    this.#scenarios = scenarios;
    this.#traffic = { site, createLoad };
  }

  async measure(scenario: Scenario): Promise<Result> {
    const peer = await this.#peer(scenario);
    const gateway = scenario.settings
      ? await startGateway(`sweep-${scenario.name}`, [scenario], this.#traffic.site)
      : await this.#sharedGateway();
    const measurements: Measurement[] = [];
    try {
      for (const size of sizesOf(scenario)) {
        const own = { ...this.#traffic, scenario, size, contender: gateway };
        const other = { ...own, contender: peer, scenario: forPeer(scenario, PLAIN) };
        const measured = await measure(own, other, EFFORT);
        console.log(lineOf(scenario, measured));
        measurements.push(measured);
      }
    } finally {
      if (scenario.settings) await gateway.process.stop();
    }
    return { scenario, measurements };
  }

  /** One gateway serves all features, as in a cluster, unless they need a setting of the whole process. */
  #sharedGateway(): Promise<Contender> {
    const scenarios = this.#scenarios.filter(({ settings }) => !settings);
    return this.#once('gateway', () => startGateway('sweep-gateway', scenarios, this.#traffic.site));
  }

  #peer(scenario: Scenario): Promise<Contender> {
    const peer = peerOf(scenario);
    const scenarios = this.#scenarios.filter((each) => peerOf(each) === peer);
    return this.#once(peer, () => {
      if (peer === 'plain request') return startGateway('sweep-plain', [PLAIN], this.#traffic.site);
      return START_PEER[peer](scenarios, this.#traffic.site);
    });
  }

  async #once(name: string, start: () => Promise<Contender>): Promise<Contender> {
    const contender = this.#shared.get(name) ?? (await start());
    this.#shared.set(name, contender);
    return contender;
  }
}

async function run(scenarios: readonly Scenario[], site: Site): Promise<void> {
  const peers = scenarios.flatMap((scenario) => PROGRAMS[peerOf(scenario)] ?? []);
  ensurePrograms(new Set(['go', 'redis-server', ...peers]));
  const { redis: port } = site.ports;
  const command = ['redis-server', '--bind', '127.0.0.1', '--port', String(port), '--save', ''];
  await PinnedProcess.start({ name: 'sweep-redis', core: LOAD_CORE, command, port });
  const sweep = new Sweep(scenarios, site, await startTraffic(site));
  const results: Result[] = [];
  const failed: string[] = [];
  for (const scenario of scenarios) {
    try {
      results.push(await sweep.measure(scenario));
    } catch (error) {
      console.log(`${scenario.name.padEnd(24)} FAILED: ${messageOf(error)}`);
      failed.push(scenario.name);
    }
  }
  const table = tableOf(results);
  writeFileSync(path.join(BUILD, 'sweep.md'), `${table}\n`);
  console.log(`\n${table}`);
  if (results.length > 10) console.log(`\nThe highest ratios:\n${worstOf(results, 10)}`);
  if (failed.length > 0) throw new Error(`\nFailed: ${failed.join(', ')}`);
}

const directory = mkdtempSync(path.join(tmpdir(), 'sweep-'));
try {
  await run(chosen(process.argv.slice(2)), await createSite(directory));
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
} finally {
  await stopAll();
  rmSync(directory, { recursive: true });
}
