import { setTimeout as wait } from 'node:timers/promises';
import type { Contender } from '../contenders/contender.js';
import { type Fact, lanes, type Scenario } from '../scenario.js';
import { originRequests } from '../site-origin.js';
import { items, UNIQUE } from './site.js';

/** The tier publishes its counters once a second. */
const COUNTERS_MS = 1_500;
const WRITTEN =
  /^trickster_cache_operation_objects_total\{(?=.*"filesystem")(?=.*"set")(?=.*"ok").*\} (\d+)/m;

/** The gateway skips writes while the disk is behind, which would make a request look cheaper. */
async function writtenShare({ name, metrics = 0, origin }: Contender): Promise<Fact> {
  await wait(COUNTERS_MS);
  const text = await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
  const share = Number(WRITTEN.exec(text)?.[1]) / (await originRequests(origin));
  return { contender: name, name: 'responses written to disk', value: Math.round(100 * share), unit: '%' };
}

function scenario(name: string, bytes: number): Scenario {
  return {
    name,
    title: `every request is a miss that is stored on disk, ${bytes / 1000} KB`,
    measure: 'cpu',
    traffic: 'site',
    tier: 'filesystem',
    lanes: lanes(['trickster', 'nginx'], items(UNIQUE, String(bytes))),
    inspect: (contenders) =>
      Promise.all([...contenders.values()].filter(({ metrics }) => metrics !== undefined).map(writtenShare)),
  };
}

/** A small object is stored as one record. A larger body is stored by itself, so that it can be sent from its file. */
export const diskStores: readonly Scenario[] = [
  scenario('disk-store', 100_000),
  scenario('disk-store-10k', 10_000),
];
