import type { PlannedEvent } from '../planning/events.js';
import type { ObjectRef } from '../apis/object-ref.js';

/** Takes all Events that hold now. It keeps the last ones, and finds what is new or over by comparing. */
export interface EventSink {
  /** `exists` checks that an object still exists, so that no recovery is reported for a deleted object. */
  publish(events: readonly PlannedEvent[], exists: (object: ObjectRef) => boolean): void;
}
