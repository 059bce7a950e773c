import { changedKeys } from '../../../shared/util/collections/differences.js';
import { shareStructure } from '../../../shared/util/collections/share-structure.js';
import { amendMap } from '../../../shared/util/collections/versioned-map.js';
import type { ResolvedRoute, RouteNode } from '../nodes/route.js';
import { CountedKeys, type KeySet } from './counted-keys.js';
import { RoutesByTarget } from './routes-by-target.js';
import type { List } from '../../../shared/util/collections/list.js';

/** By Gateway (`namespace/name`), then key of the route; routes that nothing governs are not there. */
export type RulesByGateway<Rule> = ReadonlyMap<string, ReadonlyMap<string, readonly Rule[]>>;

/** The settings of a route at one Gateway, and the keys of the targets that it reaches, by kind of reach. */
export type Governed<Rule, Reach extends string> = Readonly<Record<Reach, readonly string[]>> & {
  readonly rules: readonly Rule[];
};

interface Governance<Rule, Reach extends string> {
  readonly rules: RulesByGateway<Rule>;
  /** Over all routes. */
  readonly reach: Readonly<Record<Reach, KeySet>>;
}

/** The inputs other than the route and the name of its Gateway. */
interface ResolutionInputs {
  /** The settings of policies, by target key. */
  readonly said: ReadonlyMap<string, unknown>;
  /** The parameters of each Gateway, where they count. */
  readonly parameters?: ReadonlyMap<string, unknown>;
}

/**
 * The policies that govern routes at the Gateways that serve them. Only changed routes, and routes at a
 * target whose policies changed, are recomputed.
 */
export class GovernedRoutes<Rule, Reach extends string> {
  readonly #names: readonly Reach[];
  readonly #targets: Readonly<Record<Reach, CountedKeys>>;
  /** By key of the route, then Gateway. */
  readonly #governed = new Map<string, ReadonlyMap<string, Governed<Rule, Reach>>>();
  readonly #routes = new RoutesByTarget();
  #resolutionInputs: ResolutionInputs = { said: new Map() };
  #rules: RulesByGateway<Rule> = new Map();

  constructor(...names: readonly Reach[]) {
    this.#names = names;
    this.#targets = recordOf(names, () => new CountedKeys());
  }

  /** @param govern undefined: nothing does */
  follow(
    routes: List<ResolvedRoute>,
    resolutionInputs: ResolutionInputs,
    govern: (route: RouteNode, gateway: string) => Governed<Rule, Reach> | undefined,
  ): Governance<Rule, Reach> {
    const changes = new Map<string, Map<string, readonly Rule[] | undefined>>();
    for (const [key, resolved] of this.#outdated(routes, resolutionInputs)) {
      const before = this.#governed.get(key) ?? new Map<string, never>();
      const after = new Map<string, Governed<Rule, Reach>>();
      for (const gateway of resolved ? gatewaysOf(resolved) : []) {
        const governed = resolved && govern(resolved.route, gateway);
        if (governed) after.set(gateway, shareStructure(before.get(gateway), governed));
      }
      if (after.size > 0) this.#governed.set(key, after);
      else this.#governed.delete(key);
      this.#exchange(key, before, after, changes);
    }
    this.#rules = amendRules(this.#rules, changes);
    return { rules: this.#rules, reach: recordOf(this.#names, (name) => this.#targets[name].keys) };
  }

  /** By key; undefined: the route is gone. */
  #outdated(
    routes: List<ResolvedRoute>,
    now: ResolutionInputs,
  ): ReadonlyMap<string, ResolvedRoute | undefined> {
    const { said, parameters } = this.#resolutionInputs;
    this.#resolutionInputs = now;
    const { removed, added } = this.#routes.follow(routes);
    const concerned = parameters === now.parameters ? this.#routes.at(changedKeys(said, now.said)) : routes;
    const outdated = new Map<string, ResolvedRoute | undefined>();
    for (const { route } of removed) outdated.set(route.key, undefined);
    for (const resolved of [...added, ...concerned]) outdated.set(resolved.route.key, resolved);
    return outdated;
  }

  #exchange(
    route: string,
    before: ReadonlyMap<string, Governed<Rule, Reach>>,
    after: ReadonlyMap<string, Governed<Rule, Reach>>,
    changes: Map<string, Map<string, readonly Rule[] | undefined>>,
  ): void {
    for (const gateway of new Set([...before.keys(), ...after.keys()])) {
      const [was, is] = [before.get(gateway), after.get(gateway)];
      if (was === is) continue;
      for (const name of this.#names) this.#targets[name].exchange(was?.[name], is?.[name]);
      const ofGateway = changes.get(gateway) ?? new Map<string, readonly Rule[] | undefined>();
      changes.set(gateway, ofGateway.set(route, is && is.rules.length > 0 ? is.rules : undefined));
    }
  }
}

/** The distinct Gateways that serve a route. */
export function gatewaysOf({ parents }: ResolvedRoute): ReadonlySet<string> {
  return new Set(parents.flatMap(({ attached }) => attached.map(({ listener }) => listener.gateway)));
}

function amendRules<Rule>(
  rules: RulesByGateway<Rule>,
  changes: ReadonlyMap<string, ReadonlyMap<string, readonly Rule[] | undefined>>,
): RulesByGateway<Rule> {
  if (changes.size === 0) return rules;
  return amendMap(
    rules,
    [...changes].map(([gateway, ofGateway]) => {
      const amended = amendMap(rules.get(gateway) ?? new Map<string, never>(), ofGateway);
      return [gateway, amended.size > 0 ? amended : undefined] as const;
    }),
  );
}

function recordOf<K extends string, V>(names: readonly K[], valueOf: (name: K) => V): Record<K, V> {
  // Every name gets its value, which the type of `fromEntries` cannot express.
  return Object.fromEntries(names.map((name) => [name, valueOf(name)])) as Record<K, V>;
}
