/** The rules that send the clients of an Ingress from HTTP to HTTPS. */
import { isBelowPath } from '../../shared/formats/http/paths.js';
import type { HttpHeaderMatch } from '../apis/gateway/http-route.js';
import type { HttpRouteFilter, HttpRouteRule } from '../apis/gateway/index.js';
import type { WithLocation } from '../apis/ingress/implied-names.js';
import type { HttpsRedirect, IngressFeatures } from './annotations/ingress-features.js';

interface RedirectedHost {
  readonly features: IngressFeatures;
  readonly isBehindProxy: boolean;
  readonly redirectsUnmatched: boolean;
}

const ROOT: HttpRouteRule = { matches: [{ path: { type: 'PathPrefix', value: '/' } }] };

/**
 * The rules for the HTTP port. The `offloaded` rules serve requests whose TLS a load balancer has terminated.
 *
 * @example
 * // in:  a rule for /api, behind a trusted proxy
 * // out: /api with X-Forwarded-Proto: https goes to the backend; any other request for /api is redirected to https
 */
export function redirectedRules(
  rules: readonly HttpRouteRule[],
  offloaded: readonly HttpRouteRule[],
  redirect: HttpsRedirect,
  { isBehindProxy, redirectsUnmatched }: RedirectedHost,
): readonly HttpRouteRule[] {
  const root = isBehindProxy ? forScheme('http', ROOT) : ROOT;
  return [
    ...offloaded.map((rule) => forScheme('https', rule)),
    ...rules.map((rule) => toRedirect(rule, redirect) ?? rule),
    ...(redirectsUnmatched ? [root] : []).flatMap((rule) => toRedirect(rule, redirect) ?? []),
  ];
}

/** With `nginx_strict`, the redirects for a proxy that receives plain HTTP and forwards it over TLS. */
export function redirectsOverTls(
  rules: readonly HttpRouteRule[],
  { features: { httpsRedirect, nginxMode }, isBehindProxy }: RedirectedHost,
): readonly HttpRouteRule[] {
  if (!httpsRedirect || !isBehindProxy || nginxMode !== 'strict') return [];
  return rules.flatMap((rule) => toRedirect(forScheme('http', rule), httpsRedirect) ?? []);
}

/**
 * Limits a rule to one `X-Forwarded-Proto`. During routing, a request has this header only if a proxy has
 * reported its scheme.
 */
function forScheme(value: 'http' | 'https', rule: HttpRouteRule): HttpRouteRule {
  return withHeaderMatch(rule, { type: 'Exact', name: 'X-Forwarded-Proto', value });
}

export function withHeaderMatch(rule: HttpRouteRule, header: HttpHeaderMatch): HttpRouteRule {
  return {
    ...rule,
    matches: rule.matches.map((match) => ({ ...match, headers: [...(match.headers ?? []), header] })),
  };
}

/** Returns undefined for an exempt path, and for a rule that redirects anyway. */
function toRedirect(
  { matches, filters = [], location }: HttpRouteRule & WithLocation,
  { statusCode, exceptPaths }: HttpsRedirect,
): HttpRouteRule | undefined {
  const isExempt = matches.some((match) => exceptPaths.some((path) => isBelowPath(match.path.value, path)));
  if (isExempt || filters.some(isRedirecting)) return undefined;
  // Keep the CORS filter. A browser follows no redirect of a preflight, and other redirects only if they have
  // CORS headers.
  const cors = filters.filter(({ type }) => type === 'CORS');
  return {
    matches,
    filters: [...cors, { type: 'RequestRedirect', requestRedirect: { scheme: 'https', statusCode } }],
    ...(location && { location }),
  };
}

export function isRedirecting({ type }: HttpRouteFilter): boolean {
  return type === 'RequestRedirect';
}
