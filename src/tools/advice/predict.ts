import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import type { Savings } from '../management/api/advice.js';
import type { RouteTraffic } from './sample-store.js';
import { keyUnder, refusalUnder, type Scenario, SUGGESTED_TTL_MS } from './scenario.js';
import { SimulatedCache } from './simulated-cache.js';

/**
 * What a cache that was empty at the start would have saved: the cacheable requests minus their misses.
 *
 * A few hot URLs carry most requests, so it would be chance whether the URL sample has them. But each has few misses.
 * So the requests are estimated from the random sample, and only the misses from the URL sample.
 */
export function predict(traffic: RouteTraffic, scenario: Scenario, capacityBytes: number): Savings {
  const isCacheable = (sample: TrafficSample): boolean => refusalUnder(scenario, sample) === '';
  const cacheable = traffic.atRandom.filter((sample) => isCacheable(sample) && !sample.isReload);
  const misses = missesOf(traffic.byUrl.filter(isCacheable), scenario, capacityBytes * traffic.urlRate);
  const saved = (amountOf: (sample: TrafficSample) => number): number => {
    const sum = (samples: readonly TrafficSample[]): number =>
      samples.reduce((total, sample) => total + amountOf(sample), 0);
    return Math.max(
      0,
      (sum(cacheable) * traffic.requests) / traffic.atRandom.length - sum(misses) / traffic.urlRate,
    );
  };
  const requests = saved(() => 1);
  return {
    hitRatio: requests / traffic.requests,
    requests: Math.round(requests),
    bytes: Math.round(saved(({ bytes }) => bytes)),
    backendMs: Math.round(saved(({ backendMs }) => backendMs)),
  };
}

function missesOf(
  samples: readonly TrafficSample[],
  scenario: Scenario,
  capacityBytes: number,
): readonly TrafficSample[] {
  const cache = new SimulatedCache(capacityBytes);
  return samples.filter((sample) => {
    const key = keyUnder(scenario, sample);
    if (cache.lookUp(key, sample.atMs) && !sample.isReload) return false;
    cache.store(key, sample.bytes, sample.atMs + (sample.lifetimeMs ?? SUGGESTED_TTL_MS));
    // Reloads are not among the cacheable requests either.
    return !sample.isReload;
  });
}
