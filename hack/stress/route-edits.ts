/** Steady traffic through a full cache while its route is edited. Resident memory must level off. */
import { Agent } from 'node:http';
import { finished } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { Dice } from '../../test/support/seeded-random.js';
import { CHANGING_HOST } from '../bench/contenders/bench-objects.js';
import type { Contender, Setup } from '../bench/contenders/contender.js';
import { startTrickster } from '../bench/contenders/trickster.js';
import { startOrigin } from '../bench/measure-scenario.js';
import { residentBytes } from '../bench/process-meter.js';
import { reportLine } from './report-line.js';
import { openResponse } from '../../test/support/send-request.js';

const EDIT_EVERY_MS = 2_000;
const REQUESTS_PER_SECOND = 150;
const TICK_MS = 100;
/** With sizes of 4 to 184 KB, these are many times the cache, so it evicts all the time. */
const OBJECTS = 20_000;
const SIZES = 16;
/** The run is reported in this many periods. The last quarter of them is compared with the quarter before. */
const PERIODS = 12;
const GROWTH_LIMIT_PERCENT = 2;

interface Tally {
  served: number;
  failed: number;
}

export async function routeEdits(setup: Setup, minutes: number, seed: number): Promise<boolean> {
  const origin = await startOrigin('site', setup.directory);
  const gateway = await startTrickster({ ...setup, traffic: 'site', origin: origin.port, workers: 2 });
  const endsAt = performance.now() + minutes * 60_000;
  const [levels, { served, failed }] = await Promise.all([
    editUntil(endsAt, gateway),
    requestUntil(endsAt, gateway.http, new Dice(seed)),
  ]);
  await gateway.process.stop();
  await origin.process.stop();
  const quarter = PERIODS / 4;
  const [before, after] = [mean(levels.slice(-2 * quarter, -quarter)), mean(levels.slice(-quarter))];
  reportLine('requests during route edits', served, '');
  return [
    reportLine('failed requests', failed, '', 0),
    reportLine('growth in the last quarter', (100 * (after - before)) / before, '%', GROWTH_LIMIT_PERCENT),
  ].every(Boolean);
}

/** Returns the mean resident memory of each period. */
async function editUntil(endsAt: number, gateway: Contender): Promise<number[]> {
  const periodMs = (endsAt - performance.now()) / PERIODS;
  const levels: number[] = [];
  let edits = 0;
  for (let left = PERIODS - 1; left >= 0; left--) {
    const samples: number[] = [];
    do {
      gateway.change?.(++edits);
      await wait(EDIT_EVERY_MS);
      samples.push(residentBytes(gateway.process.pid) / 1e6);
    } while (performance.now() < endsAt - left * periodMs);
    levels.push(mean(samples));
    const most = Math.round(Math.max(...samples));
    reportLine(`resident memory until edit ${edits}`, mean(samples), `MB (highest ${most})`);
  }
  return levels;
}

async function requestUntil(endsAt: number, port: number, dice: Dice): Promise<Tally> {
  const agent = new Agent({ keepAlive: true });
  const tally: Tally = { served: 0, failed: 0 };
  for (let dueAt = performance.now(); dueAt < endsAt; dueAt += TICK_MS) {
    await wait(Math.max(0, dueAt - performance.now()));
    const requests = Array.from({ length: (REQUESTS_PER_SECOND * TICK_MS) / 1000 }, () =>
      isServed(agent, port, dice).catch(() => false),
    );
    for (const isRight of await Promise.all(requests)) tally[isRight ? 'served' : 'failed']++;
  }
  agent.destroy();
  return tally;
}

/** Half of the requests use the edited route, and a fifth are for private responses. */
async function isServed(agent: Agent, port: number, dice: Dice): Promise<boolean> {
  const object = dice.roll(1 + dice.roll(OBJECTS));
  const size = 4_000 + 12_000 * (object % SIZES);
  const path = `/${dice.chance(20) ? 'private' : 'image'}/${size}/${object}`;
  const headers = { host: dice.chance(50) ? CHANGING_HOST : 'site.bench.test' };
  const response = await openResponse(port, { agent, path, headers });
  let received = 0;
  await finished(response.on('data', (chunk: Buffer) => (received += chunk.length)));
  return response.statusCode === 200 && received === size;
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
