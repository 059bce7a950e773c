import type { HttpRule } from '../../shared/ir/http.js';

/** A client that is redirected to the same host and path over https is rewritten on that second request. */
export function comesBack({ filters }: Pick<HttpRule, 'filters'>): boolean {
  return filters.some(
    (filter) => filter.type === 'redirect' && !filter.path && filter.hostname === undefined,
  );
}
