import type { Subscription } from 'rxjs';

import { provesAbsence } from '../apis/source-gaps.js';
import { type PlannedEvent, warning } from '../planning/events.js';
import { type RateLimit, TokenBucket } from '../../shared/util/async/token-bucket.js';
import type { LeadershipTerm } from '../kube/election/leadership.js';
import { WorkQueue } from '../kube/queue/work-queue.js';
import { sameValue } from '../kube/watch/same-value.js';
import { type ObservedStatus, type StatusKey, textOf } from '../kube/watch/status-cache.js';
import type { PlannedStatus, StatusPlan } from '../planning/status-plan.js';
import { mergeStatus } from './merge-status.js';
import { NewestPlan } from './newest-plan.js';
import { objectKey } from './status-key.js';
import type { StatusSink } from './sinks.js';
import { StatusWrite, type StatusWriteOutcome, type StatusWriterOptions } from './status-write.js';
import {
  isUnwanted,
  leavesFilterStatus,
  type PlanSource,
  UNSIGNED_KINDS,
  withdrawAddresses,
  type Withdrawal,
  withdrawEntries,
  withdrawListeners,
  keepsStoredStatus,
} from './withdrawals.js';

/** A status that is as planned. */
interface Synced {
  readonly planned: PlannedStatus;
  /** The status as the API server stored it. It may have pruned fields that its CRD does not know. */
  readonly stored: unknown;
}

/** Allows a thousand new routes at once. The concurrency limit is what protects a slow API server. */
const RATE_LIMIT: RateLimit = { perSecond: 400, burst: 1_000 };
const CONCURRENCY = 8;
/** A missing permission refuses the status of every object, and a few Events say as much as thousands. */
const MAX_REFUSALS = 50;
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
  readonly #queue: WorkQueue<Withdrawal>;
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
  /** By object: the generation whose status the API server refuses, and its message. */
  readonly #refusals = new Map<string, { readonly generation: number; readonly event: PlannedEvent }>();
  /** The addresses of an Ingress are removed once, so that two installations with one address do not compete. */
  #released = new WeakSet<object>();
  #source: PlanSource | undefined;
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

  /** Why statuses are not as planned. */
  get problems(): readonly PlannedEvent[] {
    return [...this.#refusals.values()].map(({ event }) => event);
  }

  /** Whether the status of a route, policy or Ingress may be from this installation. Its addresses are unknown before the first plan. */
  hasOwnStatus(key: StatusKey): boolean {
    const { statuses } = this.#options;
    if (key.kind !== 'Ingress') return statuses.claimed().has(textOf(key));
    const observed = statuses.get(key);
    if (!observed) return false;
    return !this.#source || withdrawAddresses(key, observed, this.#source.addresses) !== undefined;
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

  publish(plan: StatusPlan, source?: PlanSource): void {
    this.#isPlanned = true;
    this.#source = source;
    const { changed, gone } = this.#plan.update(plan);
    const left = gone.map(({ object }) => ({ kind: object.kind, key: objectKey(object) }));
    for (const key of left) {
      const text = textOf(key);
      const ingress = key.kind === 'Ingress' && source?.cluster.Ingress.get(key.key);
      if (ingress) this.#released.delete(ingress);
      this.#synced.delete(text);
      this.#written.delete(text);
      this.#refusals.delete(text);
      this.#write.forget(text);
      this.#queue.remove(text);
    }
    if (this.#term === undefined) return;
    this.#enqueue(new Map([...this.#takeDropped(), ...changed]));
    this.#withdraw(left);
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
    this.#released = new WeakSet();
    this.#isCompared = false;
    this.#queue.clear();
    for (const text of [...this.#refusals.keys()]) this.#reportRefusal(text, undefined);
    if (term === undefined || !this.#isPlanned) return;
    this.#enqueue(this.#plan.byObject);
    this.#withdraw([]);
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
      // An edit may have removed the cause of a refusal, so it does not wait for the retry.
      if ((this.#refusals.get(key)?.generation ?? Infinity) < planned.generation) this.#queue.remove(key);
      if (this.#synced.get(key)?.planned !== planned) this.#queue.add(key, planned);
    }
  }

  /** Removes this controller's part from the statuses of objects that no plan contains. */
  #withdraw(gone: readonly StatusKey[]): void {
    const source = this.#source;
    const isComplete = !source || provesAbsence(source.cluster);
    const keys = this.#isCompared || !isComplete ? gone : this.#everyCandidate();
    this.#isCompared = isComplete;
    for (const key of keys) this.#unplanned.set(textOf(key), key);
    for (const [text, key] of [...this.#unplanned]) this.#withdrawFrom(text, key);
  }

  #withdrawFrom(text: string, key: StatusKey): void {
    const source = this.#source;
    const observed = this.#plan.byObject.has(text) ? undefined : this.#options.statuses.get(key);
    // It stays in the list until the gap ends.
    if (source && observed && !isUnwanted(source, key, observed)) return;
    const isClaimed = observed !== undefined && this.#options.statuses.claimed().has(text);
    // An object with entries is kept until the watch confirms that they are gone.
    if (!isClaimed) this.#unplanned.delete(text);
    const planned = isClaimed
      ? withdrawEntries(key, observed)
      : observed && this.#withdrawUnsigned(key, observed);
    if (planned) this.#queue.add(text, planned);
  }

  #everyCandidate(): readonly StatusKey[] {
    const unsigned = UNSIGNED_KINDS.flatMap((kind) =>
      [...(this.#source?.cluster[kind].keys() ?? [])].map((key) => ({ kind, key })),
    );
    return [...this.#options.statuses.claimed().values(), ...unsigned];
  }

  #withdrawUnsigned(key: StatusKey, observed: ObservedStatus): Withdrawal | undefined {
    const kind = UNSIGNED_KINDS.find((one) => one === key.kind);
    const source = this.#source;
    const object = kind && source?.cluster[kind].get(key.key);
    if (!source || !object) return undefined;
    if ((object.metadata.generation ?? 0) !== observed.generation) {
      // The next plan has the newer generation.
      this.#unplanned.set(textOf(key), key);
      return undefined;
    }
    if (kind === 'ListenerSet') return withdrawListeners(key, observed, source.cluster);
    const withdrawal = this.#released.has(object)
      ? undefined
      : withdrawAddresses(key, observed, source.addresses);
    if (withdrawal) this.#released.add(object);
    return withdrawal;
  }

  #reportRefusal(
    text: string,
    refusal: { readonly planned: PlannedStatus; readonly message: string } | undefined,
  ): void {
    const known = this.#refusals.get(text);
    if (!known && (!refusal || this.#refusals.size >= MAX_REFUSALS)) return;
    if (refusal) {
      const { object, generation } = refusal.planned;
      const event = warning(object, 'StatusNotWritten', `The status cannot be written: ${refusal.message}`);
      if (sameValue(known, { generation, event })) return;
      this.#refusals.set(text, { generation, event });
    } else this.#refusals.delete(text);
    this.#options.onProblems?.();
  }

  /**
   * Another writer changed an up-to-date status. If this controller's part was altered, it is written again.
   */
  #observed(key: StatusKey): void {
    const text = textOf(key);
    const isUnplanned = this.#term !== undefined && !this.#plan.byObject.has(text);
    // The objects of other controllers cause no plan, so they would pile up.
    if (isUnplanned && (key.kind === 'ListenerSet' || this.hasOwnStatus(key))) this.#unplanned.set(text, key);
    const synced = this.#synced.get(text);
    const observed = this.#options.statuses.get(key);
    if (synced === undefined || observed === undefined) return;
    if (observed.generation !== synced.planned.generation || observed.uid !== synced.planned.object.uid)
      return;
    if (sameValue(observed.status, synced.stored) || keepsStoredStatus(observed, synced.planned)) return;
    const { controllerName, clock } = this.#options;
    const merged = mergeStatus(observed.status, synced.planned, { controllerName, now: clock.now() });
    if (merged !== undefined) this.#queue.add(text, synced.planned);
    else this.#synced.set(text, { ...synced, stored: observed.status });
  }

  async #handle(text: string, planned: Withdrawal): Promise<number | undefined> {
    const term = this.#term;
    if (term?.isCurrent() !== true) return undefined;
    // A retry of what a newer plan has replaced.
    const newest = this.#plan.byObject.get(text) ?? planned;
    const wait = this.#pauseBefore(text, newest);
    if (wait > 0) return wait;

    const key = { kind: newest.object.kind, key: objectKey(newest.object) };
    const observed = this.#options.statuses.get(key);
    if (observed && leavesFilterStatus(observed, newest, this.#synced.get(text)?.planned)) {
      this.#markSynced(key, newest, { stored: observed.status, wrote: false });
      return undefined;
    }
    const outcome = await this.#write.attempt(key, newest, term);
    if (outcome.result === 'retry') {
      if (outcome.refusal !== undefined && this.#plan.byObject.has(text))
        this.#reportRefusal(text, { planned: newest, message: outcome.refusal });
      return outcome.afterMs;
    }
    // A change of leader meanwhile has discarded all state, including this write.
    if (this.#term === term) this.#finish(key, newest, outcome);
    return undefined;
  }

  #finish(key: StatusKey, newest: PlannedStatus, outcome: StatusWriteOutcome): void {
    const text = textOf(key);
    if (outcome.result === 'absent') this.#unplanned.delete(text);
    if (outcome.result === 'synced') this.#markSynced(key, newest, outcome);
    else this.#dropped.add(text);
    if (outcome.result !== 'dropped') this.#reportRefusal(text, undefined);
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
