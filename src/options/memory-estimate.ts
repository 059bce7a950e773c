/** The sizing rule of docs/reference/sizing.md. `make measure-scale` compares it with real processes. */
import { uploadInspectors } from '../controls/waf/config.js';
import type { HttpRoute } from '../shared/ir/http.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../shared/ir/proxy-configuration.js';
import { addCount } from '../shared/util/collections/collections.js';
import { listDifference } from '../shared/util/collections/differences.js';
import type { ProcessLimits } from '../shared/util/process/process-limits.js';
import { defaultCacheBytes, defaultInspectors } from './default-sizes.js';
import type { Options } from './schema.js';

const KIB = 1024;
const MIB = 1024 * KIB;

/** The resident KiB for each object: once in the process, and once more in each worker. */
export const MEMORY_COSTS = {
  base: { process: 140 * KIB, worker: 35 * KIB },
  traffic: { process: 0, worker: 60 * KIB },
  rules: { process: 7, worker: 3 },
  // The metrics of ingress-nginx keep about five label sets for a rule.
  locations: { process: 6, worker: 1 },
  // The counters of a route with one backend. The garbage of a scrape fits into the share for reloads.
  routes: { process: 2, worker: 2.5 },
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

/** Evicted requests stay in the heap until the next full garbage collection. */
const HISTORY_FACTOR = 2;

/** The resident MiB of an inspector process at its measured peak, and what an upload of the default `maxUploadSize` adds to one. */
export const FIREWALL_COSTS = { inspector: 52, upload: 150 } as const;

type Item = keyof typeof MEMORY_COSTS;

export type ConfigurationSize = Readonly<Record<Exclude<Item, 'base' | 'traffic'>, number>> & {
  /** The names of the caches that policies use. Other caches stay empty, and so take no resident memory. */
  readonly usedCaches: readonly string[];
  /** Without a firewall, no inspector starts. */
  readonly hasFirewall: boolean;
};

/** Measures the size of successive configurations incrementally, by visiting only what has changed. */
export class ConfigurationMeter {
  readonly #patterns = new Map<string, number>();
  readonly #caches = new Map<string, number>();
  #routes = EMPTY_CONFIGURATION.routes;
  #policies = EMPTY_CONFIGURATION.policies;
  #controls = EMPTY_CONFIGURATION.accessControls;
  #rules = 0;
  #locations = 0;
  #firewalls = 0;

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
    this.#countFirewalls(accessControls);
    return {
      rules: this.#rules,
      locations: this.#locations,
      routes: routes.length,
      backends: upstreams.length,
      controls: accessControls.length,
      certificates: certificates.length,
      patterns: this.#patterns.size,
      usedCaches: [...this.#caches.keys()],
      hasFirewall: this.#firewalls > 0,
    };
  }

  #countCaches(policies: ProxyConfiguration['policies']): void {
    const { removed, added } = listDifference(this.#policies, policies);
    this.#policies = policies;
    for (const one of added) if (one.handler === 'proxycache') addCount(this.#caches, one.cacheName, 1);
    for (const one of removed) if (one.handler === 'proxycache') addCount(this.#caches, one.cacheName, -1);
  }

  #countFirewalls(controls: ProxyConfiguration['accessControls']): void {
    const { removed, added } = listDifference(this.#controls, controls);
    this.#controls = controls;
    for (const { type } of added) if (type === 'waf') this.#firewalls++;
    for (const { type } of removed) if (type === 'waf') this.#firewalls--;
  }

  #count({ rules }: HttpRoute, amount: 1 | -1): void {
    this.#rules += amount * rules.length;
    for (const { location } of rules) if (location) this.#locations += amount;
    for (const { path, headers, queryParams } of rules.flatMap(({ matches }) => matches))
      for (const { type, value } of [path, ...headers, ...queryParams])
        if (type === 'regex') addCount(this.#patterns, value, amount);
  }
}

export interface MemoryDemand {
  readonly size: ConfigurationSize;
  readonly caches: Options['caches'];
  readonly historyBytes: number;
  readonly workers: number;
  /** The most inspector processes. Their default number grows with the memory limit. */
  readonly inspectors: { readonly count: number; readonly isDefault: boolean };
}

/** @param workers the number that the pod would start if memory were no concern. */
export function inspectorsOf(
  { waf }: Pick<Options['engine'], 'waf'>,
  limits: Pick<ProcessLimits, 'memoryBytes'>,
  workers: number,
): MemoryDemand['inspectors'] {
  return {
    count: waf.inspectors ?? defaultInspectors(limits, workers),
    isDefault: waf.inspectors === undefined,
  };
}

export function withoutFirewall(demand: MemoryDemand): MemoryDemand {
  return { ...demand, size: { ...demand.size, hasFirewall: false } };
}

function firewallCost({ hasFirewall }: ConfigurationSize, inspectors: number): number {
  if (!hasFirewall) return 0;
  return inspectors * FIREWALL_COSTS.inspector + uploadInspectors(inspectors) * FIREWALL_COSTS.upload;
}

/**
 * Estimates the memory in MiB. `idle` is the process with its workers and configuration, after every route has been
 * requested.
 */
export function estimateMemory({
  size,
  caches,
  historyBytes,
  workers,
  inspectors,
}: MemoryDemand): Readonly<Record<'idle' | 'reload' | 'traffic' | 'cache' | 'firewall' | 'total', number>> {
  const costOf = (item: Item): number =>
    (MEMORY_COSTS[item].process + workers * MEMORY_COSTS[item].worker) / KIB;
  const counted = (
    ['rules', 'locations', 'routes', 'backends', 'controls', 'certificates', 'patterns'] as const
  ).map((item) => size[item] * costOf(item));
  const configuration = counted.reduce((sum, part) => sum + part);
  const idle = Math.ceil(costOf('base') + configuration);
  const reload = Math.ceil(configuration * RELOAD_SHARE);
  const cacheBytes = size.usedCaches.reduce((sum, name) => sum + (caches[name]?.maxSizeBytes ?? 0), 0);
  const traffic = costOf('traffic') + Math.ceil((HISTORY_FACTOR * historyBytes) / MIB);
  const cache = Math.ceil(cacheBytes / MIB);
  const firewall = firewallCost(size, inspectors.count);
  return { idle, reload, traffic, cache, firewall, total: idle + reload + traffic + cache + firewall };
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
  const { idle, reload, traffic, cache, firewall, total } = estimateMemory(demand);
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
    ...(firewall > 0 ? [`${firewall} for the firewall`] : []),
  ];
  const raise = `the memory limit to ${limitFor(demand, limit)}Mi`;
  return {
    fittingWorkers,
    cause: `With ${workers === 1 ? '1 worker' : `${workers} workers`}, this configuration needs about ${total} MiB (${parts.join(', ')}), but the memory limit is ${limit} MiB`,
    fix:
      fittingWorkers > 0 ? `Set engine.workers to ${fittingWorkers}, or raise ${raise}.` : `Raise ${raise}.`,
  };
}

const LIMIT_STEP_MIB = 128;

/**
 * The memory limit to recommend, in MiB. It allows for the default size of caches and the default number of inspectors,
 * which grow with the limit.
 */
function limitFor(demand: MemoryDemand, current: number): number {
  const { size, workers, inspectors } = demand;
  const { total, cache, firewall } = estimateMemory(demand);
  const defaultAt = (limit: number): number =>
    defaultCacheBytes({ cores: 1, memoryBytes: limit * MIB }) / MIB;
  const inspectorsAt = (limit: number): number =>
    inspectors.isDefault ? defaultInspectors({ memoryBytes: limit * MIB }, workers) : 0;
  const growthAt = (limit: number): number =>
    Math.floor(cache / defaultAt(current)) * (defaultAt(limit) - defaultAt(current)) +
    Math.max(firewallCost(size, inspectorsAt(limit)) - firewall, 0);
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
  const fitting = (given: MemoryDemand): number =>
    findMemoryShortage(given, limitBytes)?.fittingWorkers ?? demand.workers;
  // If no number of workers leaves room for full caches, ignore the caches: fewer workers would not help, and the
  // caches may never fill. A firewall must not raise the number in that way.
  const most = fitting(withoutFirewall(demand)) || demand.workers;
  return fitting(demand) || Math.min(fitting({ ...demand, caches: {} }), most) || 1;
}
