import { createHash } from 'node:crypto';

import type { Logger } from '../../../shared/telemetry/logger.js';
import { backoffMs } from '../../../shared/util/async/backoff.js';
import type { Clock } from '../../../shared/util/async/clock.js';
import { TokenBucket } from '../../../shared/util/async/token-bucket.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { messageOf } from '../../../shared/util/errors.js';
import { cutText, trimEnd } from '../../../shared/util/text/cut-text.js';
import { timestamp } from '../../../shared/util/text/format-text.js';
import { numberAt } from '../client/json.js';
import { isStatus, KubeApiError } from '../client/kube-api-error.js';
import type { KubeClient } from '../client/kube-client.js';
import { isUnreached } from '../client/reachability.js';
import { collectionPath, objectPath } from '../client/resource-path.js';
import type { LeadershipTerm } from '../election/leadership.js';
import { WorkQueue } from '../queue/work-queue.js';

interface InvolvedObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** `''` for cluster-scoped kinds. */
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

export interface ObjectEvent {
  readonly object: InvolvedObject;
  readonly type: 'Normal' | 'Warning';
  /** CamelCase. */
  readonly reason: string;
  readonly message: string;
}

export interface RecordOptions {
  readonly term: LeadershipTerm;
  /** An event that a previous leader already recorded is not counted again. */
  readonly unlessRecorded?: boolean;
  /** Outages have a rate limit of their own, so that a backend that flaps hides no mistake in its route. */
  readonly isOutage?: boolean;
}

export interface EventRecorderOptions {
  readonly client: Pick<KubeClient, 'create' | 'get' | 'patch' | 'recovered$'>;
  /** Of this process: `reportingInstance`. */
  readonly identity: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random?: () => number;
}

interface EventWork extends RecordOptions {
  readonly event: ObjectEvent;
  attempts: number;
}

const EVENTS = { group: '', version: 'v1', plural: 'events', namespaced: true };
const COMPONENT = 'trickster-gateway';
const MAX_ATTEMPTS = 5;
const MAX_WAITING = 1000;
const RETRY = { initialMs: 500, maxMs: 10_000 };
const MAX_NAME = 253;
/** Bytes. */
const MAX_MESSAGE = 1024;

/**
 * Writes core/v1 Events, which `kubectl describe` shows. A repeated event is one object with a count. Its
 * name is derived from its content, so the next leader finds it too. Events are not state: an event that the
 * API server rejects several times is dropped and logged.
 */
export class EventRecorder {
  readonly #options: EventRecorderOptions;
  readonly #correlator: EventCorrelator;
  readonly #queue: WorkQueue<EventWork>;

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    this.#correlator = new EventCorrelator(options.clock);
    this.#queue = new WorkQueue({
      handle: (name, work) => this.#handle(name, work),
      concurrency: 1,
      clock: options.clock,
      recovered$: options.client.recovered$,
    });
  }

  /** The number of Events that wait for the API server. */
  get backlog(): number {
    return this.#queue.backlog;
  }

  /** Returns false if the Event is dropped at once. */
  record(event: ObjectEvent, options: RecordOptions): boolean {
    const correlated = this.#correlator.admit(event, options);
    if (correlated === undefined || this.#queue.backlog >= MAX_WAITING) {
      this.#options.logger.debug({ reason: event.reason, name: event.object.name }, 'event dropped');
      return false;
    }
    this.#queue.add(eventName(correlated), { ...options, event: correlated, attempts: 0 });
    return true;
  }

  idle(): Promise<void> {
    return this.#queue.idle();
  }

  stop(): void {
    this.#queue.stop();
  }

  async #handle(name: string, work: EventWork): Promise<number | undefined> {
    const { term, event } = work;
    if (!term.isCurrent()) return undefined;
    try {
      await this.#write(name, work);
      return undefined;
    } catch (error) {
      return this.#again(work, event, error);
    }
  }

  async #write(name: string, { term, event, unlessRecorded = false }: EventWork): Promise<void> {
    const { client } = this.#options;
    const namespace = namespaceOf(event.object);
    try {
      await client.create(collectionPath(EVENTS, namespace), this.#body(name, event), term.signal);
    } catch (error) {
      if (!isStatus(error, 409)) throw error;
      if (!unlessRecorded && term.isCurrent()) await this.#repeat({ namespace, name }, event, term);
    }
  }

  async #repeat(
    key: { readonly namespace: string; readonly name: string },
    { message }: ObjectEvent,
    { signal }: LeadershipTerm,
  ): Promise<void> {
    const { client, clock } = this.#options;
    const path = objectPath(EVENTS, key);
    const count = (numberAt(await client.get(path, signal), 'count') ?? 1) + 1;
    const body = { count, message: cutText(message, MAX_MESSAGE), lastTimestamp: timestamp(clock.now()) };
    await client.patch(path, { type: 'merge', body }, signal);
  }

  #again(work: EventWork, { reason, object }: ObjectEvent, error: unknown): number | undefined {
    const { logger, random = Math.random } = this.#options;
    work.attempts += 1;
    const refused = error instanceof KubeApiError && [400, 403, 404, 422].includes(error.status);
    if (!work.term.isCurrent()) return undefined;
    // A 500 counts as a response, because it may come from a webhook and concern this Event.
    const isAway = error instanceof KubeApiError && isUnreached(error.status) && error.status !== 500;
    if (refused || (work.attempts >= MAX_ATTEMPTS && !isAway)) {
      const { kind, namespace, name } = object;
      const problem = { kind, namespace, name, reason, problem: messageOf(error) };
      logger[levelOf(error)](problem, 'event not recorded');
      return undefined;
    }
    const wanted = error instanceof KubeApiError ? (error.retryAfterMs ?? 0) : 0;
    return Math.max(wanted, backoffMs(work.attempts, RETRY, random));
  }

  #body(name: string, { object, type, reason, message }: ObjectEvent): object {
    const { clock, identity } = this.#options;
    const { namespace, ...involved } = object;
    const now = timestamp(clock.now());
    return {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name, namespace: namespaceOf(object) },
      involvedObject: namespace === '' ? involved : { ...involved, namespace },
      type,
      reason,
      message: cutText(message, MAX_MESSAGE),
      count: 1,
      firstTimestamp: now,
      lastTimestamp: now,
      source: { component: COMPONENT },
      reportingComponent: COMPONENT,
      reportingInstance: identity,
    };
  }
}

/**
 * Events of cluster-scoped objects go to `default`, the only namespace in which the API server accepts them.
 */
function namespaceOf({ namespace }: InvolvedObject): string {
  return namespace === '' ? 'default' : namespace;
}

function eventName({ object, type, reason, message }: ObjectEvent): string {
  const hash = createHash('sha256')
    .update(JSON.stringify([object.uid, type, reason, message]))
    .digest('hex')
    .slice(0, 16);
  // An object may have a name of 253 characters itself; no part of a name may end in a dot or dash.
  const prefix = trimEnd(object.name.slice(0, MAX_NAME - hash.length - 1), '.-');
  return `${prefix}.${hash}`;
}

/** A lost Event does not matter in a namespace that is being deleted. */
function levelOf(error: unknown): 'debug' | 'warn' {
  return error instanceof KubeApiError && error.isOfLeavingNamespace ? 'debug' : 'warn';
}

/** More messages than this of one object, type and reason within the window are recorded as one. */
const MAX_SIMILAR = 10;
const WINDOW_MS = 600_000;
/** Per object: a burst of 25, then one every five minutes, as in client-go. */
const PER_OBJECT = { perSecond: 1 / 300, burst: 25 };
const MAX_REMEMBERED = 4096;

interface Similar {
  readonly since: number;
  readonly messages: Set<string>;
}

/** Keeps an object that is in trouble from flooding the API server with Events. */
class EventCorrelator {
  readonly #clock: Clock;
  readonly #similar = new BoundedMap<Similar>(MAX_REMEMBERED);
  readonly #buckets = new BoundedMap<TokenBucket>(MAX_REMEMBERED);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the event to record instead, or undefined if the rate limit is exceeded. */
  admit(event: ObjectEvent, { isOutage = false }: RecordOptions): ObjectEvent | undefined {
    if (!this.#bucketOf(event.object.uid + (isOutage ? ' outages' : '')).tryTake()) return undefined;
    const { messages } = this.#similarTo(event);
    messages.add(event.message);
    if (messages.size <= MAX_SIMILAR) return event;
    return { ...event, message: '(combined from similar events): further problems of this kind' };
  }

  #bucketOf(key: string): TokenBucket {
    const bucket = this.#buckets.get(key) ?? new TokenBucket(PER_OBJECT, this.#clock);
    this.#buckets.set(key, bucket);
    return bucket;
  }

  #similarTo({ object, type, reason }: ObjectEvent): Similar {
    const key = [object.uid, type, reason].join('\0');
    const now = this.#clock.now();
    const known = this.#similar.get(key);
    const similar =
      known !== undefined && now - known.since < WINDOW_MS
        ? known
        : { since: now, messages: new Set<string>() };
    this.#similar.set(key, similar);
    return similar;
  }
}
