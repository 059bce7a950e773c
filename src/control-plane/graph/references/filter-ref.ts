import { absentObject, prefixed, type WithMessage } from '../../../shared/causes/problem-message.js';
import type { FilterControl } from '../../../controls/filter/config.js';
import type { HttpRouteFilter } from '../../apis/gateway/http-filter.js';
import { TRICKSTER_GROUP } from '../../apis/groups.js';
import type { GraphLookup } from '../context.js';

/** The kinds that an ExtensionRef in a rule can name. */
export const EXTENSION_KINDS: readonly string[] = ['TricksterFilter', 'TricksterTrafficPolicy'];

/** Undefined unless the filter is an ExtensionRef to one of {@link EXTENSION_KINDS}. */
export function extensionKindOf({ type, extensionRef }: HttpRouteFilter): string | undefined {
  const isOurs = type === 'ExtensionRef' && extensionRef?.group === TRICKSTER_GROUP;
  return isOurs && EXTENSION_KINDS.includes(extensionRef.kind) ? extensionRef.kind : undefined;
}

export function isTricksterFilterRef(filter: HttpRouteFilter): boolean {
  return extensionKindOf(filter) === 'TricksterFilter';
}

export function isRequiredPolicyRef(filter: HttpRouteFilter): boolean {
  return extensionKindOf(filter) === 'TricksterTrafficPolicy';
}

/** Returns the filter with this `namespace/name`, or why it cannot be used. */
export function findFilter(key: string, lookup: GraphLookup): FilterControl | WithMessage {
  const node = lookup.find('filters', key);
  if (!node) return absentObject('TricksterFilter', key);
  return node.control ?? prefixed(`TricksterFilter ${key} is not accepted`, node.accepted);
}
