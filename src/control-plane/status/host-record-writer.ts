import type { Observable, Subscription } from 'rxjs';

import { isRecord } from '../../shared/util/is-record.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { blocksAll } from '../apis/source-gaps.js';
import {
  HOST_RECORD_NAME,
  MAX_RECORD_BYTES,
  RESTORE_MS,
  RESTORED_LINE,
} from '../graph/conflicts/host-record.js';
import { textAt, valueAt } from '../kube/client/json.js';
import { isStatus, unlessNotFound } from '../kube/client/kube-api-error.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import { collectionPath, CONFIG_MAPS, objectPath } from '../kube/client/resource-path.js';
import type { Leadership, LeadershipTerm } from '../kube/election/leadership.js';
import { WorkQueue } from '../kube/queue/work-queue.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { backoffMs } from '../../shared/util/async/backoff.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { messageOf } from '../../shared/util/errors.js';
import { objectKey } from './status-key.js';

/** Where the record of hostnames is: a ConfigMap with one key for each installation of the namespace. */
export interface HostRecordLocation {
  readonly namespace: string;
  readonly name: string;
  readonly key: string;
}

export function hostRecordLocation(namespace: string, controllerName: string): HostRecordLocation {
  const key = `v1.${controllerName.replaceAll(/[^\w.-]/g, '_')}`.slice(0, 253);
  return { namespace, name: HOST_RECORD_NAME, key };
}

export function hostRecordIn(
  { ConfigMap }: Pick<ClusterSnapshot, 'ConfigMap'>,
  at: HostRecordLocation,
): string {
  return recordOf(ConfigMap.get(objectKey(at)), at);
}

/**
 * The leader stores the UID of the ConfigMap beside the record, so a copy from a backup has another. If a stored
 * record has no UID, only the age of the ConfigMap tells.
 */
function recordOf(configMap: unknown, at: HostRecordLocation): string {
  const text = textAt(configMap, 'data', at.key) ?? '';
  if (text.startsWith(RESTORED_LINE) || !needsUid(configMap, at)) return text;
  const ageMs = Date.now() - Date.parse(textAt(configMap, 'metadata', 'creationTimestamp') ?? '');
  const isCopy = textAt(configMap, 'data', uidKeyOf(at)) !== undefined || ageMs < RESTORE_MS;
  return isCopy ? RESTORED_LINE + text : text;
}

function needsUid(configMap: unknown, at: HostRecordLocation): boolean {
  const isEmpty = (textAt(configMap, 'data', at.key) ?? '') === '';
  return !isEmpty && textAt(configMap, 'data', uidKeyOf(at)) !== textAt(configMap, 'metadata', 'uid');
}

function uidKeyOf({ key }: HostRecordLocation): string {
  return `uid.${key}`.slice(0, 253);
}

export interface HostRecordWriterOptions {
  readonly client: Pick<KubeClient, 'get' | 'create' | 'replace' | 'recovered$'>;
  readonly location: HostRecordLocation;
  readonly leadership$: Observable<Leadership>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface HostRecordPlan {
  readonly cluster: Pick<ClusterSnapshot, 'ConfigMap' | 'gaps'>;
  /** The same function while its result cannot have changed. */
  readonly planHostRecord?: (() => string) | undefined;
}

const KEY = 'record';
const RETRY = { initialMs: 500, maxMs: 60_000 };
/** Planning, writing and reading the record cost in proportion to its size, so the interval grows with it. */
const INTERVAL = { minMs: 100, bytesPerMs: 40 };
/** Many routes can have few hostnames, so the interval is also a multiple of the time that planning took. */
const PLANNING = { factor: 50, maxMs: 2_000 };
/** No line is longer. */
const LINE_BYTES = 2_000;

/** While this process leads, keeps the record of hostnames in line with what is served. */
export class HostRecordWriter {
  readonly #options: HostRecordWriterOptions;
  readonly #queue: WorkQueue<undefined>;
  #plan: HostRecordPlan | undefined;
  /** The plan that needs no further write. */
  #done: HostRecordPlan['planHostRecord'];
  #failures = 0;
  /** Set while a restored record waits for its owners. */
  #restore: { readonly timer: AbortController; isOverdue: boolean } | undefined;
  #term: LeadershipTerm | undefined;
  #subscription: Subscription | undefined;

  constructor(options: HostRecordWriterOptions) {
    this.#options = options;
    const { clock, client } = options;
    this.#queue = new WorkQueue({
      handle: () => this.#handle(),
      concurrency: 1,
      clock,
      recovered$: client.recovered$,
    });
  }

  start(): void {
    const { leadership$, logger } = this.#options;
    this.#subscription = leadership$.subscribe({
      next: (leadership) => {
        this.#term = leadership.leading ? leadership.term : undefined;
        this.#done = undefined;
        this.#queue.clear();
        if (this.#plan) this.publish(this.#plan);
      },
      error: (problem: unknown) => {
        logger.error({ problem: String(problem) }, 'hostname writer stopped: its input stream failed');
      },
    });
  }

  stop(): void {
    this.#subscription?.unsubscribe();
    this.#term = undefined;
    this.#restore?.timer.abort();
    this.#queue.stop();
  }

  publish(plan: HostRecordPlan): void {
    const { location } = this.#options;
    // The watch has caught up, so the backoff is over.
    if (
      this.#failures > 0 &&
      this.#plan &&
      hostRecordIn(this.#plan.cluster, location) !== hostRecordIn(plan.cluster, location)
    )
      this.#queue.remove(KEY);
    this.#plan = plan;
    this.#followRestore(hostRecordIn(plan.cluster, location).startsWith(RESTORED_LINE));
    if (this.#term && plan.planHostRecord !== this.#done) this.#queue.add(KEY, undefined);
  }

  #followRestore(isRestored: boolean): void {
    if (isRestored === (this.#restore !== undefined)) return;
    const { clock, location, logger } = this.#options;
    const restore = isRestored ? { timer: new AbortController(), isOverdue: false } : undefined;
    this.#restore?.timer.abort();
    this.#restore = restore;
    logger.info(
      { configMap: objectKey(location) },
      `restored hostnames and pool addresses are ${restore ? '' : 'no longer '}reserved for missing owners`,
    );
    if (!restore) return;
    void clock.sleep(RESTORE_MS, restore.timer.signal).then(() => {
      if (restore.timer.signal.aborted) return;
      restore.isOverdue = true;
      this.#done = undefined;
      this.#queue.add(KEY, undefined);
    });
  }

  #withinDeadline(text: string): string {
    return this.#restore?.isOverdue && text.startsWith(RESTORED_LINE)
      ? text.slice(RESTORED_LINE.length)
      : text;
  }

  async #handle(): Promise<number | undefined> {
    const term = this.#term;
    const plan = this.#plan;
    if (!term?.isCurrent() || !plan?.planHostRecord || plan.planHostRecord === this.#done) return undefined;
    if (blocksAll(plan.cluster)) return undefined;
    const { clock, location } = this.#options;
    const startedMs = clock.now();
    const configMap = plan.cluster.ConfigMap.get(objectKey(location));
    const observed = recordOf(configMap, location);
    const text = this.#withinDeadline(plan.planHostRecord());
    const isStored = text === observed && !needsUid(configMap, location);
    const intervalMs = intervalAfter(text, clock.now() - startedMs);
    // A write is done once the watch shows it, which causes another plan.
    if (isStored) this.#done = plan.planHostRecord;
    const isInOrder = isStored || (await this.#replace(observed, text, term));
    this.#failures = isInOrder ? 0 : this.#failures + 1;
    return isInOrder ? intervalMs : Math.max(intervalMs, backoffMs(this.#failures - 1, RETRY, Math.random));
  }

  /** Writes only over the record that the plan was made from, so a leader with an old view changes no rank. */
  async #replace(observed: string, text: string, term: LeadershipTerm): Promise<boolean> {
    const { client, location, logger } = this.#options;
    const path = objectPath(CONFIG_MAPS, location);
    try {
      const stored = await unlessNotFound(client.get(path, term.signal));
      // The UID is known only once the ConfigMap exists.
      const live = stored ?? (observed === '' && (await this.#create(term)));
      if (!isRecord(live) || recordOf(live, location) !== observed || !term.isCurrent()) return false;
      const others = valueAt(live, 'data');
      const uid = textAt(live, 'metadata', 'uid');
      const data = {
        ...(isRecord(others) && others),
        [location.key]: text,
        ...(uid !== undefined && { [uidKeyOf(location)]: uid }),
      };
      await client.replace(path, { ...live, data }, term.signal);
      if (text.length > MAX_RECORD_BYTES - LINE_BYTES)
        logger.warn(
          { configMap: objectKey(location) },
          'the record of hostnames is full; age decides about further hostnames, and a restore may not wait for further policies',
        );
      return true;
    } catch (error) {
      if (term.isCurrent() && !isStatus(error, 409))
        logger.warn(
          { configMap: objectKey(location), problem: messageOf(error) },
          'failed to record the owners of hostnames',
        );
      return false;
    }
  }

  #create({ signal }: LeadershipTerm): Promise<unknown> {
    const { namespace, name } = this.#options.location;
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name } };
    return this.#options.client.create(collectionPath(CONFIG_MAPS, namespace), body, signal);
  }
}

function intervalAfter(record: string, planningMs: number): number {
  return Math.max(
    INTERVAL.minMs + record.length / INTERVAL.bytesPerMs,
    Math.min(planningMs * PLANNING.factor, PLANNING.maxMs),
  );
}
