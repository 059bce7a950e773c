import type { FilterControl } from '../../../controls/filter/config.js';
import type { HttpRouteFilter } from '../../apis/gateway/http-filter.js';
import { TRICKSTER_GROUP } from '../../apis/groups.js';
import type { GraphLookup } from '../memory/rows.js';
import { describeAbsent } from './absence.js';

export function isTricksterFilterRef({ type, extensionRef }: HttpRouteFilter): boolean {
  return (
    type === 'ExtensionRef' &&
    extensionRef?.group === TRICKSTER_GROUP &&
    extensionRef.kind === 'TricksterFilter'
  );
}

/** Returns the filter with this `namespace/name`, or why it cannot be used. */
export function findFilter(key: string, lookup: GraphLookup): FilterControl | string {
  const node = lookup.find('filters', key);
  if (!node) return describeAbsent('TricksterFilter', key);
  return node.control ?? `TricksterFilter ${key} is not accepted: ${node.accepted.message}`;
}
