import type { Contender } from '../contenders/contender.js';
import { cpuMicros } from '../process-meter.js';
import { type Fact, lanes, type Scenario } from '../scenario.js';
import { fill, spread } from './tiers.js';

const OBJECTS = 10_000;
const ITEM = '/image/10000/';
const SAMPLES = 500;
const load = spread(OBJECTS, ITEM);

/** Redis runs beside the load, so its CPU time is not part of the gateway's. */
async function factsOf(contender: Contender): Promise<readonly Fact[]> {
  const pid = contender.redis?.pid ?? 0;
  const before = cpuMicros(pid);
  const { count } = await load(contender, 2);
  const micros = (cpuMicros(pid) - before) / count;
  let fromRedis = 0;
  for (let sample = 0; sample < SAMPLES; sample++) {
    const response = await fetch(`http://127.0.0.1:${contender.http}${ITEM}${(sample * OBJECTS) / SAMPLES}`);
    await response.arrayBuffer();
    if (response.headers.get('cache-status')?.includes('detail=redis') === true) fromRedis++;
  }
  return [
    { name: 'CPU time of Redis for each request', value: Math.round(micros), unit: 'µs' },
    { name: 'responses from Redis', value: Math.round((100 * fromRedis) / SAMPLES), unit: '%' },
  ];
}

/**
 * The memory cache holds 4 MiB, so nearly every hit comes from Redis. nginx cannot cache in Redis without third-party modules.
 * It serves the same objects from its local files, which other replicas could not share.
 */
export const redisHits: Scenario = {
  name: 'redis-10k',
  title: '100 MB of 10 KB objects in Redis; nginx has them in local files',
  measure: 'cpu',
  traffic: 'site',
  tier: 'redis',
  prepare: fill(OBJECTS, ITEM),
  lanes: lanes(['trickster', 'nginx'], load),
  async inspect(contenders) {
    const product = contenders.get('trickster');
    return product ? factsOf(product) : [];
  },
};
