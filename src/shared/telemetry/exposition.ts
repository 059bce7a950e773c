/**
 * Writes the Prometheus text format. prom-client builds a whole scrape in memory, and the metrics of thousands of routes are
 * too large for that.
 */
import type { MetricDescription } from './metric-description.js';

export function headerOf({ name, type, help }: Omit<MetricDescription, 'labels'>): string {
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
}

export function labelsOf(labels: Readonly<Record<string, string | number>>): string {
  const escaped = (value: string): string => value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n');
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${escaped(String(value))}"`)
    .join();
}

export function lineOf(name: string, labels: string, value: number): string {
  return `${name}{${labels}} ${value}\n`;
}

export interface Observations {
  readonly bounds: readonly number[];
  /** One for each bound, and one for larger values. Not cumulative. */
  readonly buckets: ArrayLike<number>;
  readonly sum: number;
}

export function histogramOf(name: string, labels: string, { bounds, buckets, sum }: Observations): string {
  let text = '';
  let count = 0;
  for (let bucket = 0; bucket <= bounds.length; bucket++) {
    count += buckets[bucket] ?? 0;
    text += lineOf(`${name}_bucket`, `${labels},le="${bounds[bucket] ?? '+Inf'}"`, count);
  }
  return text + lineOf(`${name}_sum`, labels, sum) + lineOf(`${name}_count`, labels, count);
}
