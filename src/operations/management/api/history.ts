/** The JSON of `/trickster/history`, which has one {@link ReplicaHistory} for each replica, and the words for what it lacks. */
import { type HistoryKind, SLOW_REQUEST_MS, type TailEntry } from '../../../shared/ir/tail.js';
import { sumBy } from './cache.js';
import { countText, latencyText } from './format.js';
import type { TailLine } from './tail.js';

export interface ReplicaHistory {
  readonly replica: string;
  readonly isStandalone?: true;
  readonly isOff?: true;
  readonly startedAtMs: number;
  /** The start of the period that was searched. */
  readonly sinceMs: number;
  /** The parts that have lost requests of that period, with the time of the last one. */
  readonly evicted: readonly { readonly kind: HistoryKind; readonly untilMs: number }[];
  /** Oldest first. */
  readonly entries: readonly TailEntry[];
  /** The matching requests before the first entry, which the response has no room for. */
  readonly omitted: number;
  readonly repeats: readonly Repeats[];
}

/** Requests of one failure that were counted instead of kept. */
export interface Repeats extends Pick<TailEntry, 'status' | 'route' | 'cause'> {
  readonly count: number;
  readonly sinceMs: number;
  readonly untilMs: number;
}

export const HISTORY_KINDS: readonly HistoryKind[] = ['serverErrors', 'slowRequests', 'clientErrors'];
export const MAX_HISTORY_AGE_MS = 7 * 86_400_000;

const TITLES: Readonly<Record<HistoryKind, string>> = {
  serverErrors: 'Server errors',
  slowRequests: 'Slow requests',
  clientErrors: 'Client errors',
};
/** The other failures are summed in one more item, which has the status 0. */
const MAX_REPEATS = 10;

export function withNewest(history: ReplicaHistory, count: number): ReplicaHistory {
  const excess = Math.max(0, history.entries.length - count);
  return { ...history, entries: history.entries.slice(excess), omitted: history.omitted + excess };
}

/** Oldest first. The lines begin where no replica has left one out, so that they have no gap. */
export function mergeHistories(histories: readonly ReplicaHistory[]): {
  readonly lines: readonly Extract<TailLine, TailEntry>[];
  readonly omitted: number;
} {
  const sinceMs = Math.max(
    ...histories.map(({ omitted, entries }) => (omitted > 0 ? (entries[0]?.atMs ?? 0) : 0)),
  );
  const all = histories.flatMap(({ replica, isStandalone, entries }) =>
    entries.map((entry) => ({ ...entry, replica, ...(isStandalone && { isStandalone }) })),
  );
  const lines = all.filter(({ atMs }) => atMs >= sinceMs).sort((a, b) => a.atMs - b.atMs);
  return { lines, omitted: histories.reduce((sum, { omitted }) => sum + omitted, all.length - lines.length) };
}

/** One item for each failure, the most frequent first. */
export function sumRepeats(all: readonly Repeats[]): readonly Repeats[] {
  const sum = (repeats: readonly Repeats[]): readonly Repeats[] =>
    sumBy(repeats, failureText, (a, b) => ({
      ...a,
      count: a.count + b.count,
      sinceMs: Math.min(a.sinceMs, b.sinceMs),
      untilMs: Math.max(a.untilMs, b.untilMs),
    }));
  const sorted = sum(all).toSorted((a, b) => b.count - a.count);
  return sum(
    sorted.map((one, index) =>
      index < MAX_REPEATS ? one : { status: 0, count: one.count, sinceMs: one.sinceMs, untilMs: one.untilMs },
    ),
  );
}

function failureText({ status, route, cause }: Repeats): string {
  const words = [status > 0 && status, route && `route=${route}`, cause && `cause=${cause}`];
  return words.filter(Boolean).join(' ') || 'other failures';
}

/** Says from when the histories are complete, and what they leave out. */
export function historyNotes(
  histories: readonly ReplicaHistory[],
  timeText: (atMs: number) => string,
): readonly string[] {
  const kept = histories.filter(({ isOff }) => !isOff);
  const off = histories.filter(({ isOff }) => isOff).map(({ replica }) => replica);
  return [
    ...(off.length > 0
      ? [`The history is off on ${off.join(', ')}, because mgmt.history_size_bytes is 0.`]
      : []),
    ...(kept.length > 0 ? completeness(kept, timeText) : []),
    ...HISTORY_KINDS.flatMap((kind) => {
      const times = kept.flatMap(({ evicted }) => evicted.filter((one) => one.kind === kind));
      if (times.length === 0) return [];
      const until = timeText(Math.max(...times.map(({ untilMs }) => untilMs)));
      return `${TITLES[kind]} are complete only after ${until}, because the history is full.`;
    }),
    ...sumRepeats(kept.flatMap(({ repeats }) => repeats)).map(
      (one) =>
        `Counted but not kept: ${countText(one.count, 'request')} with ${failureText(one)}, from ${timeText(one.sinceMs)} to ${timeText(one.untilMs)}.`,
    ),
  ];
}

/** A replica that has started later may have replaced another. Nothing reveals one that has stopped without a successor. */
function completeness(
  histories: readonly ReplicaHistory[],
  timeText: (atMs: number) => string,
): readonly string[] {
  const newest = histories.reduce((a, b) => (b.startedAtMs > a.startedAtMs ? b : a));
  const { replica, isStandalone, startedAtMs, sinceMs } = newest;
  const since =
    startedAtMs > sinceMs
      ? `${timeText(startedAtMs)}, when ${isStandalone ? 'the gateway' : replica} started`
      : timeText(sinceMs);
  const scope = `It covers ${countText(histories.length, 'running replica')}, and no pod that has stopped.`;
  return [
    `The history has the failed and slow requests (${latencyText(SLOW_REQUEST_MS)} or more) since ${since}.`,
    ...(isStandalone ? [] : [scope]),
  ];
}
