import type { HistoryKind, KeptRequest } from '../../../shared/ir/tail.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';
import type { TailSubject } from './tail-subject.js';

/** A {@link KeptRequest} in the form in which the main thread stores it. */
export interface HistoryItem {
  readonly kind: HistoryKind;
  /** `''` for a request that belongs to no namespace. */
  readonly namespace: string;
  /** Of its last repeat, if it has any. */
  readonly untilMs: number;
  /** JSON, with one character for each byte of UTF-8. A single other character would double the string's size. */
  readonly bytes: string;
}

/** Published once, unless the history is off. */
export const HISTORY_ENABLED = new Topic<true>('history enabled', { keepsLast: true });
/** Asks the workers for what they have not yet sent. */
export const HISTORY_FLUSH = new Topic<undefined>('history flush');
export const HISTORY_ITEMS = new Topic<readonly HistoryItem[]>('history items', { isForMain: true });

const FLUSH_MS = 5_000;
const MAX_BATCH_ITEMS = 100;
/** So many requests of one failure are kept in each period. After them, one is kept between two flushes. */
const KEPT_IN_PERIOD = 300;
const PERIOD_MS = 10 * 60_000;
const MAX_FAILURES = 10_000;

/** The requests that have the same kind, route, status and cause. */
interface Failure {
  readonly kind: HistoryKind;
  kept: number;
  /** It waits for the next flush, so that repeats can still be added to it. */
  latest: KeptRequest | undefined;
}

/** A worker's part of the tail's history: sends failed and slow requests to the main thread, and counts repeats. */
export class HistoryRecorder {
  /** While this is false, callers skip {@link add}. */
  isActive = false;
  /** The request headers that the filter may name. */
  headers: readonly string[] = [];
  readonly #bus: MessageBus;
  readonly #failures = new Map<string, Failure>();
  #batch: HistoryItem[] = [];
  #periodEndMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(bus: MessageBus) {
    this.#bus = bus;
    bus.subscribe(HISTORY_ENABLED, () => {
      this.isActive = true;
    });
    bus.subscribe(HISTORY_FLUSH, () => {
      this.#flush();
    });
  }

  add(subject: TailSubject, kind: HistoryKind): void {
    if (this.#failures.size >= MAX_FAILURES) this.#flush();
    if (!this.#timer) this.#scheduleFlush();
    const key = `${subject.route ?? subject.namespace ?? ''} ${subject.countsAs} ${subject.cause ?? ''} ${kind}`;
    const failure = this.#failures.getOrInsertComputed(key, () => ({ kind, kept: 0, latest: undefined }));
    if (failure.latest && failure.kept >= KEPT_IN_PERIOD) {
      const repeats = (failure.latest.repeats ??= { count: 0, untilMs: 0 });
      repeats.count += 1;
      repeats.untilMs = Date.now();
      return;
    }
    this.#release(failure);
    failure.kept += 1;
    failure.latest = this.#keep(subject);
  }

  #keep(subject: TailSubject): KeptRequest {
    const headers = this.headers
      .map((name) => [name, subject.header(name)] as const)
      .filter(([, value]) => value !== '');
    return { entry: subject.describe(), ...(headers.length > 0 && { headers: Object.fromEntries(headers) }) };
  }

  #scheduleFlush(): void {
    const nowMs = performance.now();
    if (nowMs >= this.#periodEndMs || this.#failures.size >= MAX_FAILURES) {
      this.#failures.clear();
      this.#periodEndMs = nowMs + PERIOD_MS;
    }
    this.#timer = setTimeout(() => {
      this.#flush();
    }, FLUSH_MS).unref();
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const failure of this.#failures.values()) this.#release(failure);
    if (this.#batch.length > 0) this.#send();
  }

  #release(failure: Failure): void {
    const { kind, latest } = failure;
    if (!latest) return;
    failure.latest = undefined;
    const { namespace = '', atMs } = latest.entry;
    const bytes = Buffer.from(JSON.stringify(latest)).toString('latin1');
    this.#batch.push({ kind, namespace, untilMs: latest.repeats?.untilMs ?? atMs, bytes });
    if (this.#batch.length >= MAX_BATCH_ITEMS) this.#send();
  }

  #send(): void {
    this.#bus.publish(HISTORY_ITEMS, this.#batch);
    this.#batch = [];
  }
}

export function keptRequestOf(bytes: string): KeptRequest {
  // A worker wrote the JSON from the same type.
  return JSON.parse(Buffer.from(bytes, 'latin1').toString()) as KeptRequest;
}
