import type { Registry } from 'prom-client';

import { MEMORY_USES, type MemoryBudget } from '../util/memory-budget.js';
import { METRICS } from './metrics-catalog.js';
import { registerAtScrape } from './scraped-metric.js';

/** Publishes the limit of the memory budget, its usage and its refusals. */
export function registerMemoryBudget(registry: Registry, budget: MemoryBudget): void {
  registerAtScrape(registry, METRICS.memoryBudgetLimit, () => [{ labels: {}, value: budget.limitBytes }]);
  registerAtScrape(registry, METRICS.memoryBudgetUsed, () =>
    MEMORY_USES.map((use) => ({ labels: { use }, value: budget.usedBytes(use) })),
  );
  registerAtScrape(registry, METRICS.memoryBudgetRefusals, () =>
    MEMORY_USES.map((use) => ({ labels: { use }, value: budget.refusals(use) })),
  );
}
