import type { ObjectRef } from '../apis/object-ref.js';
import type { PlannedEvent } from '../planning/events.js';
import type { StatusPlan } from '../planning/status-plan.js';

/**
 * Receives all Events that currently apply. It compares them with the previous set to find new and resolved
 * ones.
 */
export interface EventSink {
  /** `exists` checks that an object still exists, so that no recovery is reported for a deleted object. */
  publish(events: readonly PlannedEvent[], exists: (object: ObjectRef) => boolean): void;
}

/** Receives single Events about outages, which no pass plans. */
export interface OutageSink {
  /** False while another replica records them. */
  readonly isRecording: boolean;
  /** The number of Events of any kind that wait to be written. */
  readonly backlog: number;
  /** Returns false if the Event exceeds a rate limit. */
  recordOutage(event: PlannedEvent): boolean;
}

/**
 * Receives the planned statuses. A plan is state: it replaces the previous one, which may never be processed.
 */
export interface StatusSink {
  publish(plan: StatusPlan): void;
}
