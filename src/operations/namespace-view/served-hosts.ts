/** Where the routes of a namespace are served, and whether other namespaces can affect that. */
import { GATEWAY_NAMESPACE, isImplied } from '../../control-plane/apis/ingress/implied-names.js';
import { HTTP_PORT, HTTPS_PORT } from '../../control-plane/graph/conflicts/challenge-routes.js';
import { grantsOf, GrantTable, lookupIn } from '../../control-plane/graph/host-grants/grant-table.js';
import { coversHostname, hostnameChain } from '../../control-plane/graph/references/hostname.js';
import {
  isInNamespace,
  parseObjectKey,
  splitRouteKey,
  withoutSection,
} from '../../shared/formats/object-keys.js';
import type { VirtualHost } from '../../shared/ir/http.js';
import type { Listener, Server } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { Served } from '../diagnostics/diagnostics.js';
import type { GatewayFacts } from './gateway-facts.js';

/** One route on one hostname and port of one Gateway. */
export interface ServedRoute {
  /** `shop.example.com:443` */
  readonly host: string;
  /** `HTTPRoute/shop/cart` */
  readonly route: string;
  /** `Gateway/infra/edge` */
  readonly gateway: string;
}

type Host = Omit<VirtualHost, 'key'> & { readonly server: Server; readonly socket: Listener };

export function servedRoutes(namespace: string, configuration: ProxyConfiguration): readonly ServedRoute[] {
  return hostsOf(configuration).flatMap((host) => routesOn(host, namespace));
}

/** By host. The plugin compares its own counts with the gateway's, to find routes that only one of them serves. */
export function countRoutes(routes: readonly ServedRoute[]): GatewayFacts['exclusiveHosts'] {
  return Object.fromEntries(
    Array.from(
      Map.groupBy(routes, ({ host }) => host),
      ([host, all]) => [host, new Set(all.map(({ route, gateway }) => `${route} ${gateway}`)).size],
    ),
  );
}

/**
 * Names only the hosts that the namespace serves alone, because the name of any other host can come from another namespace.
 *
 * @param admitting the keys of the listeners in other namespaces that admit the namespace
 */
export function exclusiveHosts(
  namespace: string,
  { cluster, configuration }: Served,
  admitting: ReadonlySet<string>,
): Pick<GatewayFacts, 'exclusiveHosts' | 'hasOtherHosts'> {
  // The objects that stand for a class of Ingresses belong to no team.
  const isForeign = (key: string): boolean =>
    !isInNamespace(key, namespace) && !isInNamespace(key, GATEWAY_NAMESPACE);
  const isClosed = ({ listeners }: Server): boolean =>
    listeners.every((key) => isForeign(key) && !admitting.has(key));
  const hosts = hostsOf(configuration);
  const servers = new Map(
    configuration.listeners.flatMap((socket) =>
      socket.servers.map((one) => [`${socket.key} ${one.hostname}`, one] as const),
    ),
  );
  const ofOthers = new Set([
    ...[...servers].filter(([, server]) => isClosed(server)).map(([key]) => key),
    ...hosts
      .filter(({ routes, listenerFilters }) =>
        [...routes, ...(listenerFilters?.listener.split(',') ?? [])].some(isForeign),
      )
      .map(({ socket, hostname }) => `${socket.key} ${hostname}`),
  ]);
  const overlapping = onOtherPort(hosts);
  // The routes of a host on port 443 decide who serves it on port 80, and always trust the Gateway's namespace.
  const hasRivalOnOtherPort = (host: Host): boolean =>
    overlapping(host).some((other) =>
      portOf(other) === HTTPS_PORT
        ? other.hostname !== '' && (other.precedence?.[0] ?? other.routes).some(isForeign)
        : other.routes.some((key) => isForeign(key) && !isOfGatewayOwner(key, routesOn(host, namespace))),
    );
  const grants = lookupIn(new GrantTable().of(cluster));
  const isAlone = ({ socket, hostname, routes }: Host): boolean => {
    const chain = hostnameChain(hostname);
    // The most specific listener gets the requests, even without a route for the host.
    const [closest] = chain.flatMap((name) => servers.get(`${socket.key} ${name}`) ?? []);
    if (!closest || isClosed(closest)) return false;
    // A wildcard can refuse a new route below it, unless it covers the route's whole listener. See `refusalByWildcard`.
    const listener = routes.some((key) => isImplied(parseObjectKey(key))) ? '' : closest.hostname;
    const rivals = [hostname, ...chain.filter((name) => name !== '' && !coversHostname(name, listener))];
    return (
      !rivals.some((name) => ofOthers.has(`${socket.key} ${name}`)) &&
      grantsOf(hostname, grants).every(({ namespaces }) => namespaces.every((one) => one === namespace))
    );
  };
  const own = hosts.filter(({ routes }) => routes.some((key) => isInNamespace(key, namespace)));
  const shared = new Set(own.filter((host) => !isAlone(host) || hasRivalOnOtherPort(host)).map(nameOf));
  const exclusive = own.filter((host) => !shared.has(nameOf(host)));
  return {
    exclusiveHosts: countRoutes(exclusive.flatMap((host) => routesOn(host, namespace))),
    hasOtherHosts: shared.size > 0,
  };
}

/** For a host on port 80 or 443, finds the host that gets its requests on the other port, and those below its wildcard. */
function onOtherPort(hosts: readonly Host[]): (host: Host) => readonly Host[] {
  const byPort = Map.groupBy(hosts, (host) => `${host.socket.address} ${portOf(host)}`);
  const byName = Map.groupBy(hosts, (host) => `${host.socket.address} ${portOf(host)} ${host.hostname}`);
  return (host) => {
    const { socket, hostname } = host;
    if (![HTTP_PORT, HTTPS_PORT].includes(portOf(host))) return [];
    const port = `${socket.address} ${portOf(host) === HTTP_PORT ? HTTPS_PORT : HTTP_PORT}`;
    const closest = hostnameChain(hostname).flatMap((name) => byName.get(`${port} ${name}`) ?? []);
    const isBroad = hostname === '' || hostname.startsWith('*');
    const below = isBroad ? byPort.get(port)?.filter((one) => coversHostname(hostname, one.hostname)) : [];
    return [...closest.slice(0, 1), ...(below ?? [])];
  };
}

/** Whether a route is in the namespace of the Gateway of each of the served routes. */
function isOfGatewayOwner(route: string, served: readonly ServedRoute[]): boolean {
  return served.every(({ gateway }) => isInNamespace(route, parseObjectKey(gateway).namespace));
}

function hostsOf({ listeners, virtualHosts }: ProxyConfiguration): readonly Host[] {
  const byKey = new Map(virtualHosts.map((host) => [host.key, host] as const));
  return listeners.flatMap((socket) =>
    socket.servers.flatMap((server) => {
      const { hostname, application } = server;
      const hosts =
        application.type === 'http'
          ? application.virtualHosts.flatMap((key) => byKey.get(key) ?? [])
          : [{ hostname, routes: application.route === undefined ? [] : [application.route] }];
      return hosts.map((host) => ({ ...host, server, socket }));
    }),
  );
}

function portOf({ socket }: Host): number {
  return socket.publicPort ?? socket.port;
}

function nameOf(host: Host): string {
  return `${host.hostname || '*'}:${portOf(host)}`;
}

function routesOn(host: Host, namespace: string): readonly ServedRoute[] {
  return host.routes
    .filter((key) => isInNamespace(key, namespace))
    .map(splitRouteKey)
    .map(({ route, gateway }) => ({
      host: nameOf(host),
      route,
      // The key of a TCP, TLS or UDP route has no Gateway.
      gateway: withoutSection(gateway || (host.server.listeners[0] ?? '')),
    }));
}
