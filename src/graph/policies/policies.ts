import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import { BackendUseFinder, type BackendUse } from './backend-use.js';
import { examineCachePolicy, type CachePolicyNode } from './cache-policy.js';
import type { GraphContext } from '../context.js';
import type { GatewayNode } from '../nodes/gateway.js';
import type { Tables } from '../memory/lookup.js';
import { keepMap } from '../memory/keep-map.js';
import { Memories } from '../memory/memories.js';
import { Memo, StableValues } from '../memory/memo.js';
import type { RouteNode, ResolvedRoute } from '../nodes/route.js';
import { routeCacheSettings, type RuleCacheSettings } from './route-cache-settings.js';
import { Interner } from '../../util/interner.js';
import type { Rows } from '../memory/rows.js';
import type { BackendTlsResolution } from './resolve-backend-tls.js';
import { examineTrafficPolicy, type TrafficPolicyNode } from './traffic-policy.js';
import {
  TricksterTrafficResolver,
  type TricksterTraffic,
} from './trickster-traffic/trickster-traffic-resolver.js';
import { BackendSettingsResolver, type BackendGovernance } from './backends/backend-settings-resolver.js';
import { GovernedRoutes, type RulesByGateway } from './governed-routes.js';
import { targetObject } from './policy-target.js';
import { resolveCachePolicies, type CachePolicyResolution } from './resolve-cache-policies.js';
import type { List } from '../../util/list.js';

/** The policies of the cluster, compared with each other and with what they govern. */
export interface Policies {
  readonly backendTls: BackendTlsResolution;
  readonly backendUse: BackendUse;
  /** Sorted by `namespace/name`. */
  readonly traffic: readonly TrafficPolicyNode[];
  /** Sorted by `namespace/name`. */
  readonly cache: readonly CachePolicyNode[];
  readonly cacheResolution: CachePolicyResolution;
  readonly cacheReach: CachePolicyReach;
  readonly cacheSettings: CacheSettingsByGateway;
  readonly tricksterTraffic: TricksterTraffic;
  readonly backends: BackendGovernance;
}

/** Keys of targets, over all routes. */
export interface CachePolicyReach {
  readonly reached: ReadonlySet<string>;
  readonly effective: ReadonlySet<string>;
  /** Those that govern something whose responses are stored. */
  readonly caching: ReadonlySet<string>;
}

export type CacheSettingsByGateway = RulesByGateway<RuleCacheSettings>;

/** A route as one Gateway serves it. */
export function servedRouteKey(route: RouteNode, gateway: string): string {
  return servedKey(route.key, gateway);
}

export function servedKey(route: string, gateway: string): string {
  return `${route}@Gateway/${gateway}`;
}

export interface PolicyInput {
  readonly cluster: ClusterSnapshot;
  readonly tables: Tables<Rows>;
  readonly gateways: ReadonlyMap<string, GatewayNode>;
  readonly routes: List<ResolvedRoute>;
  readonly backendTls: BackendTlsResolution;
}

const NO_ROUTES: List<ResolvedRoute> = [];

const UNUSED: BackendUse = { gatewaysOf: () => new Set() };

/** Examines and resolves policies; what did not change is the same object as in the pass before. */
export class PolicyResolver {
  readonly #context: GraphContext;
  readonly #memories = new Memories();
  readonly #cacheNodes = this.#memories.keep(new Memo<CachePolicyNode>());
  readonly #cacheResolution = this.#memories.keep(new Memo<CachePolicyResolution>());
  readonly #governed = new GovernedRoutes<RuleCacheSettings, keyof CachePolicyReach>(
    'reached',
    'effective',
    'caching',
  );
  readonly #traffic = this.#memories.keep(new StableValues<TrafficPolicyNode>());
  readonly #tricksterTraffic: TricksterTrafficResolver;
  readonly #backends: BackendSettingsResolver;
  readonly #interner = new Interner();
  readonly #use = new BackendUseFinder();
  #winners: CachePolicyResolution['winners'] = new Map();

  constructor(context: GraphContext) {
    this.#context = context;
    this.#tricksterTraffic = this.#memories.keep(new TricksterTrafficResolver(context));
    this.#backends = this.#memories.keep(new BackendSettingsResolver());
  }

  resolve(input: PolicyInput): Policies {
    const { cluster, routes, backendTls } = input;
    const cache = sorted(cluster.TricksterCachePolicy).map(([key, policy]) =>
      this.#cacheNodes.get(key, [policy], () => examineCachePolicy(policy, this.#context.settings.names)),
    );
    const cacheResolution = this.#resolveCache(cache, cluster);
    const isAsked = backendTls.policies.length > 0 || cluster.XBackendTrafficPolicy.size > 0;
    const backendUse = isAsked ? this.#use.find(routes) : UNUSED;
    const tricksterTraffic = this.#tricksterTraffic.resolve(input);
    const backends = this.#backends.resolve({ ...input, cache: cacheResolution, traffic: tricksterTraffic });
    const { cacheReach, cacheSettings } = this.#mergeSettings(input, cacheResolution);
    return {
      backendTls,
      backendUse,
      traffic: this.#examineTraffic(input, backendUse),
      cache,
      cacheResolution,
      cacheSettings,
      cacheReach: {
        ...cacheReach,
        reached: joined(cacheReach.reached, backends.reached),
        effective: joined(cacheReach.effective, backends.reached),
      },
      tricksterTraffic: {
        ...tricksterTraffic,
        reached: joined(tricksterTraffic.reached, backends.reached),
      },
      backends,
    };
  }

  endGeneration(): void {
    this.#memories.endGeneration();
  }

  #examineTraffic({ cluster, tables }: PolicyInput, use: BackendUse): readonly TrafficPolicyNode[] {
    return sorted(cluster.XBackendTrafficPolicy).map(([key, policy]) =>
      this.#traffic.keep(
        key,
        examineTrafficPolicy(policy, use, {
          services: cluster.Service,
          policiesOf: (service) => tables.trafficPolicies.get(service) ?? [],
        }),
      ),
    );
  }

  #resolveCache(nodes: readonly CachePolicyNode[], cluster: ClusterSnapshot): CachePolicyResolution {
    // Of a Gateway nothing counts but that it is there.
    const targets = nodes.flatMap((node) =>
      node.targets.map((target) =>
        target.kind === 'Gateway' ? cluster.Gateway.has(target.id) : targetObject(target, cluster),
      ),
    );
    return this.#cacheResolution.get('all', [...nodes, ...targets], () =>
      resolveCachePolicies(nodes, cluster),
    );
  }

  #mergeSettings(
    { gateways, routes }: PolicyInput,
    resolution: CachePolicyResolution,
  ): Pick<Policies, 'cacheReach' | 'cacheSettings'> {
    const named = [...gateways.values()].some(({ parameters }) => namesCache(parameters));
    const winners = (this.#winners = keepMap(this.#winners, resolution.winners));
    const governable = winners.size > 0 || named ? routes : NO_ROUTES;
    const { rules, reach } = this.#governed.follow(governable, [winners, gateways], (route, gateway) => {
      if (route.kind !== 'HTTPRoute' && route.kind !== 'GRPCRoute') return undefined;
      const parameters = gateways.get(gateway)?.parameters ?? {};
      const settings = routeCacheSettings({ route, gateway, parameters }, resolution);
      return settings.rules.length + settings.reached.length > 0 ? this.#interner.of(settings) : undefined;
    });
    return { cacheReach: reach, cacheSettings: rules };
  }
}

function joined(one: ReadonlySet<string>, other: ReadonlySet<string>): ReadonlySet<string> {
  return other.size === 0 ? one : new Set([...one, ...other]);
}

function namesCache({ cacheName, negativeCacheName }: Partial<GatewayNode['parameters']>): boolean {
  return cacheName !== undefined || negativeCacheName !== undefined;
}

function sorted<V>(objects: ReadonlyMap<string, V>): readonly (readonly [string, V])[] {
  return [...objects].sort(([a], [b]) => (a < b ? -1 : 1));
}
