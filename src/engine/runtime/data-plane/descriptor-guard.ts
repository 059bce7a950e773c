import { reportCause } from '../../../shared/causes/report-cause.js';
import { sum } from '../../../shared/util/collections/collections.js';
import { Topic, type MessageBus } from '../../base/threads/message-bus.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import type { TrafficCounters } from '../../../shared/telemetry/traffic-counters.js';

/** One worker is short of descriptors; the idle connections may be at another. */
const DESCRIPTOR_PRESSURE = new Topic<undefined>('descriptor pressure');

/** Descriptors that traffic never gets: for probes, the API server, files and Redis. */
const RESERVE = { share: 1 / 16, min: 32, max: 1024 };
/** The share of the remaining descriptors that may be in use before idle connections are closed. */
const SOFT_SHARE = 7 / 8;
/** The share of the soft limit that one pass closes. */
const BATCH_SHARE = 1 / 16;
/** A pass looks at every connection, so passes take at most a tenth of the worker's time. */
const PAUSE = { minMs: 20, timesCost: 10 };
/** A namespace exceeds its share with a quarter of the descriptors, or with less if more than four have requests. */
const MIN_SHARES = 4;
const RECOUNT_MS = 250;
/** The share of the soft limit that must become free before throttled namespaces are served again. */
const RELEASE_SHARE = 1 / 64;
const LOG_INTERVAL_MS = 10_000;

/** The owners of a worker's descriptors. */
export interface DescriptorHolders {
  /** Closes up to `count` idle connections, longest idle first. Returns how many it closed. */
  closeIdle(count: number): number;
  /** The descriptors of the requests in progress. */
  heldByNamespace(): ReadonlyMap<string, number>;
  /** New requests of these namespaces get 503 from now on. */
  throttle(namespaces: ReadonlySet<string>): void;
  /** Closes up to `count` connections whose request is of the namespace and transfers nothing. */
  abortRequests(namespace: string, count: number): void;
}

export interface DescriptorGuardOptions {
  /** The limit of the process (`RLIMIT_NOFILE`). */
  readonly limit: number;
  readonly workers: number;
  readonly holders: DescriptorHolders;
  readonly bus: MessageBus;
  readonly logger: Logger;
  readonly counters: Pick<TrafficCounters, 'count'>;
  readonly now?: () => number;
}

/**
 * Keeps traffic below the descriptor limit of the process.
 *
 * The kernel always assigns the lowest free number, so a high descriptor proves that at least that many are open, in all
 * threads together. Nothing has to be counted while there is room. Past the soft limit, idle connections are closed. If
 * there are too few, the namespace that holds the most is throttled, and halfway to the hard limit its requests
 * are aborted, except for transfers in progress. Past the hard limit, new connections are closed.
 */
export class DescriptorGuard {
  readonly #options: DescriptorGuardOptions;
  readonly #now: () => number;
  readonly #hardLimit: number;
  readonly #softLimit: number;
  readonly #batch: number;
  readonly #throttled = new Set<string>();
  /** Throttling ends when all namespaces together hold no more than this. */
  #releaseLevel = 0;
  #nextPassAt = 0;
  readonly #loggedAt = new Map<string, number>();
  #recount: NodeJS.Timeout | undefined;

  constructor(options: DescriptorGuardOptions) {
    const { limit, workers, bus, now = () => performance.now() } = options;
    this.#options = options;
    this.#now = now;
    this.#hardLimit = limit - Math.min(Math.max(Math.floor(limit * RESERVE.share), RESERVE.min), RESERVE.max);
    this.#softLimit = Math.floor(this.#hardLimit * SOFT_SHARE);
    this.#batch = Math.ceil((this.#softLimit * BATCH_SHARE) / workers);
    bus.subscribe(DESCRIPTOR_PRESSURE, () => this.#relieve(this.#softLimit));
  }

  /** Called with the descriptor of each new connection. Returns false if the connection must be closed. */
  admits(descriptor: number): boolean {
    if (descriptor < this.#softLimit) return true;
    if (this.#relieve(descriptor)) this.#options.bus.publish(DESCRIPTOR_PRESSURE, undefined);
    if (descriptor < this.#hardLimit) return true;
    this.#options.counters.count('connectionsShed', 1);
    reportCause('open-files-limit');
    return false;
  }

  close(): void {
    clearTimeout(this.#recount);
  }

  /** Returns false if it is too early for another pass. */
  #relieve(descriptor: number): boolean {
    const startedAt = this.#now();
    if (startedAt < this.#nextPassAt) return false;
    const closed = this.#options.holders.closeIdle(this.#batch);
    this.#options.counters.count('connectionsEvicted', closed);
    if (closed < this.#batch) this.#throttleLargest(descriptor);
    if (descriptor >= this.#midpoint) this.#abortLargest();
    const now = this.#now();
    this.#nextPassAt = now + Math.max(PAUSE.minMs, (now - startedAt) * PAUSE.timesCost);
    this.#log('close to the limit of open files, closing idle connections');
    return true;
  }

  /** While the reserve is still far, throttling one namespace is enough. */
  #throttleLargest(descriptor: number): void {
    if (this.#throttled.size > 0 && descriptor < this.#midpoint) return;
    const held = this.#options.holders.heldByNamespace();
    const [largest] = [...held].filter(([name]) => !this.#throttled.has(name)).sort((a, b) => b[1] - a[1]);
    if (!largest || largest[1] <= this.#fairShare(held)) return;
    this.#throttled.add(largest[0]);
    this.#releaseLevel = sum(held.values()) - (this.#softLimit * RELEASE_SHARE) / this.#options.workers;
    this.#log('namespace holds too many open files, rejecting its new requests', { namespace: largest[0] });
    this.#applyThrottles();
  }

  /** Throttling frees nothing while a namespace's requests hang. Close to the reserve, some of them are aborted. */
  #abortLargest(): void {
    const { holders } = this.#options;
    const held = holders.heldByNamespace();
    const [largest] = [...held].sort((a, b) => b[1] - a[1]);
    if (!largest || largest[1] <= this.#fairShare(held)) return;
    holders.abortRequests(largest[0], this.#batch);
    this.#log('namespace holds too many open files, aborting some of its requests', {
      namespace: largest[0],
    });
  }

  get #midpoint(): number {
    return (this.#softLimit + this.#hardLimit) / 2;
  }

  #fairShare(held: ReadonlyMap<string, number>): number {
    return this.#softLimit / this.#options.workers / Math.max(held.size, MIN_SHARES);
  }

  #release(): void {
    const held = this.#options.holders.heldByNamespace();
    const hasRoom = sum(held.values()) <= this.#releaseLevel;
    for (const namespace of this.#throttled)
      if (hasRoom || (held.get(namespace) ?? 0) <= this.#fairShare(held)) this.#throttled.delete(namespace);
    this.#applyThrottles();
  }

  #applyThrottles(): void {
    this.#options.holders.throttle(new Set(this.#throttled));
    clearTimeout(this.#recount);
    if (this.#throttled.size === 0) return;
    this.#recount = setTimeout(() => {
      this.#release();
    }, RECOUNT_MS).unref();
  }

  #log(message: string, fields: object = {}): void {
    const now = this.#now();
    if (now - (this.#loggedAt.get(message) ?? -Infinity) < LOG_INTERVAL_MS) return;
    this.#loggedAt.set(message, now);
    this.#options.logger.warn({ limit: this.#options.limit, ...fields }, message);
  }
}
