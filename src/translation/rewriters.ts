import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { AccessControl } from '../ir/access-control.js';
import type { HttpRule } from '../ir/http.js';

/**
 * What a policy changes of requests that were let in, and of their responses. These come after everything that refuses:
 * routes match, and controls see, what the client has sent.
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

/** Whoever is sent to the same host and path, by https, is rewritten there. */
export function comesBack({ filters }: Pick<HttpRule, 'filters'>): boolean {
  return filters.some(
    (filter) => filter.type === 'redirect' && !filter.path && filter.hostname === undefined,
  );
}
