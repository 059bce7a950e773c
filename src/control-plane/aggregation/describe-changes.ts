import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { KINDS, type Kind } from '../apis/kinds.js';
import { changedKeys } from '../../shared/util/collections/differences.js';

/** A longer list would not be read. */
const MAX_LISTED = 5;

/** These kinds derive from others, or change constantly on their own. */
const UNMENTIONED: ReadonlySet<Kind> = new Set(['EndpointSlice', 'Namespace']);

/** Describes for humans which objects changed, and marks added and deleted ones. */
export function describeChanges(before: ClusterSnapshot, after: ClusterSnapshot): readonly string[] {
  const changes: string[] = [];
  for (const { kind } of KINDS) {
    if (before[kind] === after[kind] || UNMENTIONED.has(kind)) continue;
    for (const key of changedKeys<unknown>(before[kind], after[kind])) {
      const how = before[kind].has(key) ? (after[kind].has(key) ? '' : ' removed') : ' added';
      changes.push(`${kind} ${key}${how}`);
    }
  }
  return changes.length <= MAX_LISTED
    ? changes
    : [...changes.slice(0, MAX_LISTED), `${String(changes.length - MAX_LISTED)} more`];
}
