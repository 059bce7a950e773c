import { eventKey, problemKey, resolvedEvent } from '../../control-plane/status/event-changes.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import type { OutageSink } from '../../control-plane/status/sinks.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { objectId } from './object-ids.js';
import type { Outages } from './outages.js';

const CHECK_MS = 5_000;
/** Less than the interval, because a timer can fire slightly early. */
const NEXT_CHECK_MS = CHECK_MS / 2;
/** The time that pods get to start, and for which an outage must be absent before it has ended. */
const SETTLE_MS = 30_000;
/** Less the Events that still wait for the API server, so that outages never fill their queue. */
const MAX_EVENTS_PER_CHECK = 50;

interface Outage {
  event: PlannedEvent;
  seenAtMs: number;
  /** From when `event` may be recorded. */
  dueAtMs: number;
  recorded?: PlannedEvent;
}

/**
 * Records an outage that two checks have seen, and its end. Nothing is queued: an Event that exceeds a rate limit is
 * decided again by the next check, so the last Event of an object becomes true.
 */
export class OutageEvents {
  readonly #read: () => Outages | undefined;
  readonly #sink: OutageSink;
  readonly #clock: Clock;
  /** At most one for each object and reason. */
  readonly #outages = new Map<string, Outage>();
  /** The routes of the previous check. */
  #routes: ReadonlySet<string> | undefined;

  constructor(read: () => Outages | undefined, sink: OutageSink, clock: Clock) {
    this.#read = read;
    this.#sink = sink;
    this.#clock = clock;
  }

  /** Checks until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#clock.sleep(CHECK_MS, signal);
      if (signal.aborted) return;
      const current = this.#sink.isRecording ? this.#read() : undefined;
      // A later term starts afresh, because another leader may have recorded Events meanwhile.
      if (current) this.#check(current, this.#clock.now());
      else this.#outages.clear();
      this.#routes = current?.routes;
    }
  }

  #check({ events, isServed }: Outages, nowMs: number): void {
    for (const event of events) this.#observe(event, nowMs);
    const hasEnded = ({ seenAtMs }: Outage): boolean => nowMs - seenAtMs > SETTLE_MS;
    for (const [key, outage] of this.#outages)
      if (!isServed(outage.event.object) || (hasEnded(outage) && !outage.recorded)) this.#outages.delete(key);
    const isDue = ({ event, seenAtMs, dueAtMs, recorded }: Outage): boolean =>
      seenAtMs === nowMs && dueAtMs <= nowMs && (!recorded || eventKey(recorded) !== eventKey(event));
    let room = MAX_EVENTS_PER_CHECK - this.#sink.backlog;
    for (const outage of this.#inTurn((one) => hasEnded(one) || isDue(one))) {
      if (room <= 0) return;
      const { event } = outage;
      if (!this.#sink.recordOutage(hasEnded(outage) ? resolvedEvent(event) : event)) continue;
      room -= 1;
      outage.recorded = event;
      if (hasEnded(outage)) this.#outages.delete(problemKey(event));
    }
  }

  #observe(event: PlannedEvent, nowMs: number): void {
    const key = problemKey(event);
    const known = this.#outages.get(key);
    if (!known) {
      // The pods of a new route may still be starting. To a new leader, every object is new.
      const wasServed =
        event.object.kind === 'Service' ? this.#routes : this.#routes?.has(objectId(event.object));
      this.#outages.set(key, {
        event,
        seenAtMs: nowMs,
        dueAtMs: nowMs + (wasServed ? NEXT_CHECK_MS : SETTLE_MS),
      });
      return;
    }
    if (known.recorded && eventKey(known.event) !== eventKey(event)) {
      // The first pod after a scale from zero may still be starting too.
      known.dueAtMs = nowMs + (known.recorded.type === 'Normal' ? SETTLE_MS : NEXT_CHECK_MS);
    }
    known.event = event;
    known.seenAtMs = nowMs;
  }

  /** Namespaces take turns, beginning with those that have had the fewest Events for their current outages. */
  #inTurn(isDue: (outage: Outage) => boolean): readonly Outage[] {
    const byNamespace = Map.groupBy(this.#outages.values(), ({ event }) => event.object.namespace);
    return [...byNamespace.values()]
      .flatMap((outages) => {
        const due = outages.filter(isDue);
        const done = outages.length - due.length;
        return due.map((outage, index) => ({ outage, turn: done + index }));
      })
      .sort((a, b) => a.turn - b.turn)
      .map(({ outage }) => outage);
  }
}
