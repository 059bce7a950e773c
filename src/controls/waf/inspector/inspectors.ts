/**
 * The inspector processes of one worker, and the queues in front of them.
 *
 * An inspection cannot be interrupted, so requests of different cost have separate processes: small requests, which need
 * about a millisecond, large requests, and those of namespaces that recently had a slow inspection or a crash. Each
 * process starts on demand.
 */
import { FairQueue, type Requester } from '../../../shared/util/async/fair-queue.js';
import { ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import { InspectorProcess, RulesUnusable } from './inspector-process.js';
import type { InspectorFiles, RuleSource, Transaction, Verdict } from './protocol.js';

export interface InspectorOptions extends InspectorFiles {
  /** The deadline of one inspection. */
  readonly timeoutMs: number;
}

export const DEFAULT_INSPECTOR_OPTIONS: InspectorOptions = {
  library: 'libmodsecurity.so.3',
  timeoutMs: 5_000,
};

export interface Inspection extends Requester {
  readonly source: RuleSource;
  readonly transaction: Transaction;
  readonly body: Buffer;
}

const QUEUE_CAPACITY = 1_000;
/** A request may have to wait for one that reaches the deadline, and then for a new process. */
const WAIT_BEYOND_TIMEOUT_MS = 5_000;
const MAX_WAIT_MS = 60_000;
/** The cost of a request grows with the number of its arguments and cookies, and so with its size. */
const LARGE_BYTES = 6 * 1024;
/** Parsing an upload takes time with any rules, so the deadline is extended once for each such part of a body. */
const BYTES_PER_DEADLINE = 8 * 1024 * 1024;
const SLOW_FOR_MS = 60_000;
const UNUSABLE_FOR_MS = 10_000;
const MAX_REMEMBERED = 1_024;
/** An idle process costs tens of megabytes. */
const IDLE_MS = 300_000;

interface Lane {
  readonly queue: FairQueue;
  /** An inspection that takes longer counts as slow. */
  readonly slowMs: number;
  process?: InspectorProcess | undefined;
  idle?: NodeJS.Timeout;
}

/** An inspection that no longer occupies its lane, although it may still be running. */
interface Started {
  readonly verdict: Promise<Verdict>;
}

function isLarge({ transaction: { uri, headers }, body }: Inspection): boolean {
  return headers.reduce((bytes, text) => bytes + text.length, uri.length + body.length) > LARGE_BYTES;
}

/** By namespace, because it can have any number of rule sets. A slow upload must not delay its small requests. */
const slownessKey = (inspection: Inspection): string =>
  `${String(isLarge(inspection))}/${inspection.namespace}`;

export class Inspectors {
  readonly #options: InspectorOptions;
  readonly #lanes: Readonly<Record<'small' | 'large' | 'slow', Lane>>;
  readonly #slowNamespaces = new ExpiringMap<true>(MAX_REMEMBERED);
  readonly #unusable = new ExpiringMap<RulesUnusable>(MAX_REMEMBERED);
  /** The process that has left its lane to finish a slow inspection. There is at most one. */
  #detached: InspectorProcess | undefined;

  constructor(options = DEFAULT_INSPECTOR_OPTIONS) {
    this.#options = options;
    const { timeoutMs } = options;
    const maxWaitMs = Math.min(timeoutMs + WAIT_BEYOND_TIMEOUT_MS, MAX_WAIT_MS);
    const lane = (slowMs: number): Lane => ({
      queue: new FairQueue({ capacity: QUEUE_CAPACITY, maxWaitMs }),
      slowMs,
    });
    this.#lanes = { small: lane(timeoutMs / 10), large: lane(timeoutMs / 2), slow: lane(timeoutMs / 2) };
  }

  /** Loads a rule set before its first request, which also shows early whether it is usable. */
  prepare(source: RuleSource, requester: Requester): Promise<void> {
    const lane = this.#lanes.small;
    return lane.queue.run(requester, async () => {
      await this.#load(lane, source);
    });
  }

  /** Rejects if the queue is full, the deadline passes, the process crashes or the rules are unusable. */
  async inspect(inspection: Inspection): Promise<Verdict> {
    this.#assertUsable(inspection.source);
    const { small, large, slow } = this.#lanes;
    let started: Started | undefined;
    if (!this.#isSlow(inspection)) {
      const lane = isLarge(inspection) ? large : small;
      // The namespace may turn out to be slow while the request waits.
      started = await lane.queue.run(inspection, async () =>
        this.#isSlow(inspection) ? undefined : this.#run(lane, inspection),
      );
    }
    started ??= await slow.queue.run(inspection, () => this.#run(slow, inspection));
    return started.verdict;
  }

  close(): void {
    const reason = 'the gateway is shutting down';
    this.#detached?.stop(reason);
    for (const lane of Object.values(this.#lanes)) {
      lane.queue.clear();
      clearTimeout(lane.idle);
      lane.process?.stop(reason);
    }
  }

  #isSlow(inspection: Inspection): boolean {
    return this.#slowNamespaces.get(slownessKey(inspection), performance.now()) === true;
  }

  #markSlow(inspection: Inspection): void {
    this.#slowNamespaces.set(slownessKey(inspection), true, performance.now() + SLOW_FOR_MS);
  }

  #assertUsable({ key }: RuleSource): void {
    const known = this.#unusable.get(key, performance.now());
    if (known) throw known;
  }

  /** Resolves when the lane can take the next request. */
  async #run(lane: Lane, inspection: Inspection): Promise<Started> {
    const { source, transaction, body } = inspection;
    const process = await this.#load(lane, source);
    const timeoutMs = this.#options.timeoutMs * (1 + Math.floor(body.length / BYTES_PER_DEADLINE));
    const verdict = process.inspect(source.key, transaction, body, timeoutMs);
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#markSlow(inspection);
        if (this.#detached || lane === this.#lanes.slow) return;
        // The requests behind this one get a new process, so they do not wait for the deadline.
        this.#detached = process;
        lane.process = undefined;
        resolve({ verdict });
      }, lane.slowMs);
      const finish = (): void => {
        clearTimeout(timer);
        if (process.hasEnded) this.#markSlow(inspection);
        if (this.#detached === process) {
          this.#detached = undefined;
          process.stop('the inspector process was replaced');
        }
        resolve({ verdict });
      };
      verdict.then(finish, finish);
    });
  }

  async #load(lane: Lane, source: RuleSource): Promise<InspectorProcess> {
    this.#assertUsable(source);
    if (!lane.process || lane.process.hasEnded) lane.process = new InspectorProcess(this.#options);
    const { process } = lane;
    lane.idle =
      lane.idle?.refresh() ??
      setTimeout(() => {
        lane.process?.stop('the inspector process was idle');
      }, IDLE_MS).unref();
    try {
      await process.load(source);
    } catch (error) {
      // Rules that crash the parser must not have a new process started for each request either.
      const unusable = new RulesUnusable(
        error instanceof Error ? error.message : 'the rules cannot be loaded',
      );
      this.#unusable.set(source.key, unusable, performance.now() + UNUSABLE_FOR_MS);
      throw unusable;
    }
    return process;
  }
}
