/** The requests that the live tail has received, with a mark wherever some are missing. */
import { countText } from '../../src/operations/management/api/format.js';
import type { TailLine } from '../../src/operations/management/api/tail.js';
import type { TailEntry } from '../../src/shared/ir/tail.js';
import { timeText } from './numbers.js';

export interface TailRequest extends TailEntry {
  readonly replica: string;
  readonly sequence: number;
  /** The filter of the stream that delivered it. */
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
  #rows: readonly TailRow[] = [];
  #sequence = 0;
  #parameters = '';
  #isConnected = false;
  #interruption: { readonly sinceMs: number; readonly reason: string } | undefined;

  /** Newest first. */
  get rows(): readonly TailRow[] {
    return this.#rows;
  }

  connected(parameters: string): void {
    if (parameters !== this.#parameters && this.#rows.length > 0)
      this.#mark(
        `The filter changed at ${timeText(Date.now())}. Earlier requests appear only if the filter of their time matched too.`,
      );
    if (this.#interruption) {
      const { sinceMs, reason } = this.#interruption;
      const isFilterChange = parameters !== this.#parameters && Date.now() - sinceMs < SKIPPED_MS;
      if (!isFilterChange)
        this.#mark(`Requests from ${timeText(sinceMs)} to ${timeText(Date.now())} are missing: ${reason}.`);
    }
    this.#parameters = parameters;
    this.#isConnected = true;
    this.#interruption = undefined;
  }

  disconnected(reason: string): void {
    if (this.#isConnected) this.#interruption = { sinceMs: Date.now(), reason };
    this.#isConnected = false;
  }

  add(line: TailLine): void {
    if ('status' in line) this.#insert({ ...line, parameters: this.#parameters, sequence: this.#sequence++ });
    else if ('dropped' in line) this.#skip(line.dropped);
    else this.#mark(`Requests of ${line.replica} are missing from ${timeText(Date.now())}: ${line.error}.`);
  }

  #skip(count: number): void {
    const last = this.#rows.find((row) => 'gap' in row);
    const isRecent = last?.dropped !== undefined && this.#newestMs() - last.atMs < SKIPPED_MS;
    const dropped = count + (isRecent ? (last.dropped ?? 0) : 0);
    const gap = `${countText(dropped, 'request')} skipped by the rate limit. A filter narrows the stream.`;
    if (isRecent) this.#rows = this.#rows.map((row) => (row === last ? { ...last, gap, dropped } : row));
    else this.#insert({ gap, dropped, atMs: this.#newestMs(), sequence: this.#sequence++ });
  }

  #mark(gap: string): void {
    this.#insert({ gap, atMs: this.#newestMs(), sequence: this.#sequence++ });
  }

  #newestMs(): number {
    return this.#rows[0]?.atMs ?? 0;
  }

  /** Workers and replicas report in batches, so rows do not arrive in the order of their times. */
  #insert(row: TailRow): void {
    this.#rows = [row, ...this.#rows].sort((a, b) => b.atMs - a.atMs).slice(0, MAX_ROWS);
  }
}
