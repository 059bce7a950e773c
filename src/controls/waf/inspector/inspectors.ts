/**
 * The inspector processes of one worker, and the queues in front of them.
 *
 * An inspection cannot be interrupted, so there are two processes. One takes the requests that need about a millisecond.
 * The other takes large requests, and those of rule sets that were recently slow or crashed. Each starts on demand.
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
/** The cost of a request grows with the number of its arguments, and so with the size of its query and body. */
const LARGE_BYTES = 4 * 1024;
const SLOW_MS = 500;
const SLOW_FOR_MS = 60_000;
const UNUSABLE_FOR_MS = 10_000;
const MAX_REMEMBERED = 1_024;
/** An idle process costs tens of megabytes. */
const IDLE_MS = 300_000;

interface Lane {
  readonly queue: FairQueue;
  process?: InspectorProcess;
  idle?: NodeJS.Timeout;
}

export class Inspectors {
  readonly #options: InspectorOptions;
  readonly #quick: Lane;
  readonly #slow: Lane;
  /** By namespace and rule set. */
  readonly #slowRules = new ExpiringMap<true>(MAX_REMEMBERED);
  readonly #unusable = new ExpiringMap<RulesUnusable>(MAX_REMEMBERED);

  constructor(options = DEFAULT_INSPECTOR_OPTIONS) {
    this.#options = options;
    const maxWaitMs = Math.min(options.timeoutMs + WAIT_BEYOND_TIMEOUT_MS, MAX_WAIT_MS);
    const limits = { capacity: QUEUE_CAPACITY, maxWaitMs };
    this.#quick = { queue: new FairQueue(limits) };
    this.#slow = { queue: new FairQueue(limits) };
  }

  /** Loads a rule set before its first request, which also shows early whether it is usable. */
  prepare(source: RuleSource, requester: Requester): Promise<void> {
    return this.#quick.queue.run(requester, async () => {
      await this.#load(this.#quick, source);
    });
  }

  /** Rejects if the queue is full, the deadline passes, the process crashes or the rules are unusable. */
  async inspect(inspection: Inspection): Promise<Verdict> {
    const { source, transaction, body } = inspection;
    this.#assertUsable(source);
    const isLarge = transaction.uri.length + body.length > LARGE_BYTES;
    if (!isLarge && !this.#isSlow(inspection)) {
      // The rule set may turn out to be slow while the request waits.
      const verdict = await this.#quick.queue.run(inspection, async () =>
        this.#isSlow(inspection) ? undefined : this.#run(this.#quick, inspection),
      );
      if (verdict) return verdict;
    }
    return this.#slow.queue.run(inspection, () => this.#run(this.#slow, inspection));
  }

  close(): void {
    for (const lane of [this.#quick, this.#slow]) {
      lane.queue.clear();
      clearTimeout(lane.idle);
      lane.process?.stop('the gateway is shutting down');
    }
  }

  #isSlow({ namespace, source }: Inspection): boolean {
    return this.#slowRules.get(`${namespace}/${source.key}`, performance.now()) === true;
  }

  #assertUsable({ key }: RuleSource): void {
    const known = this.#unusable.get(key, performance.now());
    if (known) throw known;
  }

  async #run(lane: Lane, { namespace, source, transaction, body }: Inspection): Promise<Verdict> {
    const process = await this.#load(lane, source);
    const startedAt = performance.now();
    try {
      return await process.inspect(source.key, transaction, body, this.#options.timeoutMs);
    } finally {
      const now = performance.now();
      const isSmall = transaction.uri.length + body.length <= LARGE_BYTES;
      if (isSmall && (process.hasEnded || now - startedAt > SLOW_MS))
        this.#slowRules.set(`${namespace}/${source.key}`, true, now + SLOW_FOR_MS);
    }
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
