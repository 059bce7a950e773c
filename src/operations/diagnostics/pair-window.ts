import type { Clock } from '../../shared/util/async/clock.js';

/** Counts for one route and one of its backends. */
interface Pair {
  readonly route: string;
  readonly backend: string;
}

interface WindowOptions<T> {
  /** The counts since the process started. */
  readonly read: () => Iterable<T>;
  readonly subtract: (now: T, before: T) => T;
  readonly windowMs: number;
  /** The period is up to this much shorter than `windowMs`. */
  readonly stepMs: number;
}

interface Snapshot<T> {
  readonly atMs: number;
  readonly pairs: ReadonlyMap<string, T>;
}

/** Turns counts since the start into those of a recent period. */
export class PairWindow<T extends Pair> {
  readonly #options: WindowOptions<T>;
  readonly #clock: Clock;
  #oldest: Snapshot<T>;
  readonly #newer: Snapshot<T>[] = [];

  constructor(options: WindowOptions<T>, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
    this.#oldest = { atMs: clock.now(), pairs: new Map() };
  }

  get periodMs(): number {
    return this.#clock.now() - this.#oldest.atMs;
  }

  /** Takes snapshots until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { read, windowMs, stepMs } = this.#options;
    for (;;) {
      await this.#clock.sleep(stepMs, signal);
      if (signal.aborted) return;
      const pairs = new Map(Array.from(read(), (pair) => [keyOf(pair), pair]));
      this.#newer.push({ atMs: this.#clock.now(), pairs });
      if (this.#newer.length >= windowMs / stepMs) this.#oldest = this.#newer.shift() ?? this.#oldest;
    }
  }

  current(): readonly T[] {
    const { read, subtract } = this.#options;
    return Array.from(read(), (now) => {
      const before = this.#oldest.pairs.get(keyOf(now));
      const difference = before ? subtract(now, before) : now;
      // The counts of a pair start again when it leaves the configuration and returns.
      const isReset = Object.values(difference)
        .flat()
        .some((count) => typeof count === 'number' && count < 0);
      return isReset ? now : difference;
    });
  }
}

function keyOf({ route, backend }: Pair): string {
  return `${route} ${backend}`;
}
