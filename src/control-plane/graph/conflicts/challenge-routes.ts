import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import { CHALLENGE_PREFIX, isImplied } from '../../apis/ingress/implied-names.js';
import { isBlocking, type ListenerNode } from '../nodes/listener-node.js';
import type { RouteNode } from '../nodes/route.js';

/** The ports that certificate authorities connect to, and follow redirects to (RFC 8555 section 8.3). */
export const HTTP_PORT = 80;
export const HTTPS_PORT = 443;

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

/** Whether a ListenerSet's listener could take challenges from the Gateway's own listener. With grants, those decide. */
export function isTeamHttpListener(listener: ListenerNode): boolean {
  const { owner, port, protocol } = listener;
  return owner.kind === 'ListenerSet' && port === HTTP_PORT && protocol === 'http' && !isBlocking(listener);
}

/** Whether a route only sends clients to the same host over HTTPS. */
export function redirectsToHttps(route: RouteNode): boolean {
  return route.kind === 'HTTPRoute' && route.rules.rules.every(isHttpsRedirect);
}

/** Whether a route could send its own response to a challenge. In doubt, it can. */
export function mayRespondToChallenges(route: RouteNode): boolean {
  return (
    route.kind !== 'HTTPRoute' ||
    route.rules.rules.some(
      (rule) =>
        !isHttpsRedirect(rule) &&
        rule.matches.some(
          ({ path: { type, value } }) =>
            type === 'RegularExpression' ||
            value.includes('%') ||
            value.startsWith(CHALLENGE_PREFIX) ||
            (type !== 'Exact' && CHALLENGE_PREFIX.startsWith(value)),
        ),
    )
  );
}

type HttpRule = Extract<RouteNode, { readonly kind: 'HTTPRoute' }>['rules']['rules'][number];

function isHttpsRedirect({ filters }: HttpRule): boolean {
  return filters.some(
    ({ filter: { requestRedirect } }) =>
      requestRedirect?.scheme === 'https' && requestRedirect.hostname === undefined,
  );
}

/** The namespaces that may respond to the challenges of a host that this route serves over HTTPS. */
export function trustedByHttps(
  route: RouteNode,
  listener: ListenerNode,
  hostname: string,
): readonly string[] {
  return [
    route.namespace,
    listener.owner.namespace,
    parseNamespacedName(listener.gateway).namespace,
    ...(route.solverNamespaces ?? []),
    ...certificateNamespaces(listener, hostname),
  ];
}

/**
 * The namespace of the Secret that a listener presents for a host. A wildcard listener with the certificates of several
 * namespaces gives none, because it is unknown which of them has the certificate for this host.
 */
export function certificateNamespaces(
  { owner, tls, hostname }: ListenerNode,
  host: string,
): readonly string[] {
  const namespaces = tls?.certificateNamespaces ?? [];
  return !isImplied(owner) && (hostname === host || namespaces.length === 1) ? namespaces : [];
}
