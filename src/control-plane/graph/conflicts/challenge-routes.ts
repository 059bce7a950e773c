import { CHALLENGE_PREFIX } from '../../apis/ingress/implied-names.js';
import type { RouteNode } from '../nodes/route.js';

/**
 * Whether a route only serves ACME challenges (RFC 8555 section 8.3), each at its exact path. The certificate
 * issuer of a Gateway creates such routes in the Gateway's namespace, for hostnames that other routes serve.
 */
export function servesChallenges(route: RouteNode): boolean {
  return (
    route.kind === 'HTTPRoute' &&
    route.rules.rules.length > 0 &&
    route.rules.rules.every(({ matches }) =>
      matches.every(({ path }) => path.type === 'Exact' && path.value.startsWith(CHALLENGE_PREFIX)),
    )
  );
}

/**
 * Whether a route can serve nothing but challenge tokens, as cert-manager's solver route does. A filter could rewrite
 * the path to any other.
 */
export function isChallengeSolver(route: RouteNode): boolean {
  return (
    route.kind === 'HTTPRoute' &&
    servesChallenges(route) &&
    route.rules.rules.every(
      ({ matches, filters, backends }) =>
        matches.every(({ path }) => /^[\w-]+$/.test(path.value.slice(CHALLENGE_PREFIX.length))) &&
        filters.length === 0 &&
        backends.every((backend) => backend.filters.length === 0),
    )
  );
}
