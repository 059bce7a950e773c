import type { HttpRouteRule } from '../apis/gateway/http-route.js';
import type { IngressHost } from './ingress-hosts.js';

/**
 * Narrows the rules of a wildcard host. `*.example.com` covers one label in an Ingress but several in a route, and an
 * alias may have a pattern of its own. Other names get 404.
 */
export function forOneLabel(
  rules: readonly HttpRouteRule[],
  { host, pattern }: IngressHost,
): readonly HttpRouteRule[] {
  if (!host.startsWith('*.')) return rules;
  const name = pattern === undefined ? `[^.]+${host.slice(1).replaceAll('.', '\\.')}` : `(?i:${pattern})`;
  const header = { type: 'RegularExpression', name: 'Host', value: `${name}(:[0-9]+)?` } as const;
  return rules.map((rule) => ({
    ...rule,
    matches: rule.matches.map((match) => ({ ...match, headers: [...(match.headers ?? []), header] })),
  }));
}
