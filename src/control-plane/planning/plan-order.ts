import type { ObjectRef } from '../apis/object-ref.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { firstIndex } from '../../shared/util/collections/list.js';
import type { StatusPlan } from './status-plan.js';

type ObjectName = Readonly<Record<'kind' | 'namespace' | 'name', string>>;

/** The order of statuses and Events in a plan. */
export function compareObjects(a: ObjectName, b: ObjectName): number {
  return compareText(a.kind, b.kind) || compareText(a.namespace, b.namespace) || compareText(a.name, b.name);
}

/** Undefined when the plan has no status for it. */
export function findPlanned(plan: StatusPlan, wanted: ObjectName): ObjectRef | undefined {
  const found = plan.at(firstIndex(plan, ({ object }) => compareObjects(object, wanted) < 0))?.object;
  return found && compareObjects(found, wanted) === 0 ? found : undefined;
}
