import type { HttpFilter } from '../../shared/ir/http-filter.js';
import type { HttpRule } from '../../shared/ir/http.js';
import type { AccessControls } from '../access/access-controls.js';
import { compileFilters, type FilterServices } from '../filters/compile-filters.js';
import type { GuardMerger } from '../routing/guard-readings.js';

/**
 * Compiles the steps of a rule again, with the access controls and external authorization of other rules. Only a path that is
 * spelled to miss a guarded rule needs that, so the result is not kept.
 */
export function guardMerger(controls: AccessControls, services: FilterServices): GuardMerger {
  return ({ rule: entry, source: { rule } }, others) => {
    const own = rule.accessControls ?? [];
    const keys = controls.merge(
      own,
      others.flatMap(({ accessControls = [] }) => accessControls),
    );
    const authorizations = others.flatMap(authorizationsOf);
    if (keys === own && authorizations.length === 0) return entry;
    const filters = [...authorizations, ...rule.filters];
    return { ...entry, ...compileFilters(filters, services, controls.steps(keys, undefined, filters)) };
  };
}

function authorizationsOf({ filters, backends }: HttpRule): readonly HttpFilter[] {
  const all = [...filters, ...backends.flatMap((backend) => backend.filters)];
  return all.filter(({ type }) => type === 'external-auth');
}
