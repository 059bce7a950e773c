import { backendNameOf, backendPortOf, type Upstream } from '../../../../shared/ir/upstream.js';
import type { UpstreamTarget } from '../backend/upstream.js';
import type { TimerWheel } from '../../../base/time/timer-wheel.js';
import { BackendQueue, type QueuedUpstream } from './backend-queue.js';
import { QueueCounts } from './queue-counts.js';
import { joinedQueueMemory } from './queue-memory.js';

type Upstreams = Pick<ReadonlyMap<string, Upstream>, 'get' | 'values'>;

export interface QueueBinding extends QueuedUpstream {
  readonly queue: BackendQueue | undefined;
}

/**
 * The queues of one worker. All upstreams for the same Service port share a queue, even if their other
 * settings differ.
 */
export class BackendQueues {
  readonly #wheel: TimerWheel;
  readonly #thread: number;
  readonly #targetOf: (key: string) => UpstreamTarget | undefined;
  /**
   * The queues by backend. An empty queue is dropped on a configuration change, and recreated on demand with
   * the same shared counters.
   */
  readonly #queues = new Map<string, BackendQueue>();
  #upstreams: Upstreams = new Map();
  /** Caches `bindingOf` by upstream key, for the current configuration. */
  readonly #bindings = new Map<string, QueueBinding>();

  constructor(wheel: TimerWheel, thread: number, targetOf: (key: string) => UpstreamTarget | undefined) {
    this.#wheel = wheel;
    this.#thread = thread;
    this.#targetOf = targetOf;
  }

  /** Applies a new configuration. Waiting requests continue with its upstreams. */
  serve(upstreams: Upstreams): void {
    if (upstreams === this.#upstreams) return;
    this.#upstreams = upstreams;
    this.#bindings.clear();
    for (const [backend, queue] of this.#queues) if (queue.isEmpty) this.#queues.delete(backend);
    for (const queue of this.#queues.values()) queue.wake();
  }

  /**
   * Returns the current upstream and queue for `target`. A policy change gives an upstream a new key, so the
   * result may be its replacement.
   */
  bindingOf(target: UpstreamTarget): QueueBinding {
    let binding = this.#bindings.get(target.key);
    if (!binding) {
      const upstream = this.#upstreams.get(target.key) ?? this.#successorOf(target.key);
      const concurrency = upstream?.refusal ? undefined : upstream?.concurrency;
      binding = {
        target: (upstream && this.#targetOf(upstream.key)) ?? target,
        concurrency,
        queue: upstream && concurrency && this.#queueOf(upstream),
      };
      this.#bindings.set(target.key, binding);
    }
    return binding;
  }

  #successorOf(key: string): Upstream | undefined {
    const name = backendNameOf(key);
    const candidates = [...this.#upstreams.values()].filter((other) => backendNameOf(other.key) === name);
    return candidates.find(({ concurrency }) => concurrency) ?? candidates[0];
  }

  #queueOf(upstream: Upstream): BackendQueue {
    const backend = backendPortOf(upstream.key);
    const memory = joinedQueueMemory(upstream) ?? QueueCounts.allocate(this.#thread + 1);
    const queue =
      this.#queues.get(backend) ??
      new BackendQueue(new QueueCounts(memory, this.#thread), this.#wheel, (target) =>
        this.bindingOf(target),
      );
    this.#queues.set(backend, queue);
    return queue;
  }
}
