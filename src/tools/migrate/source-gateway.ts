/** Tells which implementation serves a Gateway, and what that one does although no object says so. */

import { groupOfVersion } from '../../control-plane/apis/foreign-policy.js';
import type { Gateway } from '../../control-plane/apis/gateway/gateway.js';
import { ENVOY_GROUP, type Workspace } from './conversion.js';

export type Implementation = 'Traefik' | 'Envoy Gateway';

const SEVERAL_DENIALS = 'a request that several access controls deny may get the status of another of them';
const SIMILAR_PATHS =
  'access controls also cover paths that differ in case or a final slash, and /admin/x.php of a protected /admin if a pattern that does not name /admin serves it: to keep such a path open, give it a rule that names it';

export const LOST_DEFAULTS: Readonly<Record<Implementation, readonly string[]>> = {
  Traefik: [
    'backends get no X-Real-Ip, X-Forwarded-Port or X-Forwarded-Server: if one trusts X-Real-Ip, set it with requestRewriter',
    'repeated slashes are forwarded, and patterns see escapes such as %20 undecoded',
    'matches see repeated headers as one list, and only the first of repeated query parameters',
    'a backend has 5 s instead of 30 s to accept a connection, and a client connection is kept for 75 s instead of 180 s',
    'response headers of a Middleware are also set on the responses of earlier Middlewares',
    SEVERAL_DENIALS,
    SIMILAR_PATHS,
  ],
  'Envoy Gateway': [
    'requests have no timeout of 15 s: set timeouts.request',
    'repeated slashes are forwarded, and a path with %2F is not redirected',
    'headers with an underscore in their name are not refused: set nginx.dropUnderscoreHeaders to remove them',
    'backends get no X-Request-Id or X-Envoy-External-Address: if one trusts them, set them with requestRewriter',
    SEVERAL_DENIALS,
    SIMILAR_PATHS,
  ],
};

export const LOST_BY_GATEWAYS =
  'copies of Gateways do not get the TLSOption named default, and are not compared with Ingresses and IngressRoutes: if one restricts a converted host, add a policy';
/** This applies to Ingresses that get a separate Gateway. */
export const LOST_WITHOUT_ROUTERS =
  'only IngressRoutes get the TLSOption named default, and Gateways are not compared with IngressRoutes: if one restricts a converted host, add a policy';

/** These apply if Traefik's own settings are not read. */
export const ASSUMED_OF_ENTRY_POINTS: readonly string[] = [
  'Middlewares and TLS options of entry points are not read: if they restrict access, add a policy',
  'trustedIPs and proxyProtocol of entry points are not read: behind a proxy or tunnel, set trusted_proxies, or redirects to HTTPS loop',
];

export const ASSUMED_OF_INGRESS_ROUTES: readonly string[] = [
  'redirects of entry points, such as from web to websecure, and routers of other providers are not read: add them',
  'as in its Helm chart, websecure has TLS for all routes, and a route without entryPoints is on all of them: if yours differ, add spec.tls and entryPoints',
  'references to other namespaces are followed, as with allowCrossNamespace',
];

export const LOST_DEFAULTS_OF_INGRESS_ROUTES: readonly string[] = [
  'a Service without endpoints gets 503, as with allowEmptyServices',
  'a rate limit counts separately in each policy that it becomes',
];

/** An application's files rarely contain the GatewayClass, so its name and the other objects count too. */
export function implementationOf(
  { spec: { gatewayClassName: name } }: Gateway,
  { cluster, sources }: Workspace,
): Implementation | undefined {
  const controller = cluster.GatewayClass.get(name)?.spec.controllerName;
  if ((controller ?? name).includes('traefik')) return 'Traefik';
  if (/envoy|^eg$/.test(controller ?? name)) return 'Envoy Gateway';
  if (controller !== undefined) return undefined;
  if (sources.some(({ apiVersion }) => groupOfVersion(apiVersion) === ENVOY_GROUP)) return 'Envoy Gateway';
  return sources.length > 0 ? 'Traefik' : undefined;
}
