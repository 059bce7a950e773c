import { monitorEventLoopDelay, performance } from 'node:perf_hooks';
import { Gauge, type Registry } from 'prom-client';

/** How often it is looked whether the event loop has work. */
const CHECK_INTERVAL_MS = 1_000;
/** Between two samples while it has. */
const SAMPLE_MS = 10;
/** Work between two looks that is worth samples. */
const BUSY_MS = 50;

/** Names and meanings are those that prom-client gives every process of Node. */
const GAUGES = {
  min: 'The minimum recorded event loop delay.',
  max: 'The maximum recorded event loop delay.',
  mean: 'The mean of the recorded event loop delays.',
  stddev: 'The standard deviation of the recorded event loop delays.',
  p50: 'The 50th percentile of the recorded event loop delays.',
  p90: 'The 90th percentile of the recorded event loop delays.',
  p99: 'The 99th percentile of the recorded event loop delays.',
} as const;
type Statistic = keyof typeof GAUGES;
const STATISTICS = Object.keys(GAUGES) as Statistic[];

function nameOf(statistic: Statistic): string {
  return `nodejs_eventloop_lag_${statistic}_seconds`;
}

export const LAG_GAUGES: readonly string[] = STATISTICS.map(nameOf);

/** What knows how the loop fares: Node, or a test. */
export interface LoopMeter {
  readonly delays: Pick<
    ReturnType<typeof monitorEventLoopDelay>,
    'enable' | 'disable' | 'reset' | 'count' | 'min' | 'max' | 'mean' | 'stddev' | 'percentile'
  >;
  /** Time that the loop has spent at work so far, in ms. */
  readonly activeMs: () => number;
}

/**
 * How long the event loop of the main thread keeps others waiting. A sample every 10 ms would be nearly all that an idle
 * process does, so they are taken while there is work only. What the loop did before that counts for the maximum, as one.
 */
export class EventLoopLag {
  readonly #meter: LoopMeter;
  #lastActiveMs: number;
  #isSampling = false;
  #unsampledMs = 0;

  constructor(registry: Registry, meter: LoopMeter = nodesMeter()) {
    this.#meter = meter;
    this.#lastActiveMs = meter.activeMs();
    const registers = [registry];
    const gauges = new Map<Statistic, Gauge>();
    const collect = (): void => {
      for (const [statistic, gauge] of gauges) gauge.set(this.#read(statistic) / 1000);
      meter.delays.reset();
      this.#unsampledMs = 0;
    };
    for (const statistic of STATISTICS) {
      // The first gauge to be collected updates all of them.
      const first = gauges.size === 0 ? { collect } : {};
      const options = { name: nameOf(statistic), help: GAUGES[statistic], registers };
      gauges.set(statistic, new Gauge({ ...options, ...first }));
    }
  }

  start(): void {
    setInterval(() => {
      this.look();
    }, CHECK_INTERVAL_MS).unref();
  }

  /** Takes samples from now on, or no longer. */
  look(): void {
    const { delays, activeMs } = this.#meter;
    const now = activeMs();
    const workMs = now - this.#lastActiveMs;
    this.#lastActiveMs = now;
    if (!this.#isSampling) this.#unsampledMs = Math.max(this.#unsampledMs, workMs);
    const isBusy = workMs > BUSY_MS;
    if (isBusy === this.#isSampling) return;
    this.#isSampling = isBusy;
    if (isBusy) delays.enable();
    else delays.disable();
  }

  /** In ms; 0 without a sample. */
  #read(statistic: Statistic): number {
    const { delays } = this.#meter;
    const sampled = delays.count === 0 ? 0 : nanosecondsOf(delays, statistic) / 1e6;
    return statistic === 'max' ? Math.max(sampled, this.#unsampledMs) : sampled;
  }
}

function nanosecondsOf(delays: LoopMeter['delays'], statistic: Statistic): number {
  const isPercentile = statistic === 'p50' || statistic === 'p90' || statistic === 'p99';
  return isPercentile ? delays.percentile(Number(statistic.slice(1))) : delays[statistic];
}

function nodesMeter(): LoopMeter {
  return {
    delays: monitorEventLoopDelay({ resolution: SAMPLE_MS }),
    activeMs: () => performance.eventLoopUtilization().active,
  };
}
