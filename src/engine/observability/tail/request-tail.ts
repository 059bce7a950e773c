import { TAIL_ENTRIES_PER_SECOND, type TailEntry, type TailFilter } from '../../../shared/ir/tail.js';
import { type MessageBus, Topic } from '../../base/threads/message-bus.js';
import { compileTailFilter } from './tail-filter.js';
import type { TailSubject } from './tail-subject.js';

export interface TailBatch {
  readonly stream: number;
  readonly entries: readonly TailEntry[];
  /** Matching requests beyond the rate limit. */
  readonly dropped: number;
}

/** The filters of all open streams, by stream number. */
export const TAIL_STREAMS = new Topic<ReadonlyMap<number, TailFilter>>('tail streams', { keepsLast: true });
export const TAIL_BATCHES = new Topic<TailBatch>('tail batches');

const BATCH_MS = 250;
const BATCH_ENTRIES = (TAIL_ENTRIES_PER_SECOND * BATCH_MS) / 1000;

/** A worker's part of the live tail: sends matching requests to the main thread in batches of a limited size. */
export class RequestTail {
  /** While this is false, callers skip {@link add}. */
  isActive = false;
  readonly #bus: MessageBus;
  #streams: readonly { readonly stream: number; readonly matches: (subject: TailSubject) => boolean }[] = [];
  readonly #batches = new Map<number, { readonly entries: TailEntry[]; dropped: number }>();

  constructor(bus: MessageBus) {
    this.#bus = bus;
    bus.subscribe(TAIL_STREAMS, (streams) => {
      this.#streams = Array.from(streams, ([stream, filter]) => ({
        stream,
        matches: compileTailFilter(filter),
      }));
      this.isActive = streams.size > 0;
    });
  }

  add(subject: TailSubject): void {
    for (const { stream, matches } of this.#streams) {
      if (!matches(subject)) continue;
      const batch = this.#batches.get(stream) ?? this.#beginBatch(stream);
      if (batch.entries.length < BATCH_ENTRIES) batch.entries.push(subject.describe());
      else batch.dropped += 1;
    }
  }

  #beginBatch(stream: number): { readonly entries: TailEntry[]; dropped: number } {
    const batch = { entries: [], dropped: 0 };
    this.#batches.set(stream, batch);
    setTimeout(() => {
      this.#batches.delete(stream);
      this.#bus.publish(TAIL_BATCHES, { stream, ...batch });
    }, BATCH_MS).unref();
    return batch;
  }
}
