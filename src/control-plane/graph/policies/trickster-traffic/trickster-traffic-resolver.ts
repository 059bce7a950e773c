import { loginOf } from '../../../../controls/authentication/definition.js';
import { type OidcSettings, pathsOf } from '../../../../controls/authentication/oidc/definition.js';
import type { TrustLevel } from '../../../../shared/ir/request-order.js';
import type { List } from '../../../../shared/util/collections/list.js';
import { perObject } from '../../../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../../../apis/cluster-snapshot.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';
import type { GraphContext, Rows } from '../../context.js';
import { DerivedMap } from '../../memory/derived-map.js';
import type { Tables } from '../../memory/lookup.js';
import type { BackendNode } from '../../nodes/http-rule.js';
import type { ListenerNode } from '../../nodes/listener-node.js';
import type { ResolvedRoute, RouteNode } from '../../nodes/route.js';
import { type Affected, AffectedRoutes, type RulesByGateway } from '../affected-routes.js';
import type { KeySet } from '../counted-keys.js';
import {
  AttachedPolicies,
  type Missing,
  type Placement,
  type PolicyAttachments,
} from '../attached-policies.js';
import type { FindingsByPolicy, PolicyFinding } from '../counted-findings.js';
import { listenerKeysOf, sectionOf, targetKeysOf, wholeKeyOf, ingressKeysOf } from '../policy-target.js';
import { resolveTricksterTraffic, type TricksterTrafficNode } from './trickster-traffic-node.js';

// OpenID Connect policies that apply to one rule, and cannot both work as written.

function loginConflictsOf(policies: readonly TricksterTrafficNode[]): readonly PolicyFinding[] {
  if (policies.length < 2) return [];
  const logins = policies.flatMap(({ id, settings }) => {
    const login = loginOf(settings.authentication);
    return login ? [{ id, login }] : [];
  });
  return logins.flatMap((one) =>
    logins.flatMap((other): PolicyFinding[] => {
      const problem = one === other ? undefined : loginConflictOf(one.login, other.login);
      if (problem === undefined) return [];
      const detail = `TricksterTrafficPolicy ${other.id} applies to the same rule and ${problem}`;
      return [{ policy: one.id, type: 'login-conflict', detail }];
    }),
  );
}

/** Says why two policies cannot both work as written on one rule. */
function loginConflictOf(one: OidcSettings, other: OidcSettings): string | undefined {
  const own = pathsOf(one);
  const others = pathsOf(other);
  for (const [use, path] of own) {
    const [otherUse] = [...others].find((entry) => entry[1] === path && entry[0] !== use) ?? [];
    if (otherUse !== undefined && others.get(use) !== path)
      return `uses ${path} as its ${otherUse} path, and this policy as its ${use} path; change one of them`;
  }
  if (own.get('logout') === others.get('logout') && one.issuer !== other.issuer)
    return "has the same logout path but another issuer, so a logout ends only one provider's session; change one logoutPath";
  return one.forwardAccessToken === true && other.forwardAccessToken === true
    ? 'also sets forwardAccessToken, and the backend gets only one token; set it in one policy'
    : undefined;
}

/** The policies that apply to one rule of a route at one Gateway, least specific first. */
export interface RuleTraffic {
  readonly index: number;
  /** The listener, if it has policies of its own; absent for all the others. */
  readonly section?: string;
  readonly policies: readonly TricksterTrafficNode[];
  /** The owner of each policy. It follows from the target through which the policy reaches this rule. */
  readonly levels: readonly TrustLevel[];
  /** Why the rule fails closed, whatever its policies are. */
  readonly refusal?: string;
  /** The policy that closes each backend through its Service, in the order of the backends. Absent if none is closed. */
  readonly closedBackends?: readonly (TricksterTrafficNode | undefined)[];
}

/**
 * The TricksterTrafficPolicies of the cluster. All policies of a target apply. For a field that allows only one
 * value, the oldest policy wins.
 */
export interface TricksterTraffic extends PolicyAttachments<TricksterTrafficNode> {
  /** The keys of the targets whose policies apply to a served HTTPRoute or GRPCRoute. */
  readonly reached: KeySet;
  /** The keys of the targets that have policies, and a served TCP, TLS or UDP route below them. */
  readonly reachedByStreams: KeySet;
  readonly findings: FindingsByPolicy;
  /** Rules without a policy are omitted. */
  readonly rules: RulesByGateway<RuleTraffic>;
}

interface TrafficInput {
  readonly cluster: ClusterSnapshot;
  readonly tables: Tables<Rows>;
  readonly routes: List<ResolvedRoute>;
}

type Reach = 'reached' | 'reachedByStreams';

const NO_TARGETS: readonly string[] = [];

type HttpCarryingRoute = Extract<RouteNode, { kind: 'HTTPRoute' | 'GRPCRoute' }>;

/** Resolves TricksterTrafficPolicies and finds their targets. Unchanged results keep their identity. */
export class TricksterTrafficResolver {
  readonly #nodes: DerivedMap<Rows, TricksterTrafficPolicy, TricksterTrafficNode>;
  readonly #attached = new AttachedPolicies(placementsOf);
  readonly #affected = new AffectedRoutes<RuleTraffic, Reach>('reached', 'reachedByStreams');

  constructor(context: GraphContext) {
    this.#nodes = new DerivedMap((policy, lookup) => resolveTricksterTraffic(policy, { ...context, lookup }));
  }

  resolve({ cluster, tables, routes }: TrafficInput): TricksterTraffic {
    const attached = this.#attached.of(this.#nodes.of(cluster.TricksterTrafficPolicy, tables), cluster);
    const policiesByTarget = attached.byTarget;
    const { rules, reach, findings } = this.#affected.follow(
      policiesByTarget.size > 0 ? routes : [],
      { attached: policiesByTarget },
      (route, gateway) =>
        route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute'
          ? applyToRoute(route, gateway, policiesByTarget)
          : applyToStream(route, gateway, policiesByTarget),
    );
    return { ...attached, ...reach, rules, findings };
  }
}

/**
 * An access policy fails closed. If it names a section that does not exist, the intended one is unknown, so
 * it closes the whole object. A deleted policy does not, because the rule that it names may be gone too.
 */
function placementsOf(
  node: TricksterTrafficNode,
  missing: Missing,
): readonly Placement<TricksterTrafficNode>[] {
  if (node.refused && !node.closes) return [];
  return node.targets.flatMap((target, index) => {
    const absence = missing[index];
    if (absence === undefined) return [{ key: target.key, node }];
    const key = wholeKeyOf(target);
    if (!node.restricts || node.isDeleted || key === target.key) return [];
    const refused = node.refused ?? tricksterTrafficConditions.targetNotFound(absence);
    return [{ key, node: { ...node, closes: true, refused, forStreams: undefined } }];
  });
}

function applyToRoute(
  route: HttpCarryingRoute,
  gateway: string,
  applicable: TricksterTraffic['byTarget'],
): Affected<RuleTraffic, Reach> | undefined {
  const reached = new Set<string>();
  const policiesAt = (key: string): readonly TricksterTrafficNode[] => {
    // A Service has no access controls. A policy that may set any fails closed for the requests that go to the
    // Service.
    const found = (applicable.get(key) ?? []).filter(({ closes }) => closes || !key.startsWith('Service/'));
    if (found.length > 0) reached.add(key);
    return found;
  };
  const applyTo = (listener?: ListenerNode): readonly RuleTraffic[] =>
    route.rules.rules.flatMap(({ index, name, backends }) => {
      const ofGateway = policiesAt(`Gateway/${gateway}`);
      const ofListener = listener ? listenerKeysOf(listener).flatMap(policiesAt) : [];
      const keys = [...targetKeysOf(route), ...(name === undefined ? [] : [`${route.key}/${name}`])];
      const closedBackends = backends.map((backend) => serviceKeysOf(backend).flatMap(policiesAt)[0]);
      const closed = closedBackends.some(Boolean) && { closedBackends };
      const policies = [...new Set([...ofGateway, ...ofListener, ...keys.flatMap(policiesAt)])];
      const levels = policies.map((policy): TrustLevel => {
        if (ofGateway.includes(policy)) return 'gateway';
        if (!ofListener.includes(policy)) return 'route';
        return listener?.owner.kind === 'ListenerSet' ? 'listener-set' : 'gateway';
      });
      return policies.length === 0 && !closed
        ? []
        : [{ index, ...(listener && { section: sectionOf(listener) }), policies, levels, ...closed }];
    });
  const listeners = [
    ...new Set(route.parents.flatMap(({ attached }) => attached.map(({ listener }) => listener))),
  ].filter((one) => one.gateway === gateway);
  const targeted = listeners.filter((one) => hasOwnPolicies(one, applicable));
  const rules = [...applyTo(), ...targeted.flatMap(applyTo)];
  if (reached.size === 0) return undefined;
  const findings = [
    ...rules.flatMap((rule) => [...loginConflictsOf(rule.policies), ...bodyCapsOf(rule, listeners)]),
    ...disabledFiltersOf(route, gateway, rules),
  ];
  return {
    rules,
    reached: [...reached],
    reachedByStreams: NO_TARGETS,
    ...(findings.length > 0 && { findings }),
  };
}

/** The keys of the targets whose policies apply to a listener, least specific first. */
export function targetsAbove(listener: ListenerNode): readonly string[] {
  return [`Gateway/${listener.gateway}`, ...knownListenerKeys(listener)];
}

/**
 * The policies that decide the connections or sessions of a TCP, TLS or UDP listener. For `ssl-passthrough`, those are all
 * policies of the host's Ingresses.
 */
export function addressPoliciesOf(
  listener: ListenerNode,
  applicable: TricksterTraffic['byTarget'],
): readonly TricksterTrafficNode[] {
  const policiesAt = (keys: readonly string[]) => keys.flatMap((key) => applicable.get(key) ?? []);
  const above = policiesAt(targetsAbove(listener)).filter(({ checksAddress }) => checksAddress);
  const ofIngresses = policiesAt(listener.passedHost?.sharedBy.flatMap(ingressKeysOf) ?? []);
  return [...new Set([...above.map((one) => one.forStreams ?? one), ...ofIngresses])];
}

/** A TCP, TLS or UDP route gets its controls from its listeners, so this only records which policies are in use. */
function applyToStream(
  { parents }: RouteNode,
  gateway: string,
  applicable: TricksterTraffic['byTarget'],
): Affected<RuleTraffic, Reach> | undefined {
  const targets = parents
    .flatMap(({ attached }) => attached)
    .flatMap(({ listener }) => (listener.gateway === gateway ? targetsAbove(listener) : []))
    .filter((key) => applicable.has(key));
  return targets.length === 0
    ? undefined
    : { rules: [], reached: NO_TARGETS, reachedByStreams: [...new Set(targets)] };
}

/** Finds the policies that have filters, if the Gateway's class does not allow them. */
function disabledFiltersOf(
  { parents }: HttpCarryingRoute,
  gateway: string,
  rules: readonly RuleTraffic[],
): readonly PolicyFinding[] {
  if (
    parents.some(({ allowsFilters, attached }) => allowsFilters && attached[0]?.listener.gateway === gateway)
  )
    return [];
  return rules.flatMap(({ policies }) =>
    policies.flatMap(({ id, settings }): PolicyFinding[] =>
      settings.filters ? [{ policy: id, type: 'filters-disabled', detail: '' }] : [],
    ),
  );
}

/** Finds the policies that allow a larger body than a port of their rule does. */
function bodyCapsOf(
  { section, policies }: RuleTraffic,
  listeners: readonly ListenerNode[],
): readonly PolicyFinding[] {
  return policies.flatMap(({ id, bodyCaps }) =>
    bodyCaps
      .filter(({ appliesTo }) =>
        listeners.some((one) => (section === undefined || section === sectionOf(one)) && appliesTo(one.port)),
      )
      .map(({ entry }): PolicyFinding => ({ policy: id, type: 'body-cap', detail: entry })),
  );
}

export function hasOwnPolicies(listener: ListenerNode, applicable: TricksterTraffic['byTarget']): boolean {
  return applicable.size > 0 && knownListenerKeys(listener).some((key) => applicable.has(key));
}

const knownListenerKeys = perObject(listenerKeysOf);

function serviceKeysOf({ backend }: BackendNode): readonly string[] {
  if (!('target' in backend)) return [];
  const { namespace, service, portName } = backend.target;
  return [`Service/${namespace}/${service}`, `Service/${namespace}/${service}/${portName}`];
}
