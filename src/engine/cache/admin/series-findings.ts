import { BoundedMap, ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';

type Finding =
  | { readonly type: 'late'; readonly owner: string; readonly lateMs: number; readonly atMs: number }
  | { readonly type: 'differs'; readonly key: string; readonly untilMs: number };

const FINDINGS = new Topic<Finding>('series-findings');

/** Lateness is the greatest that was seen in this period or in the one before it. */
const PERIOD_MS = 1_800_000;
const MAX_LATE_MS = 1_800_000;
/** Rounding keeps the messages few. */
const ROUND_MS = 30_000;
const MAX_ENTRIES = 4096;

interface Lateness {
  readonly period: number;
  readonly currentMs: number;
  readonly earlierMs: number;
}

/** What the self-check of the time series cache has found out. Workers share their stored series, so they share this too. */
export class SeriesFindings {
  readonly #bus: MessageBus | undefined;
  /** By the owner of a plan. */
  readonly #lateness = new BoundedMap<Lateness>(MAX_ENTRIES);
  readonly #differing = new ExpiringMap<true>(MAX_ENTRIES);

  constructor(bus?: MessageBus) {
    this.#bus = bus;
    bus?.subscribe(FINDINGS, (finding) => {
      this.#apply(finding);
    });
  }

  /** How late the data of a backend arrives, in ms. 0 if none has been late recently. */
  latenessOf(owner: string, nowMs: number): number {
    if (!this.#lateness.has(owner)) return 0;
    const { currentMs, earlierMs } = this.#at(owner, nowMs);
    return Math.max(currentMs, earlierMs);
  }

  addLateness(owner: string, seenMs: number, atMs: number): void {
    const lateMs = Math.min(MAX_LATE_MS, Math.ceil(seenMs / ROUND_MS) * ROUND_MS);
    if (lateMs > this.#at(owner, atMs).currentMs) this.#add({ type: 'late', owner, lateMs, atMs });
  }

  keepsDiffering(key: string, nowMs: number): boolean {
    return this.#differing.get(key, nowMs) === true;
  }

  addDiffering(key: string, untilMs: number): void {
    this.#add({ type: 'differs', key, untilMs });
  }

  #add(finding: Finding): void {
    this.#apply(finding);
    this.#bus?.publish(FINDINGS, finding);
  }

  #apply(finding: Finding): void {
    if (finding.type === 'differs') {
      this.#differing.set(finding.key, true, finding.untilMs);
      return;
    }
    const known = this.#at(finding.owner, finding.atMs);
    this.#lateness.set(finding.owner, { ...known, currentMs: Math.max(known.currentMs, finding.lateMs) });
  }

  #at(owner: string, nowMs: number): Lateness {
    const period = Math.floor(nowMs / PERIOD_MS);
    const known = this.#lateness.get(owner);
    if (known && known.period >= period) return known;
    return { period, currentMs: 0, earlierMs: known?.period === period - 1 ? known.currentMs : 0 };
  }
}
