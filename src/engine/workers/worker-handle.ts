import { Worker } from 'node:worker_threads';

import { messageOf, OperatorError } from '../../util/errors.js';
import type { TierConnection } from '../cache/tiers/tier-protocol.js';
import { ThreadChannel } from '../threads/thread-channel.js';
import { DescriptorSet } from '../transport/epoll/descriptor-set.js';
import { inlineMore } from './inlining.js';
import type { LiveOptions } from '../data-plane/data-plane-options.js';
import {
  ADJUST,
  COMMIT,
  CONNECT_TIER,
  DISCARD,
  DRAIN,
  type Outcomes,
  PREPARE,
  type PreparedRevision,
  STAGE,
  START,
  type WorkerData,
  type WorkerStart,
} from './protocol.js';
import { splitDelta } from '../data-plane/delta-parts.js';
import { TerminationLock } from '../threads/termination-lock.js';
import { memoryBudget } from '../../util/memory-budget.js';

// The entry is TypeScript when the sources run as they are, all its modules in one when they were built.
const ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './worker.ts' : './worker.bundle.js',
  import.meta.url,
);

/** Of the threads that live: `process.exit` terminates them. */
const locks = new Set<TerminationLock>();
process.on('exit', () => {
  for (const lock of locks) lock.seize();
});

/** One worker thread. Whatever it is asked for fails with ERR_WORKER_LOST when the thread dies. */
export class WorkerHandle {
  readonly #worker: Worker;
  readonly #lock = new TerminationLock();
  readonly channel: ThreadChannel;
  readonly started: Promise<string>;

  constructor(start: WorkerStart, onLost: (error: OperatorError) => void) {
    inlineMore();
    const descriptors = new DescriptorSet();
    const budget = memoryBudget.share();
    this.#worker = new Worker(ENTRY, {
      workerData: {
        ...start,
        descriptors: descriptors.memory,
        lock: this.#lock.memory,
        budget,
      } satisfies WorkerData,
    });
    locks.add(this.#lock);
    this.channel = new ThreadChannel(this.#worker);
    this.started = this.channel.ask(START, undefined);
    this.started.catch(() => undefined); // reported through onLost
    let fault: unknown;
    this.#worker.on('error', (error) => {
      fault = error;
    });
    this.#worker.on('exit', (code) => {
      descriptors.closeAll();
      memoryBudget.reclaim(budget);
      locks.delete(this.#lock);
      const lost = new OperatorError('ERR_WORKER_LOST', `worker thread ended with code ${String(code)}`, {
        cause: fault,
      });
      this.channel.close(lost);
      onLost(lost);
    });
  }

  /** Rejects with ERR_CONFIG_REJECTED when the worker cannot serve it. */
  async prepare(prepared: PreparedRevision): Promise<void> {
    try {
      const parts = splitDelta(prepared.delta);
      for (const part of parts.slice(0, -1)) await this.channel.ask(STAGE, part);
      await this.channel.ask(PREPARE, { ...prepared, delta: parts.at(-1) ?? {} });
    } catch (error) {
      throw error instanceof OperatorError
        ? error
        : new OperatorError('ERR_CONFIG_REJECTED', messageOf(error));
    }
  }

  commit(revision: number): Promise<Outcomes> {
    return this.channel.ask(COMMIT, revision);
  }

  async discard(): Promise<void> {
    await this.channel.ask(DISCARD, undefined);
  }

  async adjust(options: LiveOptions): Promise<void> {
    await this.channel.ask(ADJUST, options);
  }

  async connectTier(cache: string, connection: TierConnection): Promise<void> {
    await this.channel.ask(CONNECT_TIER, { cache, ...connection }, [connection.port]);
  }

  async drain(timeoutMs: number): Promise<void> {
    await this.channel.ask(DRAIN, { timeoutMs });
  }

  async terminate(): Promise<void> {
    this.#lock.seize();
    await this.#worker.terminate();
  }
}
