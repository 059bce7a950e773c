/** During a restore, a recorded hostname whose routes are not back yet gets 404, so that no wildcard receives its requests. */
import type { VirtualHost } from '../../shared/ir/http.js';
import type { Listener, Server } from '../../shared/ir/listener.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { updateSorted } from '../../shared/util/collections/update-sorted.js';
import { ownedAddressOf } from '../graph/conflicts/resolve-listeners.js';
import type { Graph } from '../graph/graph.js';
import { hostnameChain } from '../graph/references/hostname.js';
import { virtualHostKey } from './http-servers.js';
import type { Socket } from './sockets.js';

type Hosts = Pick<ProxyConfiguration, 'listeners' | 'virtualHosts'>;

export function withRestoredHosts(written: Hosts, sockets: readonly Socket[], graph: Graph): Hosts {
  const { record } = graph.hosts;
  if (!record.isRestored) return written;
  const addresses = new Map(graph.gateways.map(({ node }) => [node.id, ownedAddressOf(node)]));
  const uses = [...record.uses.values()].filter(
    ({ hostname, isGuest }) => hostname !== '' && isGuest !== true,
  );
  const served = new Set(written.virtualHosts.map(({ key }) => key));
  const added = new Map<string, VirtualHost>();

  const reserve = (listener: Listener): Listener => {
    const members = sockets.find(({ key }) => key === listener.key)?.members ?? [];
    const places = new Set(
      members.map(({ gateway, port }) => JSON.stringify([addresses.get(gateway), port])),
    );
    const servers = new Map(listener.servers.map((server) => [server.hostname, server]));
    const missing = new Map<Server, string[]>();
    for (const { hostname, address, port, role } of uses) {
      if (role !== 'route' || !places.has(JSON.stringify([address, port]))) continue;
      const [server] = hostnameChain(hostname).flatMap((one) => servers.get(one) ?? []);
      if (server?.application.type !== 'http') continue;
      const key = virtualHostKey(listener.key, server.hostname, hostname);
      if (served.has(key) || added.has(key)) continue;
      added.set(key, { key, hostname, routes: [] });
      missing.set(server, [...(missing.get(server) ?? []), key]);
    }
    if (missing.size === 0) return listener;
    return { ...listener, servers: listener.servers.map((one) => withHosts(one, missing.get(one))) };
  };

  const listeners = written.listeners.map(reserve);
  return { listeners, virtualHosts: updateSorted(written.virtualHosts, [...added], ({ key }) => key) };
}

function withHosts(server: Server, keys: readonly string[] | undefined): Server {
  const { application } = server;
  if (!keys || application.type !== 'http') return server;
  return {
    ...server,
    application: { ...application, virtualHosts: [...application.virtualHosts, ...keys].sort() },
  };
}
