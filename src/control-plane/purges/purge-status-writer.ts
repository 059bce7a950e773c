import type { Observable, Subscription } from 'rxjs';

import { timestamp } from '../../shared/util/text/format-text.js';
import type { CachePurge } from '../apis/infra/cache-purge.js';
import { keyOf } from '../apis/meta.js';
import { backoffMs } from '../../shared/util/async/backoff.js';
import type { EventRecorder } from '../kube/events/event-recorder.js';
import { textAt } from '../kube/client/json.js';
import { isStatus } from '../kube/client/kube-api-error.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import type { Leadership, LeadershipTerm } from '../kube/election/leadership.js';
import { objectPath, type ServedKind } from '../kube/client/resource-path.js';
import { sameValue } from '../kube/watch/same-value.js';
import { type ObservedStatus, type StatusCache } from '../kube/watch/status-cache.js';
import { WorkQueue } from '../kube/queue/work-queue.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { defined } from '../../shared/util/collections/collections.js';
import { messageOf } from '../../shared/util/errors.js';
import type { FinishedPurge, PurgeReports, ReplicaResult } from './purge-report.js';
import {
  evaluate,
  refusalIn,
  type ReplicaLine,
  type Verdict,
  withLine,
  withoutGone,
  withVerdict,
} from './purge-status.js';

export interface PurgeStatusWriterOptions {
  readonly client: Pick<KubeClient, 'get' | 'replace' | 'delete' | 'recovered$'>;
  readonly statuses: Pick<StatusCache, 'get' | 'learn'>;
  readonly findKind: () => ServedKind | undefined;
  readonly leadership$: Observable<Leadership>;
  /** This one, as the others know it. */
  readonly replica: string;
  /** All participating replicas, or undefined if they are unknown. */
  readonly replicas: () => Promise<readonly string[] | undefined>;
  readonly recorder: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How often the leader looks whether the others have reported. */
const CHECK_INTERVAL_MS = 500;
const RETRY = { initialMs: 100, maxMs: 30_000 };
/** Timers wait no longer than some weeks. */
const LONGEST_MS = 24 * 60 * 60 * 1000;

/**
 * Writes the status of CachePurges: every replica its own line, the leader what they amount to. It also deletes those whose time
 * is over.
 */
export class PurgeStatusWriter implements PurgeReports {
  readonly #options: PurgeStatusWriterOptions;
  readonly #queue: WorkQueue<CachePurge>;
  readonly #lines = new Map<string, ReplicaLine>();
  readonly #failures = new Map<string, number>();
  #purges: ReadonlyMap<string, CachePurge> = new Map();
  #term: LeadershipTerm | undefined;
  #subscription: Subscription | undefined;

  constructor(options: PurgeStatusWriterOptions) {
    this.#options = options;
    this.#queue = new WorkQueue({
      handle: (key, purge) => this.#handle(key, purge),
      concurrency: 4,
      clock: options.clock,
      recovered$: options.client.recovered$,
    });
  }

  start(): void {
    this.#subscription = this.#options.leadership$.subscribe({
      next: (leadership) => {
        this.#term = leadership.leading ? leadership.term : undefined;
        if (this.#term) for (const [key, purge] of this.#purges) this.#queue.add(key, purge);
      },
      error: (problem: unknown) => {
        this.#options.logger.error(
          { problem: String(problem) },
          'CachePurge status writer stopped: its input stream failed',
        );
      },
    });
  }

  stop(): void {
    this.#subscription?.unsubscribe();
    this.#queue.stop();
  }

  /** Those that there are now. */
  follow(purges: ReadonlyMap<string, CachePurge>): void {
    const before = this.#purges;
    this.#purges = purges;
    this.#queue.retain((key) => purges.has(key));
    for (const known of [this.#lines, this.#failures])
      for (const key of known.keys()) if (!purges.has(key)) known.delete(key);
    if (this.#term)
      for (const [key, purge] of purges) if (before.get(key) !== purge) this.#queue.add(key, purge);
  }

  finished(purge: CachePurge): FinishedPurge | undefined {
    const status = this.#observed(purge)?.status;
    const atMs = finishedMsOf(status);
    return atMs === undefined ? undefined : { atMs, ...defined({ refusal: refusalIn(status) }) };
  }

  report(purge: CachePurge, result: ReplicaResult): void {
    const { replica: name, clock } = this.#options;
    this.#lines.set(keyOf(purge), { name, ...result, time: timestamp(clock.now()) });
    this.#queue.add(keyOf(purge), purge);
  }

  /** Undefined when there is another one of its name by now, or none. */
  #observed(purge: CachePurge): ObservedStatus | undefined {
    const observed = this.#options.statuses.get({ kind: 'CachePurge', key: keyOf(purge) });
    return observed?.uid === purge.metadata.uid ? observed : undefined;
  }

  async #handle(key: string, purge: CachePurge): Promise<number | undefined> {
    const observed = this.#observed(purge);
    const kind = this.#options.findKind();
    if (!observed || !kind) return undefined;
    const path = objectPath(kind, purge.metadata);
    try {
      const waitMs = await this.#advance(purge, observed, path);
      this.#failures.delete(key);
      return waitMs;
    } catch (error) {
      return this.#retryDelay(key, path, error);
    }
  }

  /** Writes new results, and returns when to check again. */
  async #advance(purge: CachePurge, observed: ObservedStatus, path: string): Promise<number | undefined> {
    const line = this.#lines.get(keyOf(purge));
    const finishedMs = finishedMsOf(observed.status);
    // Before this replica has reported, there is nothing to wait for.
    if (line && finishedMs === undefined && this.#term?.isCurrent() === true)
      return this.#evaluate(purge, { ...observed, status: withLine(observed.status, line) }, path);
    if (line) await this.#write(purge, { ...observed, status: withLine(observed.status, line) }, path);
    return finishedMs === undefined ? undefined : this.#expire(purge, finishedMs, path);
  }

  /** For the leader. */
  async #evaluate(purge: CachePurge, published: ObservedStatus, path: string): Promise<number> {
    const { replicas, clock } = this.#options;
    const term = this.#term;
    const expected = await replicas();
    const status = withoutGone(published.status, expected);
    const verdict = evaluate(status, expected, purge.spec.soft);
    await this.#write(purge, { ...published, status: withVerdict(status, verdict, clock.now()) }, path);
    if (!verdict.isFinal) return CHECK_INTERVAL_MS;
    if (term) this.#notify(purge, verdict, { apiVersion: published.apiVersion, term });
    return 0;
  }

  /** Writes the status unless it is already up to date. */
  async #write(purge: CachePurge, next: ObservedStatus, path: string): Promise<void> {
    const { kind, metadata } = purge;
    const { apiVersion, resourceVersion, uid, status } = next;
    if (sameValue(status, this.#observed(purge)?.status)) return;
    const { name, namespace } = metadata;
    const body = { apiVersion, kind, metadata: { name, namespace, uid, resourceVersion }, status };
    const written = this.#options.client.replace(`${path}/status`, body);
    await this.#options.statuses.learn({ kind, key: keyOf(purge) }, written);
  }

  #notify(
    { kind, metadata }: CachePurge,
    { condition: { status, message } }: Verdict,
    { apiVersion, term }: { readonly apiVersion: string; readonly term: LeadershipTerm },
  ): void {
    const { namespace, name, uid = '' } = metadata;
    const isDone = status === 'True';
    this.#options.recorder.record(
      {
        object: { apiVersion, kind, namespace, name, uid },
        type: isDone ? 'Normal' : 'Warning',
        reason: isDone ? 'Purged' : 'PurgeRefused',
        message,
      },
      { term },
    );
  }

  /** Only the leader deletes. */
  async #expire(
    { metadata, spec }: CachePurge,
    finishedMs: number,
    path: string,
  ): Promise<number | undefined> {
    const { client, clock } = this.#options;
    const term = this.#term;
    if (term?.isCurrent() !== true) return undefined;
    const leftMs = finishedMs + spec.ttlSecondsAfterFinished * 1000 - clock.now();
    if (leftMs > 0) return Math.min(leftMs, LONGEST_MS);
    await client.delete(path, { uid: metadata.uid }, term.signal);
    return undefined;
  }

  async #retryDelay(key: string, path: string, error: unknown): Promise<number | undefined> {
    if (isStatus(error, 404)) return undefined;
    const failures = this.#failures.get(key) ?? 0;
    this.#failures.set(key, failures + 1);
    const { client, statuses, logger } = this.#options;
    if (isStatus(error, 409)) {
      // Another replica has written its line meanwhile.
      await statuses.learn({ kind: 'CachePurge', key }, client.get(path)).catch(() => undefined);
    } else logger.warn({ purge: key, problem: messageOf(error) }, 'CachePurge status update failed');
    return backoffMs(failures, RETRY, Math.random);
  }
}

function finishedMsOf(status: unknown): number | undefined {
  const ms = Date.parse(textAt(status, 'completionTime') ?? '');
  return Number.isNaN(ms) ? undefined : ms;
}
