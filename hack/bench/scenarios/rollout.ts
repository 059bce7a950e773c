import type { Contender, ContenderName } from '../contenders/contender.js';
import { type Browsers, startBrowsers } from '../load/browsers.js';
import type { LoadResult } from '../load/load-result.js';
import { lanes, type Scenario } from '../scenario.js';

/** Less than in `production`, because two replicas share the core. */
export const ROLLOUT_LOAD = { hosts: 100, clients: 300, rate: Number(process.env['RATE'] ?? 800) };
export const SHUTDOWN_DELAY_SHARE = 0.75;

const runs = new Map<ContenderName, { readonly browsers: Browsers; failed: number }>();

async function load(contender: Contender, seconds: number): Promise<LoadResult> {
  const run = runs.get(contender.name) ?? {
    browsers: await startBrowsers(contender, ROLLOUT_LOAD),
    failed: 0,
  };
  runs.set(contender.name, run);
  const result = await run.browsers(contender, seconds);
  run.failed += result.failed;
  return result;
}

/** What the clients of `production` see while their replica is replaced. CPU time and memory are those of the new one. */
export const rollout: Scenario = {
  name: 'rollout',
  title: `a replica is replaced under ${ROLLOUT_LOAD.rate} requests/s from ${ROLLOUT_LOAD.clients} browsers to ${ROLLOUT_LOAD.hosts} hosts`,
  measure: 'p99',
  traffic: 'production',
  hosts: ROLLOUT_LOAD.hosts,
  hasFixedRate: true,
  effort: { rounds: 3, seconds: 20, warmSeconds: 14 },
  shutdownDelayShare: SHUTDOWN_DELAY_SHARE,
  lanes: lanes(['nginx', 'trickster'], load),
  inspect: () =>
    Promise.resolve(
      [...runs].map(([contender, { failed }]) => ({
        contender,
        name: 'failed',
        value: failed,
        unit: 'requests',
      })),
    ),
};
