import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';

import { EventLoopLag, LAG_GAUGES } from './event-loop-lag.js';
import type { Labels } from './metric-description.js';
import { METRICS, type MetricDescription } from './metrics-catalog.js';
import { hasObjectLabel, ObjectSeries, type ServedTest } from './object-series.js';

type MetricName = keyof typeof METRICS;

/** The interval of prom-client's own event-loop sampling, which {@link EventLoopLag} replaces. */
const HARDLY_EVER_MS = 2 ** 31 - 1;

/** What counts something. Names are keys of the catalog, so nothing unlisted can be published. */
export interface Metrics {
  increment(metric: MetricName, labels?: Labels, amount?: number): void;
  set(metric: MetricName, value: number, labels?: Labels): void;
  observe(metric: MetricName, value: number, labels?: Labels): void;
}

/** The process's registry; values of the data plane are added by `registerTraffic`. */
export class PrometheusMetrics implements Metrics {
  readonly registry = new Registry();
  readonly #counters = new Map<MetricName, Counter>();
  readonly #gauges = new Map<MetricName, Gauge>();
  readonly #histograms = new Map<MetricName, Histogram>();
  readonly #objectSeries = new Map<MetricName, ObjectSeries>();
  #isServed: ServedTest = () => true;

  constructor() {
    collectDefaultMetrics({ register: this.registry, eventLoopMonitoringPrecision: HARDLY_EVER_MS });
    for (const name of LAG_GAUGES) this.registry.removeSingleMetric(name);
    new EventLoopLag(this.registry).start();
  }

  /** From now on, each scrape first ends the series of the objects that are not served. */
  followObjects(isServed: ServedTest): void {
    this.#isServed = isServed;
  }

  /** Lists a counter in the scrape before it has a series. */
  declareCounter(metric: MetricName): Counter {
    return this.#get(this.#counters, metric, (options) => new Counter(options));
  }

  increment(metric: MetricName, labels: Labels = {}, amount = 1): void {
    this.declareCounter(metric).inc(this.#admit(metric, labels), amount);
  }

  set(metric: MetricName, value: number, labels: Labels = {}): void {
    const gauge = this.#get(this.#gauges, metric, (options) => new Gauge(options));
    gauge.set(this.#admit(metric, labels), value);
  }

  observe(metric: MetricName, value: number, labels: Labels = {}): void {
    const histogram = this.#get(this.#histograms, metric, (options) => new Histogram(options));
    histogram.observe(this.#admit(metric, labels), value);
  }

  /** The text exposition format. */
  text(): Promise<string> {
    for (const [metric, series] of this.#objectSeries)
      for (const labels of series.release(this.#isServed))
        for (const made of [this.#counters, this.#gauges, this.#histograms]) made.get(metric)?.remove(labels);
    return this.registry.metrics();
  }

  #admit(metric: MetricName, labels: Labels): Labels {
    return { ...(this.#objectSeries.get(metric)?.admit(labels) ?? labels) };
  }

  #get<T>(made: Map<MetricName, T>, metric: MetricName, make: (options: MetricOptions) => T): T {
    const known = made.get(metric);
    if (known !== undefined) return known;
    const created = make(metricOptions(METRICS[metric], this.registry));
    made.set(metric, created);
    if (hasObjectLabel(METRICS[metric])) this.#objectSeries.set(metric, new ObjectSeries(METRICS[metric]));
    return created;
  }
}

interface MetricOptions {
  name: string;
  help: string;
  labelNames: string[];
  registers: Registry[];
  buckets?: number[];
}

export function metricOptions(description: MetricDescription, registry: Registry): MetricOptions {
  const { name, help, labels, buckets } = description;
  return {
    name,
    help,
    labelNames: [...labels],
    registers: [registry],
    ...(buckets && { buckets: [...buckets] }),
  };
}
