import { type Abortable, type EventEmitter, once as nextEvent } from 'node:events';
import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';

type Condition = () => boolean | Promise<boolean>;

/** A condition in words, or a function whose source code states it. */
type Subject = string | ((...values: never[]) => unknown);

const pending = new Set<{ readonly subject: Subject }>();

const textOf = (subject: Subject): string => String(subject).replaceAll(/\s+/g, ' ');

/** Records a wait until the result is called, so that a timeout of the test can name it. */
export function noteWait(subject: Subject): () => void {
  const entry = { subject };
  pending.add(entry);
  return () => pending.delete(entry);
}

/** Returns the subjects of the waits that have not ended, and forgets them. */
export function takePendingWaits(): readonly string[] {
  const subjects = new Set(Array.from(pending, ({ subject }) => textOf(subject)));
  pending.clear();
  return [...subjects];
}

/**
 * Polls until a condition holds, and fails after a deadline with the condition's source code. An interval of 0 polls
 * in every turn of the event loop.
 */
export function until(condition: Condition, everyMs?: number, deadlineMs?: number): Promise<void> {
  return waitFor(condition, condition, everyMs, deadlineMs);
}

/** `until` for helpers, where the source code of the condition would not show what the caller has asked for. */
export async function waitFor(
  subject: Subject,
  condition: Condition,
  everyMs = 5,
  deadlineMs = 45_000,
): Promise<void> {
  const end = performance.now() + deadlineMs;
  const forget = noteWait(subject);
  try {
    while (!(await condition())) {
      if (performance.now() > end) throw new Error(`waited ${deadlineMs} ms for ${textOf(subject)}`);
      await (everyMs === 0 ? nextTurn() : wait(everyMs));
    }
  } finally {
    forget();
  }
}

/** Node's `once`, for which a timeout of the test names the event. */
export function once(
  emitter: EventEmitter | EventTarget,
  event: string,
  options?: Abortable,
): ReturnType<typeof nextEvent> {
  const forget = noteWait(`the event '${event}' of ${emitter.constructor.name}`);
  return nextEvent(emitter as EventEmitter, event, options).finally(forget);
}
