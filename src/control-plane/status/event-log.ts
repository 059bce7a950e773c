import type { PlannedEvent } from '../planning/events.js';
import type { ObjectRef } from '../apis/object-ref.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { eventChanges } from './event-changes.js';
import type { EventSink, OutageSink } from './sinks.js';

export interface LoggedEvent extends PlannedEvent {
  /** Milliseconds since 1970. */
  readonly at: number;
}

const MAX_EVENTS = 1000;

/** Events without an API server: written to the log, and the last ones kept for the management port. */
export class EventLog implements EventSink, OutageSink {
  readonly isRecording = true;
  readonly backlog = 0;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #planned: readonly PlannedEvent[] = [];
  #events: readonly LoggedEvent[] = [];

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  publish(events: readonly PlannedEvent[], exists: (object: ObjectRef) => boolean): void {
    this.#log(eventChanges(this.#planned, events, exists));
    this.#planned = events;
  }

  recordOutage(event: PlannedEvent): boolean {
    this.#log([event]);
    return true;
  }

  #log(changes: readonly PlannedEvent[]): void {
    const at = this.#clock.now();
    for (const { object, type, reason, message } of changes) {
      const { kind, namespace, name } = object;
      const level = type === 'Warning' ? 'warn' : 'info';
      this.#logger[level]({ kind, namespace, name, reason, detail: message }, 'object event');
    }
    this.#events = [...this.#events, ...changes.map((event) => ({ ...event, at }))].slice(-MAX_EVENTS);
  }

  /** Oldest first. */
  list(): readonly LoggedEvent[] {
    return this.#events;
  }
}
