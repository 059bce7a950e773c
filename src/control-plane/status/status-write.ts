import type { Observable } from 'rxjs';

import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { isRecord } from '../../shared/util/is-record.js';
import type { Kind } from '../apis/kinds.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import type { PlannedStatus } from '../planning/status-plan.js';
import { backoffMs } from '../../shared/util/async/backoff.js';
import { type JsonObject, listAt, textAt, valueAt } from '../kube/client/json.js';
import { isStatus, KubeApiError } from '../kube/client/kube-api-error.js';
import type { Leadership, LeadershipTerm } from '../kube/election/leadership.js';
import { objectPath, type ServedKind } from '../kube/client/resource-path.js';
import { type ObservedStatus, type StatusCache, type StatusKey, textOf } from '../kube/watch/status-cache.js';
import { sameValue } from '../kube/watch/same-value.js';
import type { RateLimit, TokenBucket } from '../../shared/util/async/token-bucket.js';
import { messageOf } from '../../shared/util/errors.js';
import { FIELD_MANAGER, refusalOf } from './api-writes.js';
import { mergeStatus } from './merge-status.js';
import type { Withdrawal } from './withdrawals.js';

/** What the writer reports; the composition root binds it to the metrics catalogue. */
export interface StatusMetrics {
  /** trickster_kgw_status_writes_total */
  written(kind: Kind): void;
  /** trickster_kgw_status_write_failures_total */
  failed(kind: Kind): void;
  /** trickster_kgw_status_write_conflicts_total */
  conflicted(kind: Kind): void;
}

export interface StatusWriterOptions {
  readonly client: Pick<KubeClient, 'get' | 'replace' | 'recovered$'>;
  /** `Discovery.find` */
  readonly findKind: (kind: Kind) => ServedKind | undefined;
  readonly statuses: StatusCache;
  readonly leadership$: Observable<Leadership>;
  readonly controllerName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: StatusMetrics;
  /** Called when a write has changed the writer's `problems`. */
  readonly onProblems?: () => void;
  readonly random?: () => number;
  /** Applies to all requests together. */
  readonly rateLimit?: RateLimit;
}

export type StatusWriteOutcome =
  /** The status is as planned; `stored` is what the API server holds. */
  | { readonly result: 'synced'; readonly stored: unknown; readonly wrote: boolean }
  /** There is no target for the write: the object was recreated, or has a newer generation. */
  | { readonly result: 'dropped' }
  /** The API server does not have the object. */
  | { readonly result: 'absent' }
  | { readonly result: 'retry'; readonly afterMs: number; readonly refusal?: string };

/**
 * Built-in kinds, for which a status write also replaces labels, annotations and owners. Custom resources
 * keep theirs.
 */
const WITH_METADATA: ReadonlySet<Kind> = new Set(['Ingress']);

const DROPPED: StatusWriteOutcome = { result: 'dropped' };

/**
 * After a conflict with another writer, retry soon: at most a few times a second, and never only after
 * minutes.
 */
const CONFLICT_BACKOFF = { initialMs: 100, maxMs: 2_000 };
const ERROR_BACKOFF = { initialMs: 500, maxMs: 60_000 };

/** One object's read, replace and write. */
export class StatusWrite {
  readonly #options: StatusWriterOptions;
  readonly #limiter: TokenBucket;
  /** Consecutive failures, by object. */
  readonly #failures = new Map<string, number>();

  constructor(options: StatusWriterOptions, limiter: TokenBucket) {
    this.#options = options;
    this.#limiter = limiter;
  }

  forget(text: string): void {
    this.#failures.delete(text);
  }

  /** Never rejects. */
  async attempt(key: StatusKey, planned: Withdrawal, term: LeadershipTerm): Promise<StatusWriteOutcome> {
    const served = this.#options.findKind(key.kind);
    if (served === undefined) return DROPPED;
    try {
      const outcome = await this.#write(key, planned, { served, term });
      this.#failures.delete(textOf(key));
      return outcome;
    } catch (error) {
      return this.#failed(key, error, term);
    }
  }

  async #write(
    key: StatusKey,
    planned: Withdrawal,
    { served, term }: { readonly served: ServedKind; readonly term: LeadershipTerm },
  ): Promise<StatusWriteOutcome> {
    const { client, statuses, controllerName, clock, metrics } = this.#options;
    const path = objectPath(served, planned.object);
    const current = await this.#current(key, planned, { path, term });
    if (!isAbout(planned, current) || isOvertaken(planned, current.status)) return DROPPED;
    const status = mergeStatus(current.status, planned, { controllerName, now: clock.now() });
    if (status === undefined) return { result: 'synced', stored: current.status, wrote: false };

    const needsMetadata = WITH_METADATA.has(key.kind) || planned.requires !== undefined;
    const metadata = needsMetadata ? await this.#metadataAt(path, term) : undefined;
    if (planned.requires && !(await this.#isAbandoned(planned.requires, metadata, term))) return DROPPED;
    await this.#waitForToken(term.signal);
    // Last check before the write: a replica that has lost the Lease meanwhile must not write.
    if (!term.isCurrent()) return DROPPED;
    const body = toBody(planned, current, { status, metadata });
    const stored = await statuses.learn(key, client.replace(`${path}/status`, body, term.signal));
    metrics.written(key.kind);
    return { result: 'synced', stored: stored.status, wrote: true };
  }

  /** Whether this program wrote the status, and no other installation can be responsible for it. */
  async #isAbandoned(
    { absentGateway }: NonNullable<Withdrawal['requires']>,
    metadata: unknown,
    term: LeadershipTerm,
  ): Promise<boolean> {
    const managers = listAt(metadata, 'managedFields').map((entry) => textAt(entry, 'manager'));
    if (managers.length > 0 && !managers.includes(FIELD_MANAGER)) return false;
    const served = this.#options.findKind('Gateway');
    if (!absentGateway || !served) return true;
    try {
      await this.#options.client.get(objectPath(served, absentGateway), term.signal);
      return false;
    } catch (error) {
      if (isStatus(error, 403)) return false;
      if (isStatus(error, 404)) return true;
      throw error;
    }
  }

  async #metadataAt(path: string, term: LeadershipTerm): Promise<unknown> {
    await this.#waitForToken(term.signal);
    return valueAt(await this.#options.client.get(path, term.signal), 'metadata');
  }

  /**
   * The object from the watch. After a conflict, or if the watch is behind the plan, it is read from the API
   * server.
   */
  async #current(
    key: StatusKey,
    planned: PlannedStatus,
    { path, term }: { readonly path: string; readonly term: LeadershipTerm },
  ): Promise<ObservedStatus> {
    const { client, statuses } = this.#options;
    const known = statuses.get(key);
    const failed = this.#failures.has(textOf(key));
    if (known !== undefined && known.generation >= planned.generation && !failed) return known;
    await this.#waitForToken(term.signal);
    return statuses.learn(key, client.get(path, term.signal));
  }

  #failed(key: StatusKey, error: unknown, term: LeadershipTerm): StatusWriteOutcome {
    if (!term.isCurrent()) return DROPPED;
    const { logger, metrics, random = Math.random } = this.#options;
    const text = textOf(key);
    if (isStatus(error, 404)) {
      this.#failures.delete(text);
      return { result: 'absent' };
    }
    const failures = this.#failures.get(text) ?? 0;
    this.#failures.set(text, failures + 1);
    if (isStatus(error, 409)) {
      metrics.conflicted(key.kind);
      return { result: 'retry', afterMs: backoffMs(failures, CONFLICT_BACKOFF, random) };
    }

    metrics.failed(key.kind);
    const fields = { kind: key.kind, key: key.key, problem: messageOf(error) };
    const isRejected = isStatus(error, 400) || isStatus(error, 422);
    if (isRejected && failures === 0) logger.error(fields, 'status update rejected by the API server');
    else logger.warn(fields, 'status update failed');
    const wanted = error instanceof KubeApiError ? (error.retryAfterMs ?? 0) : 0;
    const afterMs = Math.max(wanted, backoffMs(failures, ERROR_BACKOFF, random));
    const refusal = refusalOf(error);
    return { result: 'retry', afterMs, ...(refusal !== undefined && { refusal }) };
  }

  async #waitForToken(signal: AbortSignal): Promise<void> {
    const delayMs = this.#limiter.reserveMs();
    if (delayMs > 0) await this.#options.clock.sleep(delayMs, signal);
  }
}

/** A status does not apply to a new object of the same name, or to a later generation. */
function isAbout({ object, generation }: PlannedStatus, current: ObservedStatus): boolean {
  return current.uid === object.uid && current.generation === generation;
}

/**
 * Whether the status has changed in a way that the plan did not know. Another leader may have recorded other pool
 * addresses, which the next plan adopts.
 */
function isOvertaken({ status, requires }: Withdrawal, current: unknown): boolean {
  if (requires) return !sameValue(requires.status, current);
  if (status.shape !== 'gateway' || !status.recordedAddresses) return false;
  const stored = listAt(current, 'addresses').map((address) => textAt(address, 'value'));
  return ![status.recordedAddresses, status.addresses.map(({ value }) => value)].some((one) =>
    sameValue(one, stored),
  );
}

/** The resourceVersion is the one that the status was built from, so newer metadata causes a conflict. */
function toBody(
  { object }: PlannedStatus,
  current: ObservedStatus,
  { status, metadata }: { readonly status: JsonObject; readonly metadata: unknown },
): object {
  const { kind, namespace, name, uid } = object;
  return {
    apiVersion: current.apiVersion,
    kind,
    metadata: {
      ...(isRecord(metadata) && metadata),
      name,
      ...(namespace === '' ? {} : { namespace }),
      uid,
      resourceVersion: current.resourceVersion,
    },
    status,
  };
}
