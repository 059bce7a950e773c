import type { RedisOptions } from '../../engine/cache/tiers/tier-options.js';
import type { ControlUpkeep } from '../../engine/runtime/workers/protocol.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { List } from '../../shared/util/collections/list.js';
import { CountTable } from './count-table.js';
import { PublishedCounts } from './published-counts.js';
import { ReplicaCounts } from './replica-counts.js';

const SWEEP_MS = 5_000;
/** Lost keys are reported at most once in this many sweeps, which is a minute. */
const SWEEPS_PER_WARNING = 12;

/** The main thread's part of rate limits: frees the memory of expired keys and removed limits, and shares counts. */
export class CountUpkeep implements ControlUpkeep {
  readonly #replicas: ReplicaCounts | undefined;
  readonly #logger: Logger;
  #sweepsUntilWarning = 0;
  #controls: List<AccessControl> | undefined;
  #limits = new Map<SharedArrayBuffer, PublishedCounts>();
  /** Workers still use a replaced limit for a moment, so its table is closed by the second sweep. */
  readonly #removed: CountTable[] = [];
  #closing: readonly CountTable[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(redis: RedisOptions | undefined, logger: Logger) {
    this.#replicas = redis && new ReplicaCounts(redis, logger);
    this.#logger = logger;
  }

  follow(controls: List<AccessControl>, memoryOf: (key: string) => SharedArrayBuffer | undefined): void {
    const pool = memoryOf('rate-limit');
    if (!pool || controls === this.#controls) return;
    const before = this.#limits;
    this.#controls = controls;
    this.#limits = new Map();
    for (const limit of controls) {
      if (limit.type !== 'rate-limit') continue;
      const memory = memoryOf(limit.key);
      if (!memory) continue;
      const counts = before.get(memory) ?? new PublishedCounts(limit, new CountTable(limit, memory, pool));
      counts.limit = limit;
      this.#limits.set(memory, counts);
    }
    for (const [memory, { table }] of before) if (!this.#limits.has(memory)) this.#removed.push(table);
    this.#replicas?.follow([...this.#limits.values()].filter(({ limit }) => limit.requests > 0));
    this.#timer ??= setInterval(() => {
      this.sweep();
    }, SWEEP_MS).unref();
  }

  sweep(): void {
    for (const table of this.#closing) table.close();
    this.#closing = this.#removed.splice(0);
    for (const { table } of this.#limits.values()) table.sweep();
    if (--this.#sweepsUntilWarning <= 0) this.#reportLostKeys();
  }

  #reportLostKeys(): void {
    for (const { limit, table } of this.#limits.values()) {
      const evicted = table.takeLostKeys();
      if (evicted === 0) continue;
      this.#sweepsUntilWarning = SWEEPS_PER_WARNING;
      this.#logger.warn(
        { limit: limit.key, evicted },
        'rate limit is full and has evicted keys, so their clients can exceed it; use a shorter window or keys with fewer values',
      );
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#replicas?.close();
  }
}
