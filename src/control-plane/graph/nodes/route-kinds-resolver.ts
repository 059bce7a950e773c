import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { GrpcRoute } from '../../apis/gateway/grpc-route.js';
import type { HttpRoute } from '../../apis/gateway/http-route.js';
import type { TcpRoute, TlsRoute, UdpRoute } from '../../apis/gateway/stream-route.js';
import type { GraphContext, Rows } from '../context.js';
import { JoinedLists } from '../memory/joined-lists.js';
import type { Tables } from '../memory/lookup.js';
import { type GrpcRulesNode, resolveGrpcRules } from './grpc-route.js';
import { type HttpRulesNode, resolveHttpRules } from './http-route.js';
import { type AnyRoute, KindResolver, type RouteNodes } from './kind-resolver.js';
import type { RouteNode } from './route.js';
import { resolveStreamRules, type StreamRulesNode } from './stream-route.js';

/** Resolves the routes of all kinds, each on its own. */
export class RouteKindsResolver {
  readonly #http: KindResolver<HttpRoute, HttpRulesNode>;
  readonly #grpc: KindResolver<GrpcRoute, GrpcRulesNode>;
  readonly #tcp: KindResolver<TcpRoute, StreamRulesNode>;
  readonly #tls: KindResolver<TlsRoute, StreamRulesNode>;
  readonly #udp: KindResolver<UdpRoute, StreamRulesNode>;
  readonly #routes = new JoinedLists<RouteNode>();
  readonly #foreignParentRoutes = new JoinedLists<AnyRoute>();

  constructor(context: GraphContext) {
    this.#http = new KindResolver(context, {
      kind: 'HTTPRoute',
      resolveRules: resolveHttpRules,
      toNode: (base, rules) => ({ ...base, kind: 'HTTPRoute', rules }),
    });
    this.#grpc = new KindResolver(context, {
      kind: 'GRPCRoute',
      resolveRules: resolveGrpcRules,
      toNode: (base, rules) => ({ ...base, kind: 'GRPCRoute', rules }),
    });
    this.#tcp = streamResolver<TcpRoute>('TCPRoute', context);
    this.#tls = streamResolver<TlsRoute>('TLSRoute', context);
    this.#udp = streamResolver<UdpRoute>('UDPRoute', context);
  }

  resolve(cluster: ClusterSnapshot, tables: Tables<Rows>): RouteNodes {
    const resolved = [
      this.#grpc.resolve(cluster.GRPCRoute, tables),
      this.#http.resolve(cluster.HTTPRoute, tables),
      this.#tcp.resolve(cluster.TCPRoute, tables),
      this.#tls.resolve(cluster.TLSRoute, tables),
      this.#udp.resolve(cluster.UDPRoute, tables),
    ];
    return {
      routes: this.#routes.of(resolved.map(({ routes }) => routes)),
      foreignParentRoutes: this.#foreignParentRoutes.of(
        resolved.map(({ foreignParentRoutes }) => foreignParentRoutes),
      ),
    };
  }
}

function streamResolver<R extends TlsRoute | TcpRoute | UdpRoute>(
  kind: 'TLSRoute' | 'TCPRoute' | 'UDPRoute',
  context: GraphContext,
): KindResolver<R, StreamRulesNode> {
  return new KindResolver<R, StreamRulesNode>(context, {
    kind,
    resolveRules: (route, scope) => resolveStreamRules(route, kind, scope),
    toNode: (base, rules) => ({ ...base, kind, rules }),
  });
}
