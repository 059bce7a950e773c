import type { ClusterSnapshot } from '../../../apis/cluster-snapshot.js';
import type { GraphContext } from '../../context.js';
import { DerivedMap } from '../../memory/derived-map.js';
import type { Tables } from '../../memory/lookup.js';
import type { Rows } from '../../memory/rows.js';
import type { ResolvedRoute, RouteNode } from '../../nodes/route.js';
import { type Governed, GovernedRoutes, type RulesByGateway } from '../governed-routes.js';
import { targetKeysOf } from '../policy-target.js';
import { AttachedPolicies, type PolicyAttachments } from '../attached-policies.js';
import type { KeySet } from '../counted-keys.js';
import { examineTricksterTraffic, type TricksterTrafficNode } from './trickster-traffic-node.js';
import type { List } from '../../../util/collections/list.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';

/** The policies that hold for one rule of a route as one Gateway serves it, least specific first. */
export interface RuleTraffic {
  readonly index: number;
  readonly policies: readonly TricksterTrafficNode[];
}

/** The TricksterTrafficPolicies of the cluster. All those of a target hold, and where only one can, the oldest does. */
export interface TricksterTraffic extends PolicyAttachments<TricksterTrafficNode> {
  /** Keys of the targets that a served route meets. */
  readonly reached: KeySet;
  /** Rules that nothing governs are not there. */
  readonly rules: RulesByGateway<RuleTraffic>;
}

interface TrafficInput {
  readonly cluster: ClusterSnapshot;
  readonly tables: Tables<Rows>;
  readonly routes: List<ResolvedRoute>;
}

type HttpCarryingRoute = Extract<RouteNode, { kind: 'HTTPRoute' | 'GRPCRoute' }>;

/** Examines TricksterTrafficPolicies and finds what each governs; what did not change is the same object as before. */
export class TricksterTrafficResolver {
  readonly #nodes: DerivedMap<Rows, TricksterTrafficPolicy, TricksterTrafficNode>;
  readonly #attached = new AttachedPolicies<TricksterTrafficNode>();
  readonly #governed = new GovernedRoutes<RuleTraffic, 'reached'>('reached');

  constructor(context: GraphContext) {
    this.#nodes = new DerivedMap((policy, lookup) => examineTricksterTraffic(policy, { ...context, lookup }));
  }

  resolve({ cluster, tables, routes }: TrafficInput): TricksterTraffic {
    const attached = this.#attached.of(this.#nodes.of(cluster.TricksterTrafficPolicy, tables), cluster);
    const said = attached.byTarget;
    const { rules, reach } = this.#governed.follow(said.size > 0 ? routes : [], { said }, (route, gateway) =>
      route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute'
        ? governRoute(route, gateway, said)
        : undefined,
    );
    return { ...attached, rules, reached: reach.reached };
  }
}

function governRoute(
  route: HttpCarryingRoute,
  gateway: string,
  governing: TricksterTraffic['byTarget'],
): Governed<RuleTraffic, 'reached'> | undefined {
  const reached = new Set<string>();
  const rules = route.rules.rules.flatMap(({ index, name }): readonly RuleTraffic[] => {
    const own = name === undefined ? [] : [`${route.key}/${name}`];
    const keys = [`Gateway/${gateway}`, ...targetKeysOf(route), ...own].filter((key) => governing.has(key));
    for (const key of keys) reached.add(key);
    const policies = new Set(keys.flatMap((key) => governing.get(key) ?? []));
    return policies.size === 0 ? [] : [{ index, policies: [...policies] }];
  });
  return reached.size === 0 ? undefined : { rules, reached: [...reached] };
}
