import type { TrafficSample } from '../../shared/ir/traffic-sample.js';
import type { Savings } from '../management/api/advice.js';
import type { RouteTraffic } from './sample-store.js';
import { keyUnder, lifetimeUnder, refusalUnder, type Scenario } from './scenario.js';
import { SimulatedCache } from './simulated-cache.js';

/**
 * What a cache that was empty at the start would have saved: the cacheable requests minus their misses.
 *
 * A few hot URLs carry most requests, so it would be chance whether the URL sample has them. But each has few misses.
 * So the requests are estimated from the random sample, and only the misses from the URL sample.
 *
 * As in the `cache` command and the dashboard, a successful revalidation is a hit. It saves bytes, but no request.
 */
export function predict(traffic: RouteTraffic, scenario: Scenario, capacityBytes: number): Savings {
  const isCacheable = (sample: TrafficSample): boolean => refusalUnder(scenario, sample) === '';
  const cacheable = traffic.atRandom.filter((sample) => isCacheable(sample) && !sample.isReload);
  const { misses, revalidations } = simulate(
    traffic.byUrl.filter(isCacheable),
    scenario,
    capacityBytes * traffic.urlRate,
  );
  const saved = (amountOf: (sample: TrafficSample) => number, lost: readonly TrafficSample[]): number => {
    const sum = (samples: readonly TrafficSample[]): number =>
      samples.reduce((total, sample) => total + amountOf(sample), 0);
    return Math.max(
      0,
      (sum(cacheable) * traffic.requests) / traffic.atRandom.length - sum(lost) / traffic.urlRate,
    );
  };
  const fetches = [...misses, ...revalidations];
  const hasLifetime = (sample: TrafficSample): boolean => lifetimeUnder(scenario, sample) > 0;
  return {
    hitRatio: saved(() => 1, misses) / traffic.requests,
    requests: Math.round(saved((sample) => Number(hasLifetime(sample)), fetches)),
    bytes: Math.round(saved(({ bytes }) => bytes, misses)),
    backendMs: Math.round(saved((sample) => (hasLifetime(sample) ? sample.backendMs : 0), fetches)),
  };
}

function simulate(
  samples: readonly TrafficSample[],
  scenario: Scenario,
  capacityBytes: number,
): Record<'misses' | 'revalidations', readonly TrafficSample[]> {
  const cache = new SimulatedCache(capacityBytes);
  const misses: TrafficSample[] = [];
  const revalidations: TrafficSample[] = [];
  const digests = new Map<string, number>();
  for (const sample of samples) {
    const { atMs, isReload, hasValidator, digest } = sample;
    const key = keyUnder(scenario, sample);
    if (cache.lookUp(key, atMs) && !isReload) continue;
    const isUnchanged = hasValidator && cache.has(key) && (digest === 0 || digests.get(key) === digest);
    cache.store(key, sample.bytes, atMs + lifetimeUnder(scenario, sample));
    if (digest !== 0) digests.set(key, digest);
    // Reloads are not among the cacheable requests either.
    if (!isReload) (isUnchanged ? revalidations : misses).push(sample);
  }
  return { misses, revalidations };
}
