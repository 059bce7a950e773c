/** The requests that the live tail has received and those of the gateway's history, with a mark wherever some are missing. */
import { countText } from '../../src/operations/management/api/format.js';
import {
  historyNotes,
  mergeHistories,
  type ReplicaHistory,
} from '../../src/operations/management/api/history.js';
import type { TailLine } from '../../src/operations/management/api/tail.js';
import type { TailEntry } from '../../src/shared/ir/tail.js';
import { timeText } from './numbers.js';

export interface TailRequest extends TailEntry {
  readonly replica: string;
  readonly sequence: number;
  /** The filter of the stream or history that delivered it. */
  readonly parameters: string;
}

export interface TailGap {
  readonly sequence: number;
  /** Its place among the requests. The browser's clock may differ from the gateway's. */
  readonly atMs: number;
  readonly gap: string;
  readonly dropped?: number;
}

export type TailRow = TailRequest | TailGap;

const MAX_ROWS = 1_000;
/** Requests that are skipped within this time share a mark. */
const SKIPPED_MS = 1_000;

export class TailLog {
  /** What is missing from the time before the current stream. */
  notes: readonly string[] = [];
  #live: readonly TailRow[] = [];
  #past: readonly TailRequest[] = [];
  /** Undefined after a change. */
  #rows: readonly TailRow[] | undefined;
  #sequence = 0;
  #parameters = '';
  #connectedAtMs = 0;

  /** Newest first. A request can be in both the stream and the history. */
  get rows(): readonly TailRow[] {
    if (this.#rows) return this.#rows;
    const live = new Set(this.#live.filter((row) => 'status' in row).map(identityOf));
    const past = this.#past.filter((row) => !live.has(identityOf(row)));
    return (this.#rows = newestFirst([...this.#live, ...past]));
  }

  /** The marks of earlier streams are removed, because the notes cover the whole time before this one. */
  connected(parameters: string): void {
    this.#parameters = parameters;
    this.#connectedAtMs = Date.now();
    this.#past = [];
    this.#setLive(this.#live.filter((row) => 'status' in row));
    this.#note([]);
  }

  /** A text says why the history could not be read. */
  setHistory(histories: readonly ReplicaHistory[] | string): void {
    if (typeof histories === 'string') {
      this.#note([`The history could not be read: ${histories}`]);
      return;
    }
    const { lines, omitted } = mergeHistories(histories);
    this.#past = lines.map((line) => this.#request(line));
    this.#rows = undefined;
    const excess = omitted > 0 ? [`${countText(omitted, 'earlier request')} left out. Add a filter.`] : [];
    this.#note([...historyNotes(histories, timeText), ...excess]);
  }

  add(line: TailLine): void {
    if ('status' in line) this.#insert(this.#request(line));
    else if ('dropped' in line) this.#skip(line.dropped);
    else this.#mark(`Requests of ${line.replica} are missing from ${timeText(Date.now())}: ${line.error}.`);
  }

  #note(ofHistory: readonly string[]): void {
    const time = timeText(this.#connectedAtMs);
    this.notes = [`Fast, successful requests from before ${time} are not kept.`, ...ofHistory];
  }

  #request(line: Extract<TailLine, TailEntry>): TailRequest {
    return { ...line, parameters: this.#parameters, sequence: this.#sequence++ };
  }

  #skip(count: number): void {
    const last = this.#live.find((row) => 'gap' in row);
    const isRecent = last?.dropped !== undefined && this.#newestMs() - last.atMs < SKIPPED_MS;
    const dropped = count + (isRecent ? (last.dropped ?? 0) : 0);
    const gap = `${countText(dropped, 'request')} not shown, because the tail cannot list so many. Add a filter.`;
    if (isRecent) this.#setLive(this.#live.map((row) => (row === last ? { ...last, gap, dropped } : row)));
    else this.#insert({ gap, dropped, atMs: this.#newestMs(), sequence: this.#sequence++ });
  }

  #mark(gap: string): void {
    this.#insert({ gap, atMs: this.#newestMs(), sequence: this.#sequence++ });
  }

  #newestMs(): number {
    return Math.max(this.#live[0]?.atMs ?? 0, this.#past.at(-1)?.atMs ?? 0);
  }

  /** Workers and replicas report in batches, so rows do not arrive in the order of their times. */
  #insert(row: TailRow): void {
    this.#setLive(newestFirst([row, ...this.#live]).slice(0, MAX_ROWS));
  }

  #setLive(rows: readonly TailRow[]): void {
    this.#live = rows;
    this.#rows = undefined;
  }
}

function newestFirst(rows: readonly TailRow[]): readonly TailRow[] {
  return rows.toSorted((a, b) => b.atMs - a.atMs);
}

function identityOf({ replica, atMs, client, path, durationMs, requestId }: TailRequest): string {
  return [replica, atMs, client, durationMs, requestId, path].join(' ');
}
