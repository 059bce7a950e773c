import type { Registry } from 'prom-client';

import { LOG_KINDS } from './line-queue.js';
import type { Logger } from './logger.js';
import { METRICS } from './metrics-catalog.js';
import { registerAtScrape } from './scraped-metric.js';
import { standardOutput } from './standard-output.js';

const WARNING_INTERVAL_MS = 10_000;

/** Publishes the number of dropped lines, and marks each gap in the log itself. */
export function reportDroppedLines(registry: Registry, logger: Logger): void {
  const { queue } = standardOutput();
  registerAtScrape(registry, METRICS.logLinesDropped, () =>
    LOG_KINDS.map((log) => ({ labels: { log }, value: queue.droppedLines(log) })),
  );
  let reported = 0;
  setInterval(() => {
    const total = LOG_KINDS.reduce((sum, kind) => sum + queue.droppedLines(kind), 0);
    if (total > reported)
      logger.warn({ lines: total - reported }, 'log lines dropped: standard output is read too slowly');
    reported = total;
  }, WARNING_INTERVAL_MS).unref();
}
