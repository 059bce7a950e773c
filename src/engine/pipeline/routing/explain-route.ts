import type { RequestHead } from '../exchange/message/heads.js';
import { handshakeOf } from '../exchange/downstream/handshake.js';
import { isMisdirected } from './table-router.js';
import { type RoutingTables, serverBySni, type ServerTable } from './routing-tables.js';

/** The objects that a request passes through, by name. An absent field means that routing did not get that far. */
interface RouteExplanation {
  /**
   * `misdirected` results in 421. The other outcomes except `found` result in 404, but with TLS `no-server`
   * fails the handshake.
   */
  readonly outcome: 'found' | 'no-route' | 'no-host' | 'no-server' | 'misdirected' | 'no-listener';
  /** Hostname as it is matched. */
  readonly host: string;
  readonly listener?: string;
  /** Names of the Gateway API listeners behind the server. */
  readonly listeners?: readonly string[];
  /** `''` is the server for any hostname. */
  readonly serverHostname?: string;
  readonly virtualHost?: string;
  /** Types of the filters that run before route matching. They may set headers that lead to another route. */
  readonly listenerFilters?: readonly string[];
  readonly route?: string;
  readonly ruleIndex?: number;
  readonly ruleName?: string;
  readonly matchIndex?: number;
}

/** Where a request comes in: a listener's key and, for TLS, the name in the ClientHello. */
interface EntryPoint {
  readonly listener: string;
  readonly sni?: string;
}

/** Uses the same tables that serve requests, so the explanation matches the real routing. */
export function explainRoute<R>(
  tables: RoutingTables<R>,
  entryPoint: EntryPoint,
  head: RequestHead,
): RouteExplanation {
  const host = head.hostname;
  const table = tables.listener(entryPoint.listener);
  if (!table) return { outcome: 'no-listener', host };
  const reached = { host, listener: entryPoint.listener };
  const server = table.servers.find(host);
  if (table.listener.protocol === 'tls') {
    const sniServer = serverBySni(table, entryPoint.sni);
    if (!sniServer) return { outcome: 'no-server', ...reached };
    const { server: selected } = sniServer;
    const connection = { sniServer: selected.hostname, handshake: handshakeOf('', selected) };
    if (isMisdirected(table, connection, server?.server)) return { outcome: 'misdirected', ...reached };
  }
  return server ? { ...reached, ...explainServer(server, head) } : { outcome: 'no-server', ...reached };
}

function explainServer<R>(
  { server, hosts }: ServerTable<R>,
  head: RequestHead,
): Omit<RouteExplanation, 'host'> {
  const served = { listeners: server.listeners, serverHostname: server.hostname };
  const hostTable = hosts.find(head.hostname);
  if (!hostTable) return { outcome: 'no-host', ...served };
  const { key, listenerFilters } = hostTable.virtualHost;
  const hosted = {
    ...served,
    virtualHost: key,
    ...(listenerFilters && { listenerFilters: listenerFilters.filters.map(({ type }) => type) }),
  };
  const found = hosts.match(head);
  if (!found) return { outcome: 'no-route', ...hosted };
  const { route, rule, matchIndex } = found.source;
  const named = rule.name === undefined ? {} : { ruleName: rule.name };
  return { outcome: 'found', ...hosted, route: route.key, ruleIndex: rule.index, matchIndex, ...named };
}
