import { MessageChannel, Worker } from 'node:worker_threads';

import type { Logger, LogLevel } from '../../../shared/telemetry/logger.js';
import { memoryBudget } from '../../../shared/util/memory-budget.js';
import { ThreadChannel } from '../../base/threads/thread-channel.js';
import type { NamedCaches } from '../stores/open-stores.js';
import type { SharedCaches } from '../stores/shared/shared-caches.js';
import type { TierStart } from './tier-thread.js';
import { ATTACH, ConnectionCounts, LEAVE, TIER_STATE, type TierConnection } from './tier-protocol.js';
import type { TierState } from './tier-state.js';

// The entry is TypeScript when the sources run as they are, JavaScript when they were built.
const ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './tier-thread.ts' : './tier-thread.js',
  import.meta.url,
);
const RESTART_MS = 1_000;

export interface LowerTiersOptions {
  readonly caches: NamedCaches;
  readonly shared: SharedCaches;
  readonly logger: Logger;
  readonly logLevel: LogLevel;
  /** Called when a tier has a new thread, to which the workers must be connected. */
  readonly onRestart: (cache: string) => void;
}

interface TierThread {
  readonly start: TierStart;
  worker: Worker;
  channel: ThreadChannel;
  state: TierState | undefined;
}

/** The threads of all second tiers, as the main thread sees them. */
export class LowerTiers {
  readonly #options: LowerTiersOptions;
  readonly #threads = new Map<string, TierThread>();
  #isClosing = false;

  constructor(options: LowerTiersOptions) {
    this.#options = options;
    const { caches, shared, logLevel } = options;
    for (const [cache, { tier, maxObjectSizeBytes: maxObjectBytes }] of Object.entries(caches)) {
      const location = tier && shared.tierAddressOf(cache);
      if (location) this.#start({ cache, tier, maxObjectBytes, logLevel, ...location });
    }
  }

  get caches(): readonly string[] {
    return [...this.#threads.keys()];
  }

  /** Returns the last reported state of each tier. */
  states(): readonly TierState[] {
    return [...this.#threads.values()].flatMap(({ state }) => state ?? []);
  }

  /** Creates a connection to a tier for one worker. Returns undefined if the tier's thread has just exited. */
  async connect(cache: string): Promise<TierConnection | undefined> {
    const { port1, port2 } = new MessageChannel();
    const counts = ConnectionCounts.create();
    try {
      await this.#threads.get(cache)?.channel.call(ATTACH, { port: port2, counts }, [port2]);
      return { port: port1, counts };
    } catch {
      port1.close();
      return undefined;
    }
  }

  /**
   * Releases the cache files for the successor of this process at once. Redis stays open until the last request has ended,
   * because a write must still invalidate.
   */
  async leave(drained: Promise<unknown>): Promise<void> {
    this.#isClosing = true;
    const leaving = [...this.#threads.values()].map(async ({ start, channel }) => {
      if (start.tier.provider === 'filesystem') await channel.call(LEAVE, undefined);
      await drained;
      await channel.call(LEAVE, undefined);
    });
    await Promise.allSettled([drained, ...leaving]);
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await Promise.all([...this.#threads.values()].map(({ worker }) => worker.terminate()));
  }

  #start(start: TierStart): void {
    const budget = memoryBudget.share();
    const worker = new Worker(ENTRY, { workerData: { ...start, budget } });
    const thread: TierThread = { start, worker, channel: new ThreadChannel(worker), state: undefined };
    this.#threads.set(start.cache, thread);
    thread.channel.onBusMessage(({ topic, value }) => {
      if (topic === TIER_STATE.name) thread.state = TIER_STATE.read(value);
    });
    let fault: unknown;
    worker.on('error', (error) => {
      fault = error;
    });
    worker.on('exit', () => {
      memoryBudget.reclaim(budget);
      thread.channel.close(new Error('the cache tier thread exited'));
      if (!this.#isClosing) void this.#restart(start, fault);
    });
  }

  async #restart(start: TierStart, fault: unknown): Promise<void> {
    const { logger, shared, onRestart } = this.#options;
    logger.error({ err: fault, cache: start.cache }, 'cache tier thread crashed, restarting it');
    await shared.forget(start.thread);
    setTimeout(() => {
      if (this.#isClosing) return;
      this.#start(start);
      onRestart(start.cache);
    }, RESTART_MS);
  }
}
