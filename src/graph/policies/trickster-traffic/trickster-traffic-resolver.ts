import type { ClusterSnapshot } from '../../../apis/cluster-snapshot.js';
import type { GraphContext } from '../../context.js';
import { keepLists } from '../../memory/keep-map.js';
import { RecordedMemo, type Tables } from '../../memory/lookup.js';
import { Memories } from '../../memory/memories.js';
import { Memo } from '../../memory/memo.js';
import type { Rows } from '../../memory/rows.js';
import type { ResolvedRoute, RouteNode } from '../../nodes/route.js';
import { type Governed, GovernedRoutes, type RulesByGateway } from '../governed-routes.js';
import { targetKeysOf, targetObject } from '../policy-target.js';
import { resolveTricksterTraffic, type TricksterTrafficResolution } from './resolve-trickster-traffic.js';
import { examineTricksterTraffic, type TricksterTrafficNode } from './trickster-traffic-node.js';
import type { List } from '../../../util/list.js';

/** The policies that hold for one rule of a route as one Gateway serves it, least specific first. */
export interface RuleTraffic {
  readonly index: number;
  readonly policies: readonly TricksterTrafficNode[];
}

/** The TricksterTrafficPolicies of the cluster, and where each of them holds. */
export interface TricksterTraffic extends TricksterTrafficResolution {
  /** Sorted by `namespace/name`. */
  readonly policies: readonly TricksterTrafficNode[];
  /** Keys of the targets that a served route meets. */
  readonly reached: ReadonlySet<string>;
  /** Rules that nothing governs are not there. */
  readonly rules: RulesByGateway<RuleTraffic>;
}

interface TrafficInput {
  readonly cluster: ClusterSnapshot;
  readonly tables: Tables<Rows>;
  readonly routes: List<ResolvedRoute>;
}

type HttpCarryingRoute = Extract<RouteNode, { kind: 'HTTPRoute' | 'GRPCRoute' }>;

const NOTHING: TricksterTraffic = {
  policies: [],
  governing: new Map(),
  accepted: new Map(),
  reached: new Set(),
  rules: new Map(),
};

/** Examines TricksterTrafficPolicies and finds what each governs; what did not change is the same object as before. */
export class TricksterTrafficResolver {
  readonly #context: GraphContext;
  readonly #memories = new Memories();
  readonly #nodes = this.#memories.keep(new RecordedMemo<Rows, TricksterTrafficNode>());
  readonly #resolution = this.#memories.keep(new Memo<TricksterTrafficResolution>());
  readonly #governed = new GovernedRoutes<RuleTraffic, 'reached'>('reached');
  #governing: TricksterTrafficResolution['governing'] = new Map();

  constructor(context: GraphContext) {
    this.#context = context;
  }

  resolve({ cluster, tables, routes }: TrafficInput): TricksterTraffic {
    if (cluster.TricksterTrafficPolicy.size === 0) return NOTHING;
    const policies = [...cluster.TricksterTrafficPolicy]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, policy]) =>
        this.#nodes.get(key, [policy], tables, (lookup) =>
          examineTricksterTraffic(policy, { ...this.#context, lookup }),
        ),
      );
    const targets = policies.flatMap((node) => node.targets.map((target) => targetObject(target, cluster)));
    const resolution = this.#resolution.get('all', [...policies, ...targets], () =>
      resolveTricksterTraffic(policies, cluster),
    );
    const governing = (this.#governing = keepLists(this.#governing, resolution.governing));
    const { rules, reach } = this.#governed.follow(routes, [governing], (route, gateway) =>
      route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute'
        ? governRoute(route, gateway, governing)
        : undefined,
    );
    return { ...resolution, policies, governing, rules, reached: reach.reached };
  }

  endGeneration(): void {
    this.#memories.endGeneration();
  }
}

function governRoute(
  route: HttpCarryingRoute,
  gateway: string,
  governing: TricksterTrafficResolution['governing'],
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
