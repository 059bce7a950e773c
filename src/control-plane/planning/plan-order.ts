import { compareText } from '../../shared/util/collections/collections.js';

type ObjectName = Readonly<Record<'kind' | 'namespace' | 'name', string>>;

/** The order of statuses and Events in a plan. */
export function compareObjects(a: ObjectName, b: ObjectName): number {
  return compareText(a.kind, b.kind) || compareText(a.namespace, b.namespace) || compareText(a.name, b.name);
}
