import type { ObjectRef } from '../apis/object-ref.js';
import type { EventReason, PlannedEvent } from '../planning/events.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { eventKey } from './event-changes.js';
import type { EventSink } from './sinks.js';
import { sameItems } from '../graph/memory/memo.js';

/**
 * How long in ms a usually transient problem must last before it is reported. For example, the first pod of a
 * new Deployment takes a while.
 */
const DELAYS_MS: Partial<Readonly<Record<EventReason, number>>> = {
  EndpointsFailing: 10_000,
  NoEndpoints: 30_000,
};

/** Delays Events about problems that may be transient. */
export class DelayedEventSink implements EventSink {
  readonly #sink: EventSink;
  readonly #clock: Clock;
  /** When each delayed problem was first seen. */
  #since: ReadonlyMap<string, number> | undefined;
  #waiting = new AbortController();
  #events: readonly PlannedEvent[] = [];
  #due: readonly PlannedEvent[] = [];
  #exists: (object: ObjectRef) => boolean = () => false;

  constructor(sink: EventSink, clock: Clock) {
    this.#sink = sink;
    this.#clock = clock;
  }

  publish(events: readonly PlannedEvent[], exists: (object: ObjectRef) => boolean): void {
    const isSame = this.#since !== undefined && sameItems(this.#events, events);
    this.#events = events;
    this.#exists = exists;
    if (isSame) this.#sink.publish(this.#due, exists);
    else this.#publishDue();
  }

  #publishDue(): void {
    this.stop();
    const now = this.#clock.now();
    const since = new Map<string, number>();
    let next = Infinity;
    this.#due = this.#events.filter((event) => {
      const delayMs = DELAYS_MS[event.reason];
      if (delayMs === undefined) return true;
      const key = eventKey(event);
      // A problem that exists at startup may have existed for a long time.
      const first = this.#since ? (this.#since.get(key) ?? now) : now - delayMs;
      since.set(key, first);
      const left = first + delayMs - now;
      if (left > 0) next = Math.min(next, left);
      return left <= 0;
    });
    this.#since = since;
    this.#sink.publish(this.#due, this.#exists);
    if (next < Infinity) void this.#again(next);
  }

  /** Stops publishing delayed Events. */
  stop(): void {
    this.#waiting.abort();
  }

  async #again(ms: number): Promise<void> {
    const waiting = new AbortController();
    this.#waiting = waiting;
    await this.#clock.sleep(ms, waiting.signal);
    if (!waiting.signal.aborted) this.#publishDue();
  }
}
