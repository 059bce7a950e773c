import { BoundedMap, ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';

/** The cached points of a query keep differing from the backend's, or two responses of the backend have differed. */
type Mark = 'differs' | 'unrepeatable';

type Finding =
  | { readonly type: 'late'; readonly key: string; readonly lateMs: number; readonly atMs: number }
  | { readonly type: Mark; readonly key: string; readonly untilMs: number };

const FINDINGS = new Topic<Finding>('series-findings');

/** Lateness is the greatest that was seen in this period or in the one before it. */
const PERIOD_MS = 1_800_000;
const MAX_LATE_MS = 1_800_000;
/** Rounding keeps the messages few. */
const ROUND_MS = 30_000;
const MAX_ENTRIES = 4096;

export function roundLateness(seenMs: number): number {
  return Math.min(MAX_LATE_MS, Math.ceil(seenMs / ROUND_MS) * ROUND_MS);
}

interface Lateness {
  readonly period: number;
  readonly currentMs: number;
  readonly earlierMs: number;
}

/** What the self-check of the time series cache has found out. Workers share their stored series, so they share this too. */
export class SeriesFindings {
  readonly #bus: MessageBus | undefined;
  /** By the key of a query. The owner of a plan has the greatest lateness of its queries. */
  readonly #lateness = new BoundedMap<Lateness>(MAX_ENTRIES);
  readonly #marks = {
    differs: new ExpiringMap<true>(MAX_ENTRIES),
    unrepeatable: new ExpiringMap<true>(MAX_ENTRIES),
  };

  constructor(bus?: MessageBus) {
    this.#bus = bus;
    bus?.subscribe(FINDINGS, (finding) => {
      this.#apply(finding);
    });
  }

  /** How late data arrives, in ms. 0 if none has been late recently. */
  latenessOf(key: string, nowMs: number): number {
    if (!this.#lateness.has(key)) return 0;
    const { currentMs, earlierMs } = this.#at(key, nowMs);
    return Math.max(currentMs, earlierMs);
  }

  raisesLateness(key: string, lateMs: number, atMs: number): boolean {
    return lateMs > this.#at(key, atMs).currentMs;
  }

  addLateness(key: string, lateMs: number, atMs: number): void {
    if (this.raisesLateness(key, lateMs, atMs)) this.#add({ type: 'late', key, lateMs, atMs });
  }

  isMarked(type: Mark, key: string, nowMs: number): boolean {
    return this.#marks[type].get(key, nowMs) === true;
  }

  mark(type: Mark, key: string, untilMs: number): void {
    this.#add({ type, key, untilMs });
  }

  #add(finding: Finding): void {
    this.#apply(finding);
    this.#bus?.publish(FINDINGS, finding);
  }

  #apply(finding: Finding): void {
    if (finding.type !== 'late') {
      this.#marks[finding.type].set(finding.key, true, finding.untilMs);
      return;
    }
    const known = this.#at(finding.key, finding.atMs);
    this.#lateness.set(finding.key, { ...known, currentMs: Math.max(known.currentMs, finding.lateMs) });
  }

  #at(key: string, nowMs: number): Lateness {
    const period = Math.floor(nowMs / PERIOD_MS);
    const known = this.#lateness.get(key);
    if (known && known.period >= period) return known;
    return { period, currentMs: 0, earlierMs: known?.period === period - 1 ? known.currentMs : 0 };
  }
}
