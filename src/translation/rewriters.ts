import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { AccessControl } from '../ir/access-control.js';
import type { HttpRule } from '../ir/http.js';

/**
 * The rewrites that a policy applies to allowed requests and their responses. They run after all controls
 * that can deny, so route matches and controls see the request as the client sent it.
 */
export function toRewriters(
  { id, settings }: TricksterTrafficNode,
  rule: Pick<HttpRule, 'filters'>,
): readonly AccessControl[] {
  const { requestRewriter: instructions, responseRewriter: changes } = settings;
  // Its only responses are our own redirects.
  const isRedirect = rule.filters.some(({ type }) => type === 'redirect');
  return [
    ...(instructions && !comesBack(rule)
      ? [{ key: `rewriter/${id}`, type: 'rewriter', instructions } as const]
      : []),
    ...(changes && !isRedirect
      ? [{ key: `response-rewriter/${id}`, type: 'response-rewriter', changes } as const]
      : []),
  ];
}

/** A client that is redirected to the same host and path over https is rewritten on that second request. */
export function comesBack({ filters }: Pick<HttpRule, 'filters'>): boolean {
  return filters.some(
    (filter) => filter.type === 'redirect' && !filter.path && filter.hostname === undefined,
  );
}
