import {
  combineTotals,
  HISTORY_MS,
  minus,
  SAMPLE_MS,
  type TrafficSample,
  type TrafficTotals,
} from '../management/api/traffic.js';
import type { Clock } from '../../shared/util/async/clock.js';

/** The traffic of the last 15 minutes, so that the dashboard's charts are full as soon as it opens. */
export class TrafficHistory {
  readonly #read: () => TrafficTotals;
  readonly #clock: Clock;
  readonly #samples: TrafficSample[] = [];

  constructor(read: () => TrafficTotals, clock: Clock) {
    this.#read = read;
    this.#clock = clock;
  }

  /** Samples until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    let before = this.#read();
    let slot = Math.floor(this.#clock.now() / SAMPLE_MS);
    for (;;) {
      await this.#clock.sleep(Math.min(SAMPLE_MS, (slot + 1) * SAMPLE_MS - this.#clock.now()), signal);
      if (signal.aborted) return;
      const previousSlot = slot;
      slot = Math.floor(this.#clock.now() / SAMPLE_MS);
      if (slot === previousSlot) continue;
      const totals = this.#read();
      // After a stall the counts span several intervals. One sample would show them as a spike, so they leave a gap.
      if (slot === previousSlot + 1)
        this.#samples.push({ atMs: slot * SAMPLE_MS, ...combineTotals(totals, before, minus) });
      if (this.#samples.length > HISTORY_MS / SAMPLE_MS) this.#samples.shift();
      before = totals;
    }
  }

  since(sinceMs: number): readonly TrafficSample[] {
    return this.#samples.filter(({ atMs }) => atMs > sinceMs);
  }
}
