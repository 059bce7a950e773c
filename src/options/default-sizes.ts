import type { ProcessLimits } from '../shared/util/process/process-limits.js';

const MIB = 1024 * 1024;
/** An idle worker takes 28 MiB, and a busy one its young objects and buffers as well. */
const WORKER_BYTES = 96 * MIB;
const MAX_CACHE_BYTES = 512 * MIB;
const MAX_BUDGET_BYTES = 1024 * MIB;

/** One for each core, as long as all of them fit into half of the memory. */
export function defaultWorkers({ cores, memoryBytes }: ProcessLimits): number {
  return Math.max(1, Math.min(cores, Math.floor(memoryBytes / 2 / WORKER_BYTES)));
}

/** 512 MiB, but no more than a quarter of the memory. */
export function defaultCacheBytes({ memoryBytes }: ProcessLimits): number {
  return Math.min(MAX_CACHE_BYTES, Math.floor(memoryBytes / 4));
}

/** The workers and the cache leave at least a quarter of the memory. Half of that is for garbage and socket buffers. */
export function defaultBudgetBytes({ memoryBytes }: ProcessLimits): number {
  return Math.min(MAX_BUDGET_BYTES, Math.floor(memoryBytes / 8));
}

/** One each for small requests, large requests, uploads and slow namespaces, and one that finishes a slow inspection. */
export const MIN_INSPECTORS = 5;
/** Inspectors share the last eighth of the memory with garbage, and each needs 30 to 50 MiB of its own. */
const MEMORY_PER_INSPECTOR = 200 * MIB;

/** As many as the memory allows, but no more than one for the small and one for the large requests of each worker. */
export function defaultInspectors({ memoryBytes }: ProcessLimits, workers: number): number {
  return Math.max(MIN_INSPECTORS, Math.min(2 * workers + 3, Math.floor(memoryBytes / MEMORY_PER_INSPECTOR)));
}
