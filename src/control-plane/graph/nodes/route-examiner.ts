import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { GrpcRoute } from '../../apis/gateway/grpc-route.js';
import type { HttpRoute } from '../../apis/gateway/http-route.js';
import type { TcpRoute } from '../../apis/gateway/tcp-route.js';
import type { TlsRoute } from '../../apis/gateway/tls-route.js';
import type { UdpRoute } from '../../apis/gateway/udp-route.js';
import type { GraphContext } from '../context.js';
import { JoinedLists } from '../memory/joined-lists.js';
import type { Tables } from '../memory/lookup.js';
import type { Rows } from '../memory/rows.js';
import { examineGrpcRules, type GrpcRulesNode } from './grpc-route.js';
import { examineHttpRules, type HttpRulesNode } from './http-route.js';
import { type AnyRoute, type ExaminedRoutes, KindExaminer } from './kind-examiner.js';
import type { RouteNode } from './route.js';
import { examineStreamRules, type StreamRulesNode } from './stream-route.js';

/** Examines the routes of all kinds, each on its own. */
export class RouteExaminer {
  readonly #http: KindExaminer<HttpRoute, HttpRulesNode>;
  readonly #grpc: KindExaminer<GrpcRoute, GrpcRulesNode>;
  readonly #tcp: KindExaminer<TcpRoute, StreamRulesNode>;
  readonly #tls: KindExaminer<TlsRoute, StreamRulesNode>;
  readonly #udp: KindExaminer<UdpRoute, StreamRulesNode>;
  readonly #routes = new JoinedLists<RouteNode>();
  readonly #foreignParentRoutes = new JoinedLists<AnyRoute>();

  constructor(context: GraphContext) {
    this.#http = new KindExaminer(context, {
      kind: 'HTTPRoute',
      examineRules: examineHttpRules,
      toNode: (base, rules) => ({ ...base, kind: 'HTTPRoute', rules }),
    });
    this.#grpc = new KindExaminer(context, {
      kind: 'GRPCRoute',
      examineRules: examineGrpcRules,
      toNode: (base, rules) => ({ ...base, kind: 'GRPCRoute', rules }),
    });
    this.#tcp = streamExaminer<TcpRoute>('TCPRoute', context);
    this.#tls = streamExaminer<TlsRoute>('TLSRoute', context);
    this.#udp = streamExaminer<UdpRoute>('UDPRoute', context);
  }

  examine(cluster: ClusterSnapshot, tables: Tables<Rows>): ExaminedRoutes {
    const examined = [
      this.#grpc.examine(cluster.GRPCRoute, tables),
      this.#http.examine(cluster.HTTPRoute, tables),
      this.#tcp.examine(cluster.TCPRoute, tables),
      this.#tls.examine(cluster.TLSRoute, tables),
      this.#udp.examine(cluster.UDPRoute, tables),
    ];
    return {
      routes: this.#routes.of(examined.map(({ routes }) => routes)),
      foreignParentRoutes: this.#foreignParentRoutes.of(
        examined.map(({ foreignParentRoutes }) => foreignParentRoutes),
      ),
    };
  }
}

function streamExaminer<R extends TlsRoute | TcpRoute | UdpRoute>(
  kind: 'TLSRoute' | 'TCPRoute' | 'UDPRoute',
  context: GraphContext,
): KindExaminer<R, StreamRulesNode> {
  return new KindExaminer<R, StreamRulesNode>(context, {
    kind,
    examineRules: (route, scope) => examineStreamRules(route, kind, scope),
    toNode: (base, rules) => ({ ...base, kind, rules }),
  });
}
