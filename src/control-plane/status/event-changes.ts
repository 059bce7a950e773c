import type { PlannedEvent } from '../planning/events.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { listDifference } from '../../shared/util/collections/differences.js';

/**
 * The difference between two sets of planned Events. Each problem is reported once, and once more when it is
 * resolved.
 */
export function eventChanges(
  earlier: readonly PlannedEvent[],
  later: readonly PlannedEvent[],
  exists: (object: ObjectRef) => boolean,
): readonly PlannedEvent[] {
  const { removed, added } = listDifference(earlier, later);
  const names = new Set([...removed, ...added].map(({ object }) => object.name));
  if (names.size === 0) return [];
  const before = earlier.filter(({ object }) => names.has(object.name));
  const now = later.filter(({ object }) => names.has(object.name));
  const known = new Set(before.map(eventKey));
  const appeared = now.filter((event) => !known.has(eventKey(event)));
  const lasting = new Set(now.filter(isWarning).map(problemKey));

  const healed = new Map<string, PlannedEvent>();
  for (const event of before) {
    // A problem whose wording changed is not resolved.
    if (isWarning(event) && !lasting.has(problemKey(event)) && exists(event.object)) {
      healed.set(problemKey(event), resolvedEvent(event));
    }
  }
  return [...appeared, ...healed.values()];
}

export function resolvedEvent({ object, reason }: PlannedEvent): PlannedEvent {
  return { object, type: 'Normal', reason: 'Resolved', message: `${reason} is resolved` };
}

function isWarning({ type }: PlannedEvent): boolean {
  return type === 'Warning';
}

/** The same for all Events about one problem of an object, whatever their wording. */
export function problemKey({ object, reason }: Pick<PlannedEvent, 'object' | 'reason'>): string {
  return JSON.stringify([object.kind, object.namespace, object.name, object.uid, reason]);
}

/** Events that last are the same objects in every plan. */
const keys = new WeakMap<PlannedEvent, string>();

/** Events with equal keys are duplicates and are published once. */
export function eventKey(event: PlannedEvent): string {
  let key = keys.get(event);
  if (key === undefined)
    keys.set(event, (key = JSON.stringify([problemKey(event), event.type, event.message])));
  return key;
}
