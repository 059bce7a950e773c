import type { Kind } from '../apis/kinds.js';
import type { PlannedStatus, StatusPlan } from '../planning/status-plan.js';
import { firstPlace, spliceList } from '../util/collections/list.js';

/** What has sockets. */
export const SERVED_KINDS: readonly Kind[] = ['Gateway', 'ListenerSet'];

/** With their places. A plan is sorted by kind, so nothing else is looked at. */
export function* statusesOf(
  plan: StatusPlan,
  kinds: readonly Kind[],
): Generator<readonly [PlannedStatus, number]> {
  for (const kind of kinds) {
    let place = firstPlace(plan, ({ object }) => object.kind < kind);
    for (let planned = plan.at(place); planned?.object.kind === kind; planned = plan.at(++place))
      yield [planned, place];
  }
}

/** The plan itself when no status becomes another object. */
export function mapStatuses(
  plan: StatusPlan,
  kinds: readonly Kind[],
  change: (status: PlannedStatus['status']) => PlannedStatus['status'],
): StatusPlan {
  let mapped = plan;
  for (const [planned, place] of statusesOf(plan, kinds)) {
    const status = change(planned.status);
    if (status !== planned.status) mapped = spliceList(mapped, place, 1, { ...planned, status });
  }
  return mapped;
}
