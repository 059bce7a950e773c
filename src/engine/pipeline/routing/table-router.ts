import { parseObjectKey } from '../../../shared/formats/object-keys.js';
import type { VirtualHost } from '../../../shared/ir/http.js';
import { perObject } from '../../../shared/util/lazy.js';
import type { Server } from '../../../shared/ir/listener.js';
import type { DownstreamContext } from '../exchange/downstream/downstream.js';
import { MISDIRECTED, NO_ROUTE } from '../exchange/route/route-status.js';
import type { Router } from '../exchange/route/router.js';
import type { RouteEntry, RuleEntry } from '../exchange/exchange.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { type GuardMerger, guardReadings } from './guard-readings.js';
import { pathOf } from './leaf.js';
import type { ListenerTable, RoutingTables } from './routing-tables.js';
import type { VirtualHosts } from './virtual-hosts.js';

/** Routes requests with the tables of the newest revision. */
export class TableRouter implements Router {
  #tables: RoutingTables<RuleEntry>;
  readonly #mergeGuards: GuardMerger;

  constructor(tables: RoutingTables<RuleEntry>, mergeGuards: GuardMerger) {
    this.#mergeGuards = mergeGuards;
    this.#tables = tables;
  }

  /** Routes all later requests with these tables. */
  swap(tables: RoutingTables<RuleEntry>): void {
    this.#tables = tables;
  }

  route(context: DownstreamContext, head: RequestHead): RouteEntry | typeof NO_ROUTE | typeof MISDIRECTED {
    const table = this.#tables.listener(context.listener);
    if (!table) return NO_ROUTE;
    const hosts = findHosts(table, context, head);
    if (typeof hosts === 'number') return hosts;
    const filters = hosts.mayFilter ? hosts.find(head.hostname)?.filters : undefined;
    return filters ? this.#afterFilters(filters, hosts) : this.#match(hosts, head);
  }

  leavesGrant({ listener }: DownstreamContext, head: RequestHead, formerPath: string): boolean {
    const { hostname } = head;
    const paths = this.#tables.listener(listener)?.servers.find(hostname)?.hosts.find(hostname)
      ?.granted?.paths;
    return (
      paths !== undefined &&
      paths.positionOf(pathOf(head)) !== paths.positionOf(formerPath.split('?', 1).join())
    );
  }

  #match(hosts: VirtualHosts<RuleEntry>, head: RequestHead): RouteEntry | typeof NO_ROUTE {
    const row = hosts.rowOf(head);
    if (row === undefined) return NO_ROUTE;
    const found = hosts.match(head, row);
    if (!found) return NO_ROUTE;
    const readings = hosts.matchReadings(head, row, found);
    return readings ? guardReadings(found, readings, { head, mergeGuards: this.#mergeGuards }) : found;
  }

  /** The entry holds the tables, so the request is matched in the revision whose filters it passed. */
  #afterFilters(filters: RuleEntry, hosts: VirtualHosts<RuleEntry>): RouteEntry {
    const next = (head: RequestHead): RouteEntry | typeof NO_ROUTE => {
      const found = this.#match(hosts, head);
      if (found === NO_ROUTE || filters.responseSteps.length === 0) return found;
      const { rule, matchedPrefix, pattern } = found;
      return {
        rule: { ...rule, responseSteps: [...rule.responseSteps, ...filters.responseSteps] },
        matchedPrefix,
        pattern,
      };
    };
    return { rule: filters, matchedPrefix: undefined, next };
  }

  /** Returns one name for the Gateway API listeners that serve a host on a socket. */
  entryPointOf({ listener }: DownstreamContext, hostname: string): string {
    const server = this.#tables.listener(listener)?.servers.find(hostname)?.server;
    return server ? server.listeners.join() : listener;
  }

  /** The only namespace that serves a hostname on a socket, if there is one. */
  ownerOf(listener: string, hostname: string): string | undefined {
    const host = this.#tables.listener(listener)?.servers.find(hostname)?.hosts.find(hostname)?.virtualHost;
    const namespaces = host && namespacesOf(host);
    return namespaces?.length === 1 ? namespaces[0] : undefined;
  }
}

/**
 * The namespaces of the routes that name the host exactly. A wildcard may cover a host that another namespace serves on
 * another port, and path grants may belong to namespaces without a route, so such hosts have none.
 */
const namespacesOf = perObject(
  ({ hostname, routes, precedence, grantedPaths }: VirtualHost): readonly string[] =>
    hostname === '' || hostname.startsWith('*') || grantedPaths
      ? []
      : [...new Set((precedence?.[0] ?? routes).map((key) => parseObjectKey(key).namespace))],
);

/** The `sniServer` of a connection that may no longer serve any host. */
export const NO_SERVER = '(none)';

type ClientConnection = Pick<DownstreamContext, 'sniServer' | 'handshake'>;

export function findHosts(
  table: ListenerTable<RuleEntry>,
  connection: ClientConnection,
  head: RequestHead,
): VirtualHosts<RuleEntry> | typeof NO_ROUTE | typeof MISDIRECTED {
  const server = table.servers.find(head.hostname);
  if (isMisdirected(table, connection, server?.server)) return MISDIRECTED;
  return server?.hosts ?? NO_ROUTE;
}

/**
 * RFC 9110 §15.5.20 and GatewayHTTPListenerIsolation: the routes of `server` are not for a connection that was made for
 * another. As in nginx, Ingresses are exempt, because a load balancer that encrypts again sends one name or none.
 */
export function isMisdirected(
  { servers }: ListenerTable<unknown>,
  connection: ClientConnection,
  server: Server | undefined,
): boolean {
  const { sniServer } = connection;
  if (sniServer === undefined || server?.hostname === sniServer) return false;
  // A certificate that one Gateway has verified must not count elsewhere.
  if (sniServer === NO_SERVER || connection.handshake?.clientCa !== undefined) return true;
  if (server && server.listeners.length > 0) return server.ingress !== 'any-handshake';
  // No listener has the host, so another connection would not help.
  return servers.get(sniServer)?.server.ingress === undefined;
}
