import type { Kind } from '../apis/kinds.js';
import type { PlannedStatus, StatusPlan } from '../planning/status-plan.js';
import { firstIndex, spliceList } from '../../shared/util/collections/list.js';

/** The kinds that have sockets. */
export const SERVED_KINDS: readonly Kind[] = ['Gateway', 'ListenerSet'];

/** Yields the statuses with their indexes. A plan is sorted by kind, so no others are checked. */
export function* statusesOf(
  plan: StatusPlan,
  kinds: readonly Kind[],
): Generator<readonly [PlannedStatus, number]> {
  for (const kind of kinds) {
    let position = firstIndex(plan, ({ object }) => object.kind < kind);
    for (let planned = plan.at(position); planned?.object.kind === kind; planned = plan.at(++position))
      yield [planned, position];
  }
}

/** Returns the same plan if no status changed. */
export function mapStatuses(
  plan: StatusPlan,
  kinds: readonly Kind[],
  change: (status: PlannedStatus['status'], object: PlannedStatus['object']) => PlannedStatus['status'],
): StatusPlan {
  let mapped = plan;
  for (const [planned, position] of statusesOf(plan, kinds)) {
    const status = change(planned.status, planned.object);
    if (status !== planned.status) mapped = spliceList(mapped, position, 1, { ...planned, status });
  }
  return mapped;
}

/** The list itself when no element changed. */
export function mapSame<V>(values: readonly V[], change: (value: V) => V): readonly V[] {
  const changed = values.map(change);
  return changed.every((value, index) => value === values[index]) ? values : changed;
}
