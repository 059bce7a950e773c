import type { Observable, Subscription } from 'rxjs';

import type { Clock } from '../../../shared/util/async/clock.js';

export interface WorkQueueOptions<V> {
  /** Resolves with the retry delay in milliseconds, or with nothing when done. Must not reject. */
  readonly handle: (key: string, value: V) => Promise<number | undefined>;
  readonly concurrency: number;
  /** Selects the keys that are handled before all others. */
  readonly isUrgent?: (key: string) => boolean;
  readonly clock: Clock;
  /** Emits when the dependency may work again, so that delayed retries start at once. */
  readonly recovered$?: Observable<unknown>;
}

interface Delay {
  readonly abort: AbortController;
  isOver: boolean;
}

/**
 * A work queue by key. A newer value replaces a queued one, a key is never handled concurrently, and a retry
 * uses the newest value.
 */
export class WorkQueue<V> {
  readonly #options: WorkQueueOptions<V>;
  /** Each in the order in which it is handled. */
  readonly #urgent = new Map<string, V>();
  readonly #waiting = new Map<string, V>();
  readonly #active = new Set<string>();
  /** Keys that wait for a retry. */
  readonly #delayed = new Map<string, Delay>();
  readonly #recoveries: Subscription | undefined;
  #idle: (() => void)[] = [];
  #stopped = false;

  constructor(options: WorkQueueOptions<V>) {
    this.#options = options;
    this.#recoveries = options.recovered$?.subscribe({
      next: () => {
        this.#retryNow();
      },
      // Retries then simply run when they are due.
      error: () => undefined,
    });
  }

  /** The number of keys that are queued or wait for a retry. A key that does both counts twice. */
  get backlog(): number {
    return this.#urgent.size + this.#waiting.size + this.#delayed.size;
  }

  add(key: string, value: V): void {
    if (this.#stopped) return;
    this.#laneOf(key).set(key, value);
    this.#next();
  }

  /** Drops work that has not started. */
  remove(key: string): void {
    this.#forget(key);
    this.#next();
  }

  clear(): void {
    this.retain(() => false);
  }

  /** Drops work that has not started, except for the keys that `keeps` accepts. */
  retain(keeps: (key: string) => boolean): void {
    for (const lane of [this.#urgent, this.#waiting, this.#delayed]) {
      for (const key of [...lane.keys()]) {
        if (!keeps(key)) this.#forget(key);
      }
    }
    this.#next();
  }

  /** Resolves when no work is queued or running. */
  idle(): Promise<void> {
    if (this.#isIdle()) return Promise.resolve();
    return new Promise((resolve) => {
      this.#idle.push(resolve);
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#recoveries?.unsubscribe();
    this.clear();
  }

  #isIdle(): boolean {
    return this.backlog + this.#active.size === 0;
  }

  #laneOf(key: string): Map<string, V> {
    return this.#options.isUrgent?.(key) === true ? this.#urgent : this.#waiting;
  }

  #forget(key: string): void {
    this.#laneOf(key).delete(key);
    this.#delayed.get(key)?.abort.abort();
    this.#delayed.delete(key);
  }

  #next(): void {
    this.#begin(this.#urgent);
    this.#begin(this.#waiting);
    if (!this.#isIdle()) return;
    const idle = this.#idle;
    this.#idle = [];
    for (const resolve of idle) resolve();
  }

  #begin(lane: Map<string, V>): void {
    for (const [key, value] of lane) {
      if (this.#active.size >= this.#options.concurrency) return;
      if (this.#active.has(key) || this.#delayed.has(key)) continue;
      lane.delete(key);
      void this.#run(key, value);
    }
  }

  async #run(key: string, value: V): Promise<void> {
    this.#active.add(key);
    const retryMs = await this.#options.handle(key, value);
    this.#active.delete(key);
    if (retryMs !== undefined && !this.#stopped) void this.#retry(key, value, retryMs);
    this.#next();
  }

  #retryNow(): void {
    for (const delay of this.#delayed.values()) {
      delay.isOver = true;
      delay.abort.abort();
    }
  }

  async #retry(key: string, value: V, ms: number): Promise<void> {
    const delay: Delay = { abort: new AbortController(), isOver: false };
    this.#delayed.set(key, delay);
    await this.#options.clock.sleep(ms, delay.abort.signal);
    if (delay.abort.signal.aborted && !delay.isOver) return;
    this.#delayed.delete(key);
    const lane = this.#laneOf(key);
    // A newer value that came meanwhile stays.
    if (!lane.has(key)) lane.set(key, value);
    this.#next();
  }
}
