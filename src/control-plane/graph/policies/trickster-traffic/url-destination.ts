import { TRICKSTER_GROUP } from '../../../apis/groups.js';
import type { Scope } from '../../context.js';
import {
  type ServiceName,
  findDestinationFault,
  isClusterDomain,
  namedEndpoint,
  serviceNamedBy,
} from '../../references/destination.js';
import type { NamedEndpoint } from '../../references/named-endpoint.js';
import { isPermitted } from '../../references/reference-grant.js';

type UrlDestination = { readonly endpoint: NamedEndpoint } | { readonly problem: string };

/** Where a `url` leads, if a policy of the namespace may point there: the rules are those of a `backendRef`. */
export function resolveUrl(url: URL, namespace: string, scope: Scope): UrlDestination {
  const isSecure = url.protocol === 'https:';
  const host = isSecure ? url.hostname : withinCluster(url.hostname);
  const problem =
    findDestinationFault(host, scope.settings) ??
    findBareName(host, scope) ??
    findServiceFault(serviceNamedBy(host, scope.lookup), namespace, scope);
  if (problem !== undefined) return { problem };
  return { endpoint: namedEndpoint(host, Number(url.port) || (isSecure ? 443 : 80), scope.settings) };
}

/**
 * Plain HTTP is for Services only. Anyone can register `a.b.svc.example.com`, so an unknown domain is cut
 * off, and the search path adds the real cluster domain.
 */
function withinCluster(host: string): string {
  const labels = host.split('.');
  const end = labels.indexOf('svc', 2) + 1;
  return end === 0 || isClusterDomain(labels.slice(end).join('.')) ? host : labels.slice(0, end).join('.');
}

/** In a cluster, a name without a dot resolves to a Service in the gateway's own namespace. */
function findBareName(host: string, { settings }: Scope): string | undefined {
  const isBare = !host.includes('.') && !host.includes(':') && host !== 'localhost';
  return isBare && settings.allowedLocalNetworks
    ? `"${host}" has no namespace: use ${host}.NAMESPACE.svc`
    : undefined;
}

function findServiceFault(
  service: ServiceName | undefined,
  namespace: string,
  scope: Scope,
): string | undefined {
  if (!service) return undefined;
  const key = `${service.namespace}/${service.name}`;
  if (scope.settings.sharedServices?.includes(key)) return undefined;
  const grants = scope.lookup.find('grants', service.namespace) ?? [];
  const from = { group: TRICKSTER_GROUP, kind: 'TricksterTrafficPolicy', namespace };
  if (!isPermitted(from, { group: '', kind: 'Service', ...service }, grants)) {
    return `no ReferenceGrant in namespace ${service.namespace} permits Service ${key}`;
  }
  // Its name may lead to a Service of any namespace.
  return scope.lookup.find('services', key)?.spec.type === 'ExternalName'
    ? `Service ${key} is of type ExternalName: use the external name in the URL`
    : undefined;
}
