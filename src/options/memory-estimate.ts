/** The sizing rule of docs/getting-started/production.md. `make measure-scale` compares it with real processes. */
import type { HttpRoute } from '../shared/ir/http.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../shared/ir/proxy-configuration.js';
import { addCount } from '../shared/util/collections/collections.js';
import { listDifference } from '../shared/util/collections/differences.js';
import { defaultCacheBytes } from './default-sizes.js';
import type { Options } from './options.js';

const KIB = 1024;
const MIB = 1024 * KIB;

/** The resident KiB for each object: once in the process, and once more in each worker. */
export const MEMORY_COSTS = {
  base: { process: 140 * KIB, worker: 35 * KIB },
  traffic: { process: 0, worker: 60 * KIB },
  rules: { process: 7, worker: 3 },
  backends: { process: 4, worker: 2 },
  controls: { process: 5, worker: 2 },
  // With `epoll`, a worker needs a third of this, unless the host has its own client CA. Other transports need all of it.
  certificates: { process: 30, worker: 30 },
  patterns: { process: 0, worker: 20 },
} as const;

/**
 * The extra memory for a reload, as a multiple of the configuration's size. During a reload or a change of
 * shared settings, memory holds the old configuration, the new one, and the garbage of the translation.
 */
const RELOAD_SHARE = 1.2;

type Item = keyof typeof MEMORY_COSTS;

export type ConfigurationSize = Readonly<Record<Exclude<Item, 'base' | 'traffic'>, number>> & {
  /** The names of the caches that policies use. Other caches stay empty, and so take no resident memory. */
  readonly usedCaches: readonly string[];
};

/** Measures the size of successive configurations incrementally, by visiting only what has changed. */
export class ConfigurationMeter {
  readonly #patterns = new Map<string, number>();
  readonly #caches = new Map<string, number>();
  #routes = EMPTY_CONFIGURATION.routes;
  #policies = EMPTY_CONFIGURATION.policies;
  #rules = 0;

  measure({
    routes,
    upstreams,
    accessControls,
    certificates,
    policies,
  }: ProxyConfiguration): ConfigurationSize {
    const { removed, added } = listDifference(this.#routes, routes);
    this.#routes = routes;
    for (const route of removed) this.#count(route, -1);
    for (const route of added) this.#count(route, 1);
    this.#countCaches(policies);
    return {
      rules: this.#rules,
      backends: upstreams.length,
      controls: accessControls.length,
      certificates: certificates.length,
      patterns: this.#patterns.size,
      usedCaches: [...this.#caches.keys()],
    };
  }

  #countCaches(policies: ProxyConfiguration['policies']): void {
    const { removed, added } = listDifference(this.#policies, policies);
    this.#policies = policies;
    for (const one of added) if (one.handler === 'proxycache') addCount(this.#caches, one.cacheName, 1);
    for (const one of removed) if (one.handler === 'proxycache') addCount(this.#caches, one.cacheName, -1);
  }

  #count({ rules }: HttpRoute, amount: 1 | -1): void {
    this.#rules += amount * rules.length;
    for (const { path, headers, queryParams } of rules.flatMap(({ matches }) => matches))
      for (const { type, value } of [path, ...headers, ...queryParams])
        if (type === 'regex') addCount(this.#patterns, value, amount);
  }
}

export interface MemoryDemand {
  readonly size: ConfigurationSize;
  readonly caches: Options['caches'];
  readonly workers: number;
}

/**
 * Estimates the memory in MiB. `idle` is the process with its workers and configuration, after every route has been
 * requested.
 */
export function estimateMemory({
  size,
  caches,
  workers,
}: MemoryDemand): Readonly<Record<'idle' | 'reload' | 'traffic' | 'cache' | 'total', number>> {
  const costOf = (item: Item): number =>
    (MEMORY_COSTS[item].process + workers * MEMORY_COSTS[item].worker) / KIB;
  const counted = (['rules', 'backends', 'controls', 'certificates', 'patterns'] as const).map(
    (item) => size[item] * costOf(item),
  );
  const configuration = counted.reduce((sum, part) => sum + part);
  const [idle, reload] = [Math.ceil(costOf('base') + configuration), Math.ceil(configuration * RELOAD_SHARE)];
  const cacheBytes = size.usedCaches.reduce((sum, name) => sum + (caches[name]?.maxSizeBytes ?? 0), 0);
  const [traffic, cache] = [costOf('traffic'), Math.ceil(cacheBytes / MIB)];
  return { idle, reload, traffic, cache, total: idle + reload + traffic + cache };
}

export interface MemoryShortage {
  /** The most workers that fit. 0 if not even one does. */
  readonly fittingWorkers: number;
  readonly cause: string;
  readonly fix: string;
}

/** Undefined if everything fits into the limit. */
export function findMemoryShortage(demand: MemoryDemand, limitBytes: number): MemoryShortage | undefined {
  const { workers } = demand;
  const { idle, reload, traffic, cache, total } = estimateMemory(demand);
  const limit = Math.floor(limitBytes / MIB);
  if (total <= limit) return undefined;
  let fittingWorkers = workers - 1;
  while (fittingWorkers > 0 && estimateMemory({ ...demand, workers: fittingWorkers }).total > limit)
    fittingWorkers--;
  const parts = [
    `${idle} when idle`,
    `${reload} for reloads`,
    `${traffic} for traffic`,
    ...(cache > 0 ? [`${cache} for the cache`] : []),
  ];
  const raise = `the memory limit to ${limitFor(total, cache, limit)}Mi`;
  return {
    fittingWorkers,
    cause: `With ${workers === 1 ? '1 worker' : `${workers} workers`}, this configuration needs about ${total} MiB (${parts.join(', ')}), but the memory limit is ${limit} MiB`,
    fix:
      fittingWorkers > 0 ? `Set engine.workers to ${fittingWorkers}, or raise ${raise}.` : `Raise ${raise}.`,
  };
}

const LIMIT_STEP_MIB = 128;

/**
 * The memory limit to recommend, in MiB. It allows for caches of the default size, which grow with the limit.
 */
function limitFor(total: number, cache: number, current: number): number {
  const defaultAt = (limit: number): number =>
    defaultCacheBytes({ cores: 1, memoryBytes: limit * MIB }) / MIB;
  const growthAt = (limit: number): number =>
    Math.floor(cache / defaultAt(current)) * (defaultAt(limit) - defaultAt(current));
  let limit = Math.ceil(total / LIMIT_STEP_MIB) * LIMIT_STEP_MIB;
  while (total + growthAt(limit) > limit) limit += LIMIT_STEP_MIB;
  return limit;
}

/** The number of workers to start for the first configuration. An explicitly configured number is not reduced. */
export function workersToStart(
  demand: MemoryDemand,
  limitBytes: number,
  { workers }: Pick<Options['engine'], 'workers'>,
): number {
  if (workers !== 0) return demand.workers;
  const fitting = (caches: MemoryDemand['caches']): number =>
    findMemoryShortage({ ...demand, caches }, limitBytes)?.fittingWorkers ?? demand.workers;
  // If no number of workers leaves room for full caches, ignore the caches: fewer workers would not help, and the
  // caches may never fill.
  return fitting(demand.caches) || fitting({}) || 1;
}
