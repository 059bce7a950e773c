/**
 * The pause between two full scans, as a multiple of the duration of one, which is long for thousands of
 * files. If every change is notified, the scan is only a fallback.
 */
const NOTIFIED = { rest: 1_000, longestMs: 600_000 } as const;
const UNNOTIFIED = { rest: 50, longestMs: 60_000 } as const;
/** Linux silently drops notifications when four times this many are queued. */
const FLOOD = 4_096;

export interface Poll {
  readonly begunMs: number;
  readonly endedMs: number;
  /** Whether future changes will be notified. */
  readonly isNotified: boolean;
}

/** Decides when to scan all files again. */
export class PollPace {
  #restUntilMs = 0;

  isDue(nowMs: number): boolean {
    return nowMs >= this.#restUntilMs;
  }

  lookedAtAll({ begunMs, endedMs, isNotified }: Poll): void {
    const { rest, longestMs } = isNotified ? NOTIFIED : UNNOTIFIED;
    this.#restUntilMs = endedMs + Math.min((endedMs - begunMs) * rest, longestMs);
  }

  /** Records how many notifications arrived together. */
  notified(count: number): void {
    if (count >= FLOOD) this.#restUntilMs = 0;
  }
}
