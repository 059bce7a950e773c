import { Memo } from '../../memory/memo.js';
import type { GatewayNode } from '../../nodes/gateway.js';
import type { BackendNode } from '../../nodes/http-rule.js';
import type { ResolvedRoute, RouteNode } from '../../nodes/route.js';
import type { ResolvedBackend } from '../../references/backend-ref.js';
import { type Governed, GovernedRoutes, type RulesByGateway } from '../governed-routes.js';
import { targetKeysOf } from '../policy-target.js';
import type { CachePolicyResolution } from '../resolve-cache-policies.js';
import type { TricksterTrafficResolution } from '../trickster-traffic/resolve-trickster-traffic.js';
import { type BackendSettings, mergeBackendSettings, settingsOfClass } from './backend-settings.js';
import type { List } from '../../../util/list.js';

/** What holds for one rule of a route as one Gateway serves it. Routes of bytes have one rule. */
export interface RuleBackendSettings {
  readonly index: number;
  /** Of the rule, and of each backend that has nothing of its own. */
  readonly rule: BackendSettings;
  /** Of the backends whose Service has a policy, by their index. */
  readonly backends: ReadonlyMap<number, BackendSettings>;
}

/** How the endpoints of backends are chosen and watched. */
export interface BackendGovernance {
  readonly rules: RulesByGateway<RuleBackendSettings>;
  /** Keys of the targets of policies that say something about it, over all served routes. */
  readonly reached: ReadonlySet<string>;
}

export interface BackendGovernanceInput {
  readonly gateways: ReadonlyMap<string, GatewayNode>;
  readonly routes: List<ResolvedRoute>;
  readonly cache: CachePolicyResolution;
  readonly traffic: TricksterTrafficResolution;
}

const NOTHING: BackendGovernance = { rules: new Map(), reached: new Set() };

/** Merges what class, Gateway, route, rule, Service and port say, least specific first; of one target a traffic policy wins. */
export class BackendSettingsResolver {
  readonly #governed = new GovernedRoutes<RuleBackendSettings, 'reached'>('reached');
  readonly #speaking = new Memo<Speaking>();

  resolve({ gateways, routes, cache, traffic }: BackendGovernanceInput): BackendGovernance {
    const speaking = this.#speaking.get('all', [cache.winners, traffic.governing], () =>
      speakingTargets(cache, traffic),
    );
    const isSaid =
      speaking.size > 0 ||
      [...gateways.values()].some(({ parameters }) => !isEmpty(settingsOfClass(parameters)));
    if (!isSaid) return NOTHING;
    const { rules, reach } = this.#governed.follow(routes, [speaking, gateways], (route, gateway) => {
      const parameters = gateways.get(gateway)?.parameters;
      return governRoute(route, { gateway, base: parameters ? settingsOfClass(parameters) : {}, speaking });
    });
    return { rules, reached: reach.reached };
  }

  endGeneration(): void {
    this.#speaking.endGeneration();
  }
}

/** What the policies of a target say about backends, by the key of the target. */
type Speaking = ReadonlyMap<string, BackendSettings>;

function speakingTargets(cache: CachePolicyResolution, traffic: TricksterTrafficResolution): Speaking {
  const speaking = new Map<string, BackendSettings>();
  const add = (key: string, settings: BackendSettings): void => {
    if (!isEmpty(settings)) speaking.set(key, mergeBackendSettings(speaking.get(key) ?? {}, settings));
  };
  for (const [key, node] of cache.winners) add(key, node.backends);
  for (const [key, nodes] of traffic.governing)
    for (const { settings, refused } of nodes) if (!refused) add(key, settings.backends ?? {});
  return speaking;
}

interface Governing {
  readonly gateway: string;
  readonly base: BackendSettings;
  readonly speaking: Speaking;
}

function governRoute(
  route: RouteNode,
  { gateway, base, speaking }: Governing,
): Governed<RuleBackendSettings, 'reached'> | undefined {
  const reached = new Set<string>();
  const merge = (under: BackendSettings, keys: readonly string[]): BackendSettings =>
    keys.reduce((merged, key) => {
      const own = speaking.get(key);
      if (!own) return merged;
      reached.add(key);
      return mergeBackendSettings(merged, own);
    }, under);
  const above = merge(base, [`Gateway/${gateway}`, ...targetKeysOf(route)]);
  const rules = rulesOf(route).flatMap(({ index, name, backends }): readonly RuleBackendSettings[] => {
    const rule = name === undefined ? above : merge(above, [`${route.key}/${name}`]);
    const own = backends.flatMap(({ backend }, at): (readonly [number, BackendSettings])[] => {
      const settings = merge(rule, keysOf(backend));
      return settings === rule ? [] : [[at, settings]];
    });
    return isEmpty(rule) && own.length === 0 ? [] : [{ index, rule, backends: new Map(own) }];
  });
  return rules.length + reached.size === 0 ? undefined : { rules, reached: [...reached] };
}

interface GovernedRule {
  readonly index: number;
  readonly name?: string;
  readonly backends: readonly BackendNode[];
}

function rulesOf({ rules }: RouteNode): readonly GovernedRule[] {
  return 'backends' in rules ? [{ index: 0, backends: rules.backends }] : rules.rules;
}

function keysOf(backend: ResolvedBackend): readonly string[] {
  if (!('target' in backend)) return [];
  const { namespace, service, portName } = backend.target;
  const key = `Service/${namespace}/${service}`;
  return portName === '' ? [key] : [key, `${key}/${portName}`];
}

function isEmpty(settings: BackendSettings): boolean {
  return Object.keys(settings).length === 0;
}
