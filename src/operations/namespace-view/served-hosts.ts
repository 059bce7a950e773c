import { GATEWAY_NAMESPACE } from '../../control-plane/apis/ingress/implied-names.js';
import { isInNamespace } from '../../shared/formats/object-keys.js';
import type { VirtualHost } from '../../shared/ir/http.js';
import type { Server } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { listenerName } from '../diagnostics/object-ids.js';

/** A hostname at one listener, with routes of a namespace. */
export interface ServedHost {
  /** `shop.example.com:443 at Gateway infra/edge, listener https`. The gateway and the plugin compare it. */
  readonly label: string;
  /** `''` for any. */
  readonly hostname: string;
  readonly port: number;
  /** `Gateway/infra/edge/https` */
  readonly listener: string;
  /** The keys of the namespace's routes. */
  readonly routes: readonly string[];
  /** Another namespace has routes, granted paths or listener filters there. */
  readonly isShared: boolean;
}

export function servedHosts(namespace: string, configuration: ProxyConfiguration): readonly ServedHost[] {
  const virtualHosts = new Map(configuration.virtualHosts.map((host) => [host.key, host] as const));
  const isOwn = (key: string): boolean => isInNamespace(key, namespace);
  // The objects that stand for a class of Ingresses belong to no team.
  const isForeign = (key: string): boolean => !isOwn(key) && !isInNamespace(key, GATEWAY_NAMESPACE);
  const hostsOf = ({ hostname, application }: Server): readonly Omit<VirtualHost, 'key'>[] =>
    application.type === 'http'
      ? application.virtualHosts.flatMap((key) => virtualHosts.get(key) ?? [])
      : [{ hostname, routes: [application.route ?? ''] }];
  return configuration.listeners.flatMap(({ port, publicPort = port, servers }) =>
    servers.flatMap((server) =>
      hostsOf(server)
        .filter(({ routes }) => routes.some(isOwn))
        .flatMap(({ hostname, routes, grantedPaths, listenerFilters }) =>
          server.listeners.map((listener) => ({
            label: `${hostname || '*'}:${publicPort} at ${listenerName(listener)}`,
            hostname,
            port: publicPort,
            listener,
            routes: routes.filter(isOwn),
            isShared:
              routes.some(isForeign) ||
              grantedPaths !== undefined ||
              (listenerFilters !== undefined && server.listeners.some(isForeign)),
          })),
        ),
    ),
  );
}
