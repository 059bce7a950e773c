import type { CachePurge } from '../apis/infra/cache-purge.js';
import { coversHostname } from '../graph/references/hostname.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { PurgeRequest } from '../../shared/ir/purge-request.js';

/**
 * A CachePurge covers only responses that routes of its own namespace fetched, never those of another tenant.
 */
export function requestOf({ metadata, spec }: CachePurge): PurgeRequest & { readonly namespace: string } {
  const { urls = [], prefixes = [], hosts = [], tags = [], everything, soft } = spec;
  return { urls, prefixes, hosts, tags, everything, soft, namespace: metadata.namespace };
}

/**
 * The hosts that no route of the namespace serves. Nothing could be purged there, so they are probably a
 * mistake.
 */
export function strangeHosts(
  { urls, prefixes, hosts, namespace }: PurgeRequest,
  configuration: ProxyConfiguration,
): readonly string[] {
  const served = servedHostnames(configuration, namespace);
  const named = [
    ...urls.map(hostOf),
    ...prefixes.map(hostOf),
    ...hosts.map((host) => hostOf(`http://${host}`)),
  ];
  return [...new Set(named)].filter((host) => !served.some((hostname) => coversHostname(hostname, host)));
}

function servedHostnames(
  { routes, virtualHosts }: ProxyConfiguration,
  namespace: string | undefined,
): readonly string[] {
  const own = new Set(routes.filter((route) => route.namespace === namespace).map(({ key }) => key));
  return virtualHosts
    .filter((host) => host.routes.some((key) => own.has(key)))
    .map(({ hostname }) => hostname);
}

function hostOf(address: string): string {
  return URL.parse(address)?.hostname ?? '';
}
