import type { QueueState } from '../../../../shared/ir/backend-queue.js';
import { backendPortOf, type Upstream } from '../../../../shared/ir/upstream.js';
import { QueueCounts } from './queue-counts.js';

/** The memory of the queue of each upstream, by upstream key. */
export type QueueBuffers = readonly (readonly [upstream: string, memory: SharedArrayBuffer])[];

interface Changes {
  readonly upserts: readonly Upstream[];
  readonly removals: readonly string[];
}

interface Kept {
  readonly memory: SharedArrayBuffer;
  readonly limit: number;
}

/**
 * The main thread's registry of the shared memory for queue counters. A backend keeps its memory for as long
 * as it has a queue, so the counts survive a change of its endpoints or policy.
 */
export class QueueMemory {
  readonly #workers: number;
  /** By upstream key. */
  readonly #kept = new Map<string, Kept>();

  constructor(workers: number) {
    this.#workers = workers;
  }

  /** Returns the memory for the changed upstreams of a configuration that is about to be applied. */
  allocate(changes: Changes | undefined): QueueBuffers {
    const queued = changes?.upserts.filter(({ concurrency }) => concurrency) ?? [];
    if (queued.length === 0) return [];
    const byBackend = new Map(this.all().map(([key, memory]) => [backendPortOf(key), memory]));
    return queued.map(({ key }) => {
      const memory = byBackend.get(backendPortOf(key)) ?? QueueCounts.allocate(this.#workers);
      byBackend.set(backendPortOf(key), memory);
      return [key, memory];
    });
  }

  /** Records the memory from `allocate` once the configuration has been applied. */
  keep(changes: Changes | undefined, buffers: QueueBuffers): void {
    const created = new Map(buffers);
    for (const key of changes?.removals ?? []) this.#kept.delete(key);
    for (const { key, concurrency } of changes?.upserts ?? []) {
      const memory = created.get(key);
      if (memory) this.#kept.set(key, { memory, limit: concurrency?.maxRequests ?? Infinity });
    }
  }

  all(): QueueBuffers {
    return [...this.#kept].map(([key, { memory }]) => [key, memory]);
  }

  /** Releases the slots of a worker that has died, which it can no longer do itself. */
  workerLost(thread: number): void {
    for (const { memory } of this.#kept.values()) new QueueCounts(memory, thread).forgetWorker();
  }

  states(): readonly QueueState[] {
    const states = new Map<string, QueueState>();
    for (const [key, kept] of this.#kept) {
      const backend = backendPortOf(key);
      const limit = Math.min(kept.limit, states.get(backend)?.limit ?? Infinity);
      states.set(backend, {
        backend,
        ...(limit < Infinity && { limit }),
        ...new QueueCounts(kept.memory).read(),
      });
    }
    return [...states.values()];
  }
}

const joined = new WeakMap<Upstream, SharedArrayBuffer>();

/** In a worker, attaches upstreams to the memory that their queues count in. */
export function joinQueues(upstreams: readonly Upstream[], buffers: QueueBuffers): void {
  const byKey = new Map(buffers);
  for (const upstream of upstreams) {
    const memory = byKey.get(upstream.key);
    if (memory) joined.set(upstream, memory);
  }
}

/** Returns the shared memory that `joinQueues` attached to the upstream, if any. */
export function joinedQueueMemory(upstream: Upstream): SharedArrayBuffer | undefined {
  return joined.get(upstream);
}
