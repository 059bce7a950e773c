import type { Condition } from '../apis/meta.js';
import { cutText } from '../../shared/util/text/cut-text.js';
import { textAt } from '../kube/client/json.js';
import { sameValue } from '../kube/watch/same-value.js';

export interface MergeTime {
  /** The generation that was translated: every condition carries it, changed or not. */
  readonly generation: number;
  /** RFC 3339 with whole seconds. */
  readonly now: string;
}

/** The condition types that this controller owns, including those that no longer apply. */
export type OwnedTypes = ReadonlySet<string>;

/** Bytes; the API allows as many characters. */
const MAX_MESSAGE = 32_768;
/** `maxItems` of every list of conditions in the API. */
const MAX_CONDITIONS = 8;

/**
 * Merges the conditions. This controller's are replaced in place, those of other controllers are preserved,
 * and each type occurs once. `lastTransitionTime` changes only when `status` does.
 */
export function mergeConditions(
  current: readonly unknown[],
  desired: readonly Condition[],
  owned: OwnedTypes,
  time: MergeTime,
): readonly unknown[] {
  const pending = new Map<string, Condition>();
  for (const condition of desired) {
    if (!pending.has(condition.type)) pending.set(condition.type, condition);
  }
  const mine = new Set(pending.keys());

  const merged: unknown[] = [];
  for (const before of current) {
    const type = textAt(before, 'type') ?? '';
    const wanted = pending.get(type);
    if (wanted !== undefined) {
      merged.push(store(wanted, before, time));
      pending.delete(type);
    } else if (!mine.has(type) && !owned.has(type)) merged.push(before);
  }
  for (const condition of pending.values()) merged.push(store(condition, undefined, time));
  return withinLimit(merged, mine);
}

function store({ type, status, reason, message }: Condition, before: unknown, time: MergeTime): unknown {
  const since = textAt(before, 'lastTransitionTime');
  const flipped = textAt(before, 'status') !== status || since === undefined;
  const stored = {
    type,
    status,
    observedGeneration: time.generation,
    lastTransitionTime: flipped ? time.now : since,
    reason,
    message: cutText(message, MAX_MESSAGE),
  };
  return sameValue(before, stored) ? before : stored;
}

/** Too many conditions would get the whole status rejected, so those of other controllers are dropped. */
function withinLimit(conditions: readonly unknown[], mine: ReadonlySet<string>): readonly unknown[] {
  let excess = conditions.length - MAX_CONDITIONS;
  return conditions.filter((condition) => {
    if (excess <= 0 || mine.has(textAt(condition, 'type') ?? '')) return true;
    excess -= 1;
    return false;
  });
}
