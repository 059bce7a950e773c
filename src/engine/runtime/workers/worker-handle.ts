import { type Transferable, Worker } from 'node:worker_threads';

import { messageOf, OperatorError } from '../../../shared/util/errors.js';
import { memoryBudget } from '../../../shared/util/memory-budget.js';
import { descriptorLimit } from '../../../shared/util/process/process-limits.js';
import type { TierConnection } from '../../cache/tiers/tier-protocol.js';
import type { LiveOptions } from '../data-plane/data-plane-options.js';
import { splitDelta } from '../data-plane/configuration-delta.js';
import { CallDeadlines } from '../../base/threads/call-deadlines.js';
import { Heartbeat } from '../../base/threads/heartbeat.js';
import { TerminationLock } from '../../base/threads/termination-lock.js';
import { ThreadChannel, type ThreadMethod } from '../../base/threads/thread-channel.js';
import { DescriptorSet } from '../../transport/epoll/descriptor-set.js';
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
import { shareLookupTurns } from '../../transport/background-lookups.js';
import type { WatchedWorker } from './watchdog.js';

/** The locks of the running threads, which `process.exit` terminates. */
const locks = new Set<TerminationLock>();
process.on('exit', () => {
  for (const lock of locks) lock.seize();
});

/** The deadline of a message to a worker. */
const CALL_MS = 60_000;

/** One worker thread. Its calls fail with ERR_WORKER_LOST when the thread dies. */
export class WorkerHandle implements WatchedWorker {
  readonly #heartbeat = new Heartbeat();
  readonly #deadlines = new CallDeadlines();
  #overdue: string | undefined;
  readonly #worker: Worker;
  readonly #lock = new TerminationLock();
  readonly channel: ThreadChannel;
  readonly started: Promise<string>;

  constructor(start: WorkerStart, onLost: (error: OperatorError) => void) {
    const descriptors = new DescriptorSet();
    const budget = memoryBudget.share();
    shareLookupTurns();
    this.#worker = new Worker(new URL(start.entry), {
      workerData: {
        ...start,
        descriptors: descriptors.memory,
        lock: this.#lock.memory,
        heartbeat: this.#heartbeat.memory,
        descriptorLimit: descriptorLimit(),
        budget,
      } satisfies WorkerData,
    });
    locks.add(this.#lock);
    this.channel = new ThreadChannel(this.#worker);
    this.started = this.#require(START, undefined);
    this.started.catch(() => undefined); // The fault is reported through onLost.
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

  get heartbeat(): number {
    return this.#heartbeat.count;
  }

  advanceCalls(ms: number): string | undefined {
    this.#deadlines.advance(ms);
    return this.#overdue;
  }

  /** Rejects with ERR_WORKER_TIMEOUT after `ms`. The worker keeps serving: it may be waiting for Redis or a disk. */
  call<Value, Result>(
    method: ThreadMethod<Value, Result>,
    value: NoInfer<Value>,
    ms = CALL_MS,
  ): Promise<Result> {
    return this.#deadlines.limit(
      this.channel.call(method, value),
      ms,
      () =>
        new OperatorError(
          'ERR_WORKER_TIMEOUT',
          `a worker did not respond to "${method.name}" within ${ms / 1000} s`,
        ),
    );
  }

  /** A worker that misses the deadline would serve an outdated configuration, so the watchdog replaces it. */
  #require<Value, Result>(
    method: ThreadMethod<Value, Result>,
    value: NoInfer<Value>,
    transfer?: readonly Transferable[],
  ): Promise<Result> {
    return this.#deadlines.limit(this.channel.call(method, value, transfer), CALL_MS, () => {
      this.#overdue = method.name;
      return new OperatorError('ERR_WORKER_LOST', `a worker did not respond to "${method.name}"`);
    });
  }

  /** Rejects with ERR_CONFIG_REJECTED when the worker cannot serve it. */
  async prepare(prepared: PreparedRevision): Promise<void> {
    try {
      const parts = splitDelta(prepared.delta);
      for (const part of parts.slice(0, -1)) await this.#require(STAGE, part);
      await this.#require(PREPARE, { ...prepared, delta: parts.at(-1) ?? {} });
    } catch (error) {
      throw error instanceof OperatorError
        ? error
        : new OperatorError('ERR_CONFIG_REJECTED', messageOf(error));
    }
  }

  commit(revision: number): Promise<Outcomes> {
    return this.#require(COMMIT, revision);
  }

  async discard(): Promise<void> {
    await this.#require(DISCARD, undefined);
  }

  async adjust(options: LiveOptions): Promise<void> {
    await this.#require(ADJUST, options);
  }

  async connectTier(cache: string, connection: TierConnection): Promise<void> {
    await this.#require(CONNECT_TIER, { cache, ...connection }, [connection.port]);
  }

  async drain(timeoutMs: number): Promise<void> {
    await this.call(DRAIN, { timeoutMs }, timeoutMs + CALL_MS);
  }

  async terminate(): Promise<void> {
    this.#lock.seize();
    await this.#worker.terminate();
  }
}
