import type { MessageBus } from '../../engine/base/threads/message-bus.js';
import {
  HISTORY_ENABLED,
  HISTORY_FLUSH,
  HISTORY_ITEMS,
  keptRequestOf,
} from '../../engine/observability/tail/history-recorder.js';
import { compileTailFilter } from '../../engine/observability/tail/tail-filter.js';
import { subjectOfKept } from '../../engine/observability/tail/tail-subject.js';
import type { HistoryKind, KeptRequest, TailEntry, TailFilter } from '../../shared/ir/tail.js';
import { doInBatches, type Steps } from '../../shared/util/async/steps.js';
import { defined } from '../../shared/util/collections/collections.js';
import {
  HISTORY_KINDS,
  MAX_HISTORY_AGE_MS,
  type ReplicaHistory,
  type Repeats,
  sumRepeats,
  withNewest,
} from '../management/api/history.js';
import type { HistoryQuery, HistorySource } from '../management/history-handler.js';
import { FairQueues, type QueuedItem } from './fair-queues.js';
import { withRouteId } from './object-ids.js';

interface TailHistoryOptions {
  readonly replica: string;
  readonly isStandalone: boolean;
  /** 0 turns the history off. */
  readonly maxBytes: number;
  /** Resolves when every worker has handled the messages that were published before. */
  readonly roundTrip: () => Promise<unknown>;
  readonly now: () => number;
}

const MAX_ENTRIES = 1_000;
const ITEMS_PER_STEP = 1_000;

/** The failed and slow requests of this replica, in memory. */
export class TailHistory implements HistorySource {
  readonly #bus: MessageBus;
  readonly #options: TailHistoryOptions;
  readonly #startedAtMs: number;
  readonly #parts: Readonly<Record<HistoryKind, FairQueues>>;

  constructor(bus: MessageBus, options: TailHistoryOptions) {
    const { maxBytes, now } = options;
    this.#bus = bus;
    this.#options = options;
    this.#startedAtMs = now();
    this.#parts = {
      serverErrors: new FairQueues(maxBytes / 2),
      slowRequests: new FairQueues(maxBytes / 4),
      clientErrors: new FairQueues(maxBytes / 4),
    };
    if (maxBytes === 0) return;
    bus.subscribe(HISTORY_ITEMS, (items) => {
      for (const item of items) this.#parts[item.kind].add(item.namespace, item);
      for (const kind of new Set(items.map((item) => item.kind)))
        this.#parts[kind].trim(now() - MAX_HISTORY_AGE_MS);
    });
    bus.publish(HISTORY_ENABLED, true);
  }

  now(): number {
    return this.#options.now();
  }

  async read(query: HistoryQuery): Promise<ReplicaHistory> {
    const { replica, isStandalone, maxBytes, roundTrip } = this.#options;
    const { filter, untilMs } = query;
    this.#bus.publish(HISTORY_FLUSH, undefined);
    await roundTrip();
    const sinceMs = Math.max(query.sinceMs, this.now() - MAX_HISTORY_AGE_MS);
    const kinds = HISTORY_KINDS.filter((kind) => mayMatch(kind, filter));
    const items = kinds.flatMap((kind) => this.#parts[kind].items(filter.namespace));
    const evicted = kinds
      .map((kind) => ({ kind, untilMs: this.#parts[kind].evictedUntilMs(filter.namespace) }))
      .filter((one) => one.untilMs >= sinceMs);
    const { entries, repeats } = await doInBatches(select(items, { filter, sinceMs, untilMs }));
    const history: ReplicaHistory = {
      replica,
      ...(isStandalone && { isStandalone }),
      ...(maxBytes === 0 && { isOff: true }),
      startedAtMs: this.#startedAtMs,
      sinceMs,
      evicted,
      entries,
      omitted: 0,
      repeats: sumRepeats(repeats),
    };
    return withNewest(history, MAX_ENTRIES);
  }
}

function mayMatch(kind: HistoryKind, { statuses }: TailFilter): boolean {
  const isServerError = kind === 'serverErrors';
  return statuses?.some(([first]) => first >= 500 === isServerError) ?? true;
}

function* select(
  items: readonly QueuedItem[],
  { filter, sinceMs, untilMs }: HistoryQuery,
): Steps<{ readonly entries: readonly TailEntry[]; readonly repeats: readonly Repeats[] }> {
  const { namespace, routePrefixes, statuses } = filter;
  const matches = compileTailFilter(filter);
  // Only these fields are known of a request that was counted.
  const mayHaveMatched = compileTailFilter(defined({ namespace, routePrefixes, statuses }));
  const entries: TailEntry[] = [];
  const repeats: Repeats[] = [];
  for (const [index, { bytes }] of items.filter((item) => item.untilMs >= sinceMs).entries()) {
    if (index % ITEMS_PER_STEP === ITEMS_PER_STEP - 1) yield;
    const kept = keptRequestOf(bytes);
    const { atMs } = kept.entry;
    if (atMs > untilMs) continue;
    const subject = subjectOfKept(kept);
    if (atMs >= sinceMs && matches(subject)) entries.push(withRouteId(kept.entry));
    if (mayHaveMatched(subject)) repeats.push(...repeatsOf(kept));
  }
  return { entries: entries.sort((a, b) => a.atMs - b.atMs), repeats };
}

function repeatsOf({ entry, repeats }: KeptRequest): readonly Repeats[] {
  if (!repeats) return [];
  const { atMs, status, countsAs = status, route, cause } = entry;
  return [withRouteId({ ...repeats, sinceMs: atMs, status: countsAs, ...defined({ route, cause }) })];
}
