/**
 * Fails closed where another implementation's policy restricts access (invariant 6). The gateway cannot enforce such a
 * policy, so its targets stay closed until an access control of ours replaces it, or their owner ignores it by name.
 */

import { messageText } from '../../../../shared/causes/problem-message.js';
import { describeObjectKey } from '../../../../shared/formats/object-keys.js';
import type { List } from '../../../../shared/util/collections/list.js';
import type { ClusterSnapshot } from '../../../apis/cluster-snapshot.js';
import { parentRefsOf } from '../../../apis/gateway/default-gateways.js';
import { coversKind, describeForeignPolicy, isOfKong } from '../../../apis/foreign-policy.js';
import type { Listener } from '../../../apis/gateway/listener.js';
import type { ParentRef } from '../../../apis/gateway/references.js';
import type { ObjectsByKind } from '../../../apis/objects.js';
import type { ObjectRef } from '../../../apis/object-ref.js';
import { routeConditions } from '../../conditions/route.js';
import type { Rows } from '../../context.js';
import type { Tables } from '../../memory/lookup.js';
import { StableValues } from '../../memory/memo.js';
import type { RuleNode } from '../../nodes/http-rule.js';
import type { ListenerNode } from '../../nodes/listener-node.js';
import { parentOf } from '../../nodes/listener-set.js';
import type { ResolvedRoute, RouteNode } from '../../nodes/route.js';
import { intersectHostnames } from '../../references/hostname.js';
import { selects } from '../../references/label-selector.js';
import type { Policies } from '../policies.js';
import { type ClosedRoute, type Closure, policiesAt, RuleClosures } from '../rule-closures.js';
import { isExternalAuth } from '../trickster-traffic/late-identities.js';
import type { TricksterTrafficNode } from '../trickster-traffic/trickster-traffic-node.js';
import {
  type ForeignAttachment,
  IGNORE_POLICIES,
  foreignAttachments,
  ignoresPolicy,
  referenceTo,
} from './foreign-targets.js';
import { KongAnnotations, type RouteGuard, RouteGuards } from './route-guards.js';

/** A policy of another implementation that restricts nothing, at an object of ours. */
export interface UnappliedPolicy {
  readonly ref: ObjectRef;
  readonly description: string;
}

interface RestrictionInput {
  readonly cluster: ClusterSnapshot;
  readonly tables: Tables<Rows>;
  readonly routes: List<ResolvedRoute>;
  readonly policies: Policies;
}

interface Restricted extends Pick<RestrictionInput, 'routes' | 'policies'> {
  readonly unappliedPolicies: readonly UnappliedPolicy[];
}

interface Environment extends RestrictionInput {
  readonly attachments: ReadonlyMap<string, readonly ForeignAttachment[]>;
  readonly guards: RouteGuards;
}

/** An access policy as it applies to one route. */
interface Restriction extends RouteGuard {
  /** The Gateway or ListenerSet that it targets; absent if it targets the route. */
  readonly parent?: string;
  /** The only rule that it applies to. */
  readonly rule?: string | undefined;
}

const NONE: readonly UnappliedPolicy[] = [];

export class ForeignRestrictions {
  readonly #closures = new RuleClosures();
  readonly #kongAnnotations = new KongAnnotations();
  readonly #unapplied = new StableValues<readonly UnappliedPolicy[]>();

  apply(input: RestrictionInput): Restricted {
    const { cluster, tables, routes, policies } = input;
    if (!this.#kongAnnotations.existIn(cluster) && (cluster.foreignPolicies ?? []).every(isOfKong))
      return { routes, policies, unappliedPolicies: NONE };
    const attachments = foreignAttachments(cluster, (id) => tables.gateways.has(id));
    const environment = { ...input, attachments, guards: new RouteGuards(cluster) };
    const closed: ClosedRoute[] = [];
    for (const resolved of routes) {
      const closures = closuresOf(resolved, environment);
      if (closures.length > 0) closed.push({ resolved: closeRoute(resolved, closures), closures });
    }
    return {
      ...this.#closures.apply(input, closed),
      unappliedPolicies: this.#unapplied.keep('all', findUnapplied(environment)),
    };
  }

  endGeneration(): void {
    for (const values of [this.#closures, this.#unapplied]) values.endGeneration();
  }
}

function closuresOf({ route, parents }: ResolvedRoute, environment: Environment): readonly Closure[] {
  const { cluster, attachments, guards } = environment;
  const object = cluster[route.kind].get(route.id);
  const ofRoute: readonly Restriction[] = [
    ...(attachments.get(route.key) ?? []).map(({ sectionName, ...guard }) => ({
      ...guard,
      rule: sectionName,
    })),
    ...guards.of(object),
    ...(object ? parentRefsOf(object, cluster.Gateway.values()) : []).flatMap((ref) =>
      ofOtherParent(ref, route, environment),
    ),
  ];
  return parents
    .flatMap(({ attached }) => attached)
    .flatMap(({ listener }) => {
      const gateway = cluster.Gateway.get(listener.gateway);
      const restrictions = [...ofRoute, ...ofListener(listener, environment)].filter(
        ({ policy, parent }) =>
          policy.restriction !== undefined &&
          (parent === undefined || coversKind(policy, route.kind)) &&
          !ignoresPolicy(object, policy) &&
          !(parent !== undefined && ignoresPolicy(gateway, policy)),
      );
      return restrictions.length === 0 ? [] : closeOnListener(route, listener, restrictions, environment);
    });
}

function ofListener(
  { gateway, owner, name }: ListenerNode,
  { attachments }: Environment,
): readonly Restriction[] {
  const own = `${owner.kind}/${owner.namespace}/${owner.name}`;
  return [...new Set([own, `Gateway/${gateway}`])].flatMap((parent) =>
    (attachments.get(parent) ?? [])
      .filter(({ sectionName }) => sectionName === undefined || (parent === own && sectionName === name))
      .map(({ policy }) => ({ policy, parent })),
  );
}

/** During a migration, a route also has its old Gateway as a parent, and that one has the policies. */
function ofOtherParent(
  ref: ParentRef,
  route: RouteNode,
  { cluster, tables, attachments }: Environment,
): readonly Restriction[] {
  const id = `${ref.namespace ?? route.namespace}/${ref.name}`;
  const isSet = ref.kind.endsWith('ListenerSet');
  if (ref.kind !== 'Gateway' && !isSet) return [];
  if ((isSet ? tables.listenerSets : tables.gateways).has(id)) return [];
  const set = isSet ? cluster.ListenerSet.get(id) : undefined;
  const usesListener = listenerTest(ref, isSet ? set : cluster.Gateway.get(id), route, cluster);
  const own = `${ref.kind}/${id}`;
  return [own, ...(set ? [`Gateway/${parentOf(set) ?? ''}`] : [])].flatMap((parent) =>
    (attachments.get(parent) ?? [])
      .filter(({ sectionName }) => (sectionName === undefined || parent === own) && usesListener(sectionName))
      .map(({ policy }) => ({ policy, parent })),
  );
}

/**
 * Tells whether a route can attach to a parent that is not served here: to the named listener, or else to any. If that is
 * unknown, it can.
 */
function listenerTest(
  ref: ParentRef,
  parent: ObjectsByKind['Gateway' | 'ListenerSet'] | undefined,
  route: RouteNode,
  cluster: ClusterSnapshot,
): (name: string | undefined) => boolean {
  const spec = cluster[route.kind].get(route.id)?.spec;
  const hostnames = spec && 'hostnames' in spec ? (spec.hostnames ?? []) : [];
  const listeners = parent?.spec.listeners ?? [];
  const matches = ({ name, port, hostname = '' }: Listener): boolean =>
    (ref.sectionName ?? name) === name &&
    (ref.port ?? port) === port &&
    (hostnames.length === 0 || hostnames.some((one) => intersectHostnames(one, hostname) !== undefined));
  const attaches = (listener: Listener): boolean =>
    matches(listener) && mayAllow(listener, parent?.metadata.namespace, route, cluster);
  return (name) => {
    // If the route names a parent without a matching listener, that listener may just have been moved here.
    if (name === undefined)
      return listeners.some(matches) ? listeners.some(attaches) : spec?.parentRefs?.includes(ref) === true;
    const listener = listeners.find((one) => one.name === name);
    return listener ? attaches(listener) : (ref.sectionName ?? name) === name;
  };
}

/** Returns false only if the listener's protocol or `allowedRoutes` excludes the route in every implementation. */
function mayAllow(
  { protocol, allowedRoutes: { kinds = [], namespaces } }: Listener,
  ownNamespace: string | undefined,
  route: RouteNode,
  cluster: ClusterSnapshot,
): boolean {
  const isHttp = route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute';
  const hasKind =
    kinds.length > 0
      ? kinds.some(({ kind }) => kind === route.kind)
      : !(isHttp ? ['TCP', 'UDP'] : ['HTTP', 'HTTPS']).includes(protocol);
  if (!hasKind) return false;
  if (namespaces.from === 'Same') return route.namespace === ownNamespace;
  const labels = cluster.Namespace.get(route.namespace)?.metadata.labels;
  return (
    namespaces.from !== 'Selector' || !namespaces.selector || !labels || selects(namespaces.selector, labels)
  );
}

function closeOnListener(
  route: RouteNode,
  listener: ListenerNode,
  restrictions: readonly Restriction[],
  { tables, policies }: Environment,
): readonly Closure[] {
  const { authenticatorName } = tables.gateways.get(listener.gateway)?.parameters ?? {};
  if (route.kind !== 'HTTPRoute' && route.kind !== 'GRPCRoute')
    return restrictions.slice(0, 1).map((one) => ({ listener, index: 0, reason: describe(one, route) }));
  if (authenticatorName !== undefined || listener.filters?.some(isExternalAuth) === true) return [];

  const rules: readonly RuleNode<unknown, unknown>[] = route.rules.rules;
  const names = new Set(rules.map(({ name }) => name));
  return rules.flatMap(({ index, name, filters }) => {
    const own = policiesAt(route.key, { listener, index }, policies);
    const uncovered = restrictions.find(
      (one) =>
        (one.ruleIndex ?? index) === index &&
        // If the named rule does not exist, the intended one is unknown.
        (one.rule === undefined || one.rule === name || !names.has(one.rule)) &&
        !own.some((policy) => replaces(policy, one)) &&
        !isMetByHandshake(one, listener),
    );
    return uncovered && !filters.some(isExternalAuth)
      ? [{ listener, index, reason: describe(uncovered, route) }]
      : [];
  });
}

/** A ClientTrafficPolicy restricts by client certificates, which only TLS listeners can request. */
function isMetByHandshake({ policy }: Restriction, { tls }: ListenerNode): boolean {
  return policy.kind === 'ClientTrafficPolicy' && (!tls || tls.clientValidation?.mode === 'require');
}

/** A deny list replaces no allow list, and an address list for a whole Gateway replaces no policy of one route. */
function replaces(
  { settings, targets, closes }: TricksterTrafficNode,
  { policy, parent }: Restriction,
): boolean {
  const { authentication, ipACL, denyHeaders } = settings;
  if (closes || authentication) return true;
  if (parent === undefined && targets.every(({ kind }) => kind === 'Gateway' || kind === 'ListenerSet'))
    return false;
  if (policy.restriction === 'deny-list') return (ipACL ?? denyHeaders) !== undefined;
  return ipACL !== undefined && (ipACL.default ?? (ipACL.allow ? 'deny' : 'allow')) === 'deny';
}

function describe({ policy, parent }: Restriction, route: RouteNode): string {
  const target = parent === undefined ? 'this route' : `its parent ${describeObjectKey(parent)}`;
  const isHttp = route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute';
  const effect = isHttp
    ? 'requests get 500. Add a TricksterTrafficPolicy with authentication or ipACL, or'
    : 'connections are closed. To serve them,';
  return `${describeForeignPolicy(policy)} restricts access to ${target} and cannot be enforced, so ${effect} accept the difference with the annotation ${IGNORE_POLICIES}: ${referenceTo(policy, route.namespace)}`;
}

/** A stream route has no response to fail with, so it is detached. */
function closeRoute(resolved: ResolvedRoute, closures: readonly Closure[]): ResolvedRoute {
  const { route } = resolved;
  const ruleCount =
    route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute' ? route.rules.rules.length : undefined;
  const parents = resolved.parents.map((parent) => {
    const own = closures.filter(({ listener }) => parent.attached.some((one) => one.listener === listener));
    const [first] = own;
    if (!first) return parent;
    const attached =
      ruleCount === undefined
        ? parent.attached.filter((one) => own.every(({ listener }) => listener !== one.listener))
        : parent.attached;
    const indexes = [...new Set(own.map(({ index }) => index))];
    const isWhole = indexes.length >= (ruleCount ?? 1);
    const condition = isWhole
      ? routeConditions.policyNotApplied(first.reason)
      : routeConditions.partiallyInvalid(
          'PolicyNotApplied',
          `Rule ${indexes.join(', ')}: ${messageText(first.reason)}`,
        );
    const others = parent.conditions.filter(({ type }) => type !== condition.type);
    return {
      ...parent,
      attached,
      accepted: parent.accepted && !isWhole,
      conditions: isWhole ? [condition, ...others] : [...others, condition],
    };
  });
  return { ...resolved, parents };
}

function findUnapplied({
  cluster,
  tables,
  routes,
  attachments,
  guards,
}: Environment): readonly UnappliedPolicy[] {
  const owners = [
    ...tables.gateways.values(),
    ...tables.listenerSets.values(),
    ...routes.map(({ route }) => route),
  ];
  const ofAnnotations = routes.flatMap(({ route: { kind, id, ref } }) =>
    guards
      .unacknowledged(cluster[kind].get(id))
      .filter(({ restriction }) => restriction === undefined)
      .map((policy) => ({ ref, description: describeForeignPolicy(policy) })),
  );
  const ofPolicies = owners.flatMap(({ id, ref }) =>
    (attachments.get(`${ref.kind}/${id}`) ?? [])
      .filter(
        ({ policy }) => policy.restriction === undefined && !ignoresPolicy(cluster[ref.kind].get(id), policy),
      )
      .map(({ policy }) => ({ ref, description: describeForeignPolicy(policy) })),
  );
  return [...ofPolicies, ...ofAnnotations];
}
