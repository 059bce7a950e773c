import type { HttpRouteRule } from '../apis/gateway/index.js';

/**
 * `*.example.com` of an Ingress is for names with one more label; of a route for those with several as well. What the rest
 * asks for is not found.
 */
export function forOneLabel(rules: readonly HttpRouteRule[], host: string): readonly HttpRouteRule[] {
  if (!host.startsWith('*.')) return rules;
  const suffix = host.slice(1).replaceAll('.', '\\.');
  const header = { type: 'RegularExpression', name: 'Host', value: `[^.]+${suffix}(:[0-9]+)?` } as const;
  return rules.map((rule) => ({
    ...rule,
    matches: rule.matches.map((match) => ({ ...match, headers: [...(match.headers ?? []), header] })),
  }));
}
