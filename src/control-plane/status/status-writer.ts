import type { Subscription } from 'rxjs';

import { isJsonObject } from '../kube/client/json.js';
import { type RateLimit, TokenBucket } from '../../shared/util/async/token-bucket.js';
import type { LeadershipTerm } from '../kube/election/leadership.js';
import { WorkQueue } from '../kube/queue/work-queue.js';
import { sameValue } from '../kube/watch/same-value.js';
import { type ObservedStatus, type StatusKey, textOf } from '../kube/watch/status-cache.js';
import type { DesiredStatus, PlannedStatus, StatusPlan } from '../planning/status-plan.js';
import { mergeStatus } from './merge-status.js';
import { NewestPlan } from './newest-plan.js';
import { objectKey } from './status-key.js';
import type { StatusSink } from './sinks.js';
import { StatusWrite } from './status-write.js';
import type { StatusWriterOptions } from './status-writer-options.js';

/** A status that is as planned. */
interface Synced {
  readonly planned: PlannedStatus;
  /** The status as the API server stored it. It may have pruned fields that its CRD does not know. */
  readonly stored: unknown;
}

/** Allows a thousand new routes at once. The concurrency limit is what protects a slow API server. */
const RATE_LIMIT: RateLimit = { perSecond: 400, burst: 1_000 };
const CONCURRENCY = 8;
const STOP_MS = 2_000;
/**
 * The minimum interval between writes to one object, so that a Gateway's route count is not written for each
 * of hundreds of new routes.
 */
const MIN_INTERVAL_MS = 200;
/**
 * The interval for the same generation while this many writes are queued. Otherwise the counts of ten
 * Gateways would be a fifth of all writes.
 */
const CROWDED = { backlog: 50, intervalMs: 3_000 };
/** Kinds other than routes go first, because they are few and users wait for them. */
const ROUTE = /^\w+Route /;

/**
 * Writes statuses to the API server. It follows the newest plan, and sends a PUT to `/status` only for what
 * differs, at most once per object and plan. Only the leader writes, each write belongs to its term, and a
 * status is written only to the generation that it describes. It does not decide the content of a status.
 */
export class StatusWriter implements StatusSink {
  readonly #options: StatusWriterOptions;
  readonly #write: StatusWrite;
  readonly #queue: WorkQueue<PlannedStatus>;
  readonly #synced = new Map<string, Synced>();
  /** The last write of objects in the plan, in milliseconds since 1970. */
  readonly #written = new Map<string, { readonly at: number; readonly generation: number }>();
  readonly #plan = new NewestPlan();
  /** What could not be written at the time; it is tried again with the next plan. */
  readonly #dropped = new Set<string>();
  #isPlanned = false;
  /** Whether everything that is claimed was compared with a plan of this term. */
  #isCompared = false;
  /**
   * Objects that the watch reported but no plan contains. This controller's entries in their status may have
   * to be removed.
   */
  readonly #unplanned = new Map<string, StatusKey>();
  readonly #stop = new AbortController();
  #term: LeadershipTerm | undefined;
  #subscription: Subscription | undefined;

  constructor(options: StatusWriterOptions) {
    this.#options = options;
    const { clock, rateLimit = RATE_LIMIT } = options;
    this.#write = new StatusWrite(options, new TokenBucket(rateLimit, clock));
    this.#queue = new WorkQueue({
      handle: (key, planned) => this.#handle(key, planned),
      concurrency: CONCURRENCY,
      isUrgent: (key) => !ROUTE.test(key),
      clock,
      recovered$: options.client.recovered$,
    });
  }

  start(): void {
    const { leadership$, statuses, logger } = this.#options;
    const error = (problem: unknown): void => {
      logger.error({ problem: String(problem) }, 'status writer stopped: its input stream failed');
    };
    this.#subscription = leadership$.subscribe({
      next: (leadership) => {
        this.#lead(leadership.leading ? leadership.term : undefined);
      },
      error,
    });
    this.#subscription.add(
      statuses.changes$.subscribe({
        next: (key) => {
          this.#observed(key);
        },
        error,
      }),
    );
  }

  publish(plan: StatusPlan): void {
    this.#isPlanned = true;
    const { changed, gone } = this.#plan.update(plan);
    for (const text of gone) {
      this.#synced.delete(text);
      this.#written.delete(text);
      this.#queue.remove(text);
    }
    if (this.#term === undefined) return;
    this.#enqueue(new Map([...this.#takeDropped(), ...changed]));
    const { statuses } = this.#options;
    if (!this.#isCompared) {
      this.#withdraw(statuses.claimed());
      return;
    }
    const left = gone.flatMap((text): (readonly [string, StatusKey])[] => {
      const key = statuses.claimed().get(text);
      return key ? [[text, key]] : [];
    });
    this.#withdraw(new Map([...left, ...this.#unplanned]));
  }

  /** Resolves when every planned status is written, dropped or superseded. */
  idle(): Promise<void> {
    return this.#queue.idle();
  }

  /**
   * Starts no more writes and briefly waits for those in flight. A hanging API server does not delay the
   * shutdown.
   */
  async stop(): Promise<void> {
    this.#subscription?.unsubscribe();
    this.#queue.stop();
    const idle = new AbortController();
    const ended = this.#queue.idle().then(() => {
      idle.abort();
    });
    await this.#options.clock.sleep(STOP_MS, idle.signal);
    this.#stop.abort();
    await ended;
  }

  /** A new leader does not trust what its predecessor wrote, or what it wrote itself in another term. */
  #lead(term: LeadershipTerm | undefined): void {
    this.#term = term && untilStopped(term, this.#stop.signal);
    this.#synced.clear();
    this.#unplanned.clear();
    this.#dropped.clear();
    this.#isCompared = false;
    this.#queue.clear();
    if (term === undefined || !this.#isPlanned) return;
    this.#enqueue(this.#plan.byObject);
    this.#withdraw(this.#options.statuses.claimed());
  }

  #takeDropped(): readonly (readonly [string, PlannedStatus])[] {
    const texts = [...this.#dropped];
    this.#dropped.clear();
    return texts.flatMap((text) => {
      const planned = this.#plan.byObject.get(text);
      return planned ? [[text, planned] as const] : [];
    });
  }

  #enqueue(plan: ReadonlyMap<string, PlannedStatus>): void {
    for (const [key, planned] of plan) {
      if (this.#synced.get(key)?.planned !== planned) this.#queue.add(key, planned);
    }
  }

  /**
   * Removes this controller's entries from objects that no longer refer to it. Otherwise they would mislead
   * readers forever.
   */
  #withdraw(objects: ReadonlyMap<string, StatusKey>): void {
    const { statuses } = this.#options;
    this.#isCompared = true;
    for (const [text, key] of objects) {
      const observed = statuses.get(key);
      const isOurs = observed !== undefined && statuses.claimed().has(text);
      const planned = isOurs && !this.#plan.byObject.has(text) ? withdrawal(key, observed) : undefined;
      if (planned === undefined) this.#unplanned.delete(text);
      else {
        // Kept until the watch confirms that the entries are gone.
        this.#unplanned.set(text, key);
        this.#queue.add(text, planned);
      }
    }
  }

  /**
   * Another writer changed an up-to-date status. If this controller's part was altered, it is written again.
   */
  #observed(key: StatusKey): void {
    const text = textOf(key);
    if (this.#term !== undefined && !this.#plan.byObject.has(text)) this.#unplanned.set(text, key);
    const synced = this.#synced.get(text);
    const observed = this.#options.statuses.get(key);
    if (synced === undefined || observed === undefined) return;
    if (observed.generation !== synced.planned.generation || observed.uid !== synced.planned.object.uid)
      return;
    if (sameValue(observed.status, synced.stored)) return;
    const { controllerName, clock } = this.#options;
    const merged = mergeStatus(observed.status, synced.planned, { controllerName, now: clock.now() });
    if (merged !== undefined) this.#queue.add(text, synced.planned);
    else this.#synced.set(text, { ...synced, stored: observed.status });
  }

  async #handle(text: string, planned: PlannedStatus): Promise<number | undefined> {
    const term = this.#term;
    if (term?.isCurrent() !== true) return undefined;
    // A retry of what a newer plan has replaced.
    const newest = this.#plan.byObject.get(text) ?? planned;
    const wait = this.#pauseBefore(text, newest);
    if (wait > 0) return wait;

    const key = { kind: newest.object.kind, key: objectKey(newest.object) };
    const outcome = await this.#write.attempt(key, newest, term);
    if (outcome.result === 'retry') return outcome.afterMs;
    // A change of leader meanwhile has discarded all state, including this write.
    if (this.#term !== term) return undefined;
    if (outcome.result === 'absent') this.#unplanned.delete(text);
    if (outcome.result === 'synced') this.#markSynced(key, newest, outcome);
    else this.#dropped.add(text);
    return undefined;
  }

  #pauseBefore(text: string, { generation }: PlannedStatus): number {
    const written = this.#written.get(text);
    if (written === undefined) return 0;
    const givesWay = written.generation === generation && this.#queue.backlog >= CROWDED.backlog;
    const due = written.at + (givesWay ? CROWDED.intervalMs : MIN_INTERVAL_MS);
    // The backlog may clear before then.
    return Math.min(due - this.#options.clock.now(), MIN_INTERVAL_MS);
  }

  #markSynced(
    key: StatusKey,
    planned: PlannedStatus,
    { stored, wrote }: { readonly stored: unknown; readonly wrote: boolean },
  ): void {
    const text = textOf(key);
    const newest = this.#plan.byObject.get(text);
    if (wrote && newest)
      this.#written.set(text, { at: this.#options.clock.now(), generation: planned.generation });
    if (newest !== planned) return;
    this.#synced.set(text, { planned, stored });
    // The watch may have reported a later change before the response arrived.
    if (wrote) this.#observed(key);
  }
}

function untilStopped(term: LeadershipTerm, stop: AbortSignal): LeadershipTerm {
  return {
    number: term.number,
    signal: AbortSignal.any([term.signal, stop]),
    isCurrent: () => !stop.aborted && term.isCurrent(),
  };
}

/**
 * The status of an object that this controller no longer manages, without this controller's entries.
 * Undefined if the status has no lists.
 */
function withdrawal({ kind, key }: StatusKey, observed: ObservedStatus): PlannedStatus | undefined {
  const status = nothing(observed.status);
  if (status === undefined) return undefined;
  const slash = key.indexOf('/');
  const namespace = slash < 0 ? '' : key.slice(0, slash);
  const object = { kind, namespace, name: key.slice(slash + 1), uid: observed.uid };
  return { object, generation: observed.generation, status };
}

function nothing(status: unknown): DesiredStatus | undefined {
  if (!isJsonObject(status)) return undefined;
  if (Array.isArray(status['parents'])) return { shape: 'route', parents: [] };
  return Array.isArray(status['ancestors']) ? { shape: 'policy', ancestors: [] } : undefined;
}
