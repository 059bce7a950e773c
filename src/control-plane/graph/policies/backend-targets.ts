import type { BackendNode, FilterNode } from '../nodes/http-rule.js';
import type { RouteNode } from '../nodes/route.js';
import type { BackendTarget, ResolvedBackend } from '../references/resolved-backend.js';

/** The ports of Services that a route sends to. */
export function targetsOfRoute({ rules }: RouteNode): readonly BackendTarget[] {
  return 'backends' in rules
    ? targetsOf(rules.backends, [])
    : rules.rules.flatMap(({ backends, filters }) => targetsOf(backends, filters));
}

/** Mirrors and external authorisation included; a port may be there several times. */
function targetsOf(
  backends: readonly BackendNode[],
  filters: readonly FilterNode[],
): readonly BackendTarget[] {
  const resolved: ResolvedBackend[] = [
    ...backends.flatMap((one) => [one.backend, ...one.filters.flatMap(({ backend }) => backend ?? [])]),
    ...filters.flatMap(({ backend }) => backend ?? []),
  ];
  return resolved.flatMap((one) => ('target' in one ? [one.target] : []));
}
