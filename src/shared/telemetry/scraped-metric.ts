import { Counter, Gauge, type Registry } from 'prom-client';

import type { MetricDescription } from './metrics-catalog.js';
import { metricOptions } from './metrics.js';

export interface Series {
  readonly labels: Record<string, string>;
  readonly value: number;
}

/** A counter or gauge whose values are read at each scrape. */
export function registerAtScrape(
  registry: Registry,
  description: MetricDescription,
  read: () => readonly Series[],
): void {
  const options = metricOptions(description, registry);
  if (description.type === 'counter') {
    const counter: Counter = new Counter({
      ...options,
      collect: () => {
        counter.reset();
        for (const { labels, value } of read()) counter.inc(labels, value);
      },
    });
    return;
  }
  const gauge: Gauge = new Gauge({
    ...options,
    collect: () => {
      gauge.reset();
      for (const { labels, value } of read()) gauge.set(labels, value);
    },
  });
}
