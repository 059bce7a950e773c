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
 * The main thread's record of the memory in which workers count for the queues. A backend keeps its memory for as long
 * as it has a queue, so a change of endpoints or of the policy forgets no request.
 */
export class QueueMemory {
  readonly #workers: number;
  /** By upstream key. */
  readonly #kept = new Map<string, Kept>();

  constructor(workers: number) {
    this.#workers = workers;
  }

  /** Returns the memory for the changed upstreams of a revision that is about to be served. */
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

  /** Called once the revision is served. */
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

  /** The requests of a lost worker have ended, but it can no longer report that. */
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

/** Undefined if no other thread knows the upstream. */
export function joinedQueueMemory(upstream: Upstream): SharedArrayBuffer | undefined {
  return joined.get(upstream);
}
