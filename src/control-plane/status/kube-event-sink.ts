import type { Observable, Subscription } from 'rxjs';

import type { Kind } from '../apis/kinds.js';
import type { PlannedEvent } from '../planning/events.js';
import type { ObjectRef } from '../apis/object-ref.js';
import type { EventRecorder, RecordOptions } from '../kube/events/event-recorder.js';
import type { Leadership, LeadershipTerm } from '../kube/election/leadership.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { eventChanges } from './event-changes.js';
import type { EventSink, OutageSink } from './sinks.js';

export interface KubeEventSinkOptions {
  readonly recorder: Pick<EventRecorder, 'record' | 'backlog'>;
  readonly leadership$: Observable<Leadership>;
  /** `group/version` by which a kind is served. */
  readonly apiVersionOf: (kind: Kind) => string;
  readonly logger: Logger;
}

/** Records Events while this process leads. A new leader records only what its predecessor has not. */
export class KubeEventSink implements EventSink, OutageSink {
  readonly #options: KubeEventSinkOptions;
  #events: readonly PlannedEvent[] = [];
  #term: LeadershipTerm | undefined;
  /** The previous leader may already have recorded the Events that existed when this term began. */
  #takingOver = true;
  #subscription: Subscription | undefined;

  constructor(options: KubeEventSinkOptions) {
    this.#options = options;
  }

  start(): void {
    this.#subscription = this.#options.leadership$.subscribe({
      next: (leadership) => {
        this.#term = leadership.leading ? leadership.term : undefined;
        this.#takingOver = this.#events.length === 0;
        for (const event of this.#events) this.#record(event, { unlessRecorded: true });
      },
      error: (problem: unknown) => {
        this.#options.logger.error(
          { problem: String(problem) },
          'event sink stopped: its input stream failed',
        );
      },
    });
  }

  stop(): void {
    this.#subscription?.unsubscribe();
  }

  publish(events: readonly PlannedEvent[], exists: (object: ObjectRef) => boolean): void {
    const changes = eventChanges(this.#events, events, exists);
    this.#events = events;
    for (const event of changes) this.#record(event, { unlessRecorded: this.#takingOver });
    if (this.#term !== undefined) this.#takingOver = false;
  }

  get isRecording(): boolean {
    return this.#term !== undefined;
  }

  get backlog(): number {
    return this.#options.recorder.backlog;
  }

  /** A new leader counts a lasting outage again, because the Event that it finds may be that of an earlier outage. */
  recordOutage(event: PlannedEvent): boolean {
    return this.#record(event, { isOutage: true });
  }

  #record({ object, type, reason, message }: PlannedEvent, options: Omit<RecordOptions, 'term'>): boolean {
    if (this.#term === undefined) return false;
    const apiVersion = this.#options.apiVersionOf(object.kind);
    return this.#options.recorder.record(
      { object: { apiVersion, ...object }, type, reason, message },
      { term: this.#term, ...options },
    );
  }
}
