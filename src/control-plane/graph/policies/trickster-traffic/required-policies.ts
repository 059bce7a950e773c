/**
 * Fails closed where a rule names a TricksterTrafficPolicy in an ExtensionRef, or its route does in an annotation, and
 * that policy does not apply to it (invariant 6). The reference only checks: the policy's own targets decide where it
 * applies.
 */
import { absentObject, atField, detailed, type Message } from '../../../../shared/causes/problem-message.js';
import { listDifference } from '../../../../shared/util/collections/differences.js';
import type { List } from '../../../../shared/util/collections/list.js';
import { ingressOfRoute } from '../../../apis/ingress/implied-names.js';
import type { Condition } from '../../../apis/meta.js';
import { REQUIRED_POLICIES } from '../../../apis/ingress/required-policies-annotation.js';
import { DELETED_ROUTE } from '../../../apis/source-gaps.js';
import { ROUTE_PENDING, routeConditions } from '../../conditions/route.js';
import type { RuleNode } from '../../nodes/http-rule.js';
import type { ResolvedRoute, RouteNode } from '../../nodes/route.js';
import { isRequiredPolicyRef } from '../../references/filter-ref.js';
import type { Policies } from '../policies.js';
import {
  type ClosedRoute,
  type Closure,
  policiesAt,
  RuleClosures,
  type RoutesWithPolicies,
  withConditions,
} from '../rule-closures.js';

const ANNOTATION = `metadata.annotations["${REQUIRED_POLICIES}"]`;

interface Requirement {
  /** The index of the rule. */
  readonly index: number;
  /** `namespace/name` of the policy. Undefined for a misspelled annotation, and for an empty one, which usually comes from an unset template variable. */
  readonly id: string | undefined;
  readonly field: string;
}

interface RequiringRoute {
  readonly resolved: ResolvedRoute;
  readonly requirements: readonly Requirement[];
}

/** Checks the requirements of routes. Routes without one cost nothing until they change. */
export class RequiredPolicies {
  readonly #closures = new RuleClosures();
  /** By key of the route. */
  readonly #requiring = new Map<string, RequiringRoute>();
  #routes: List<ResolvedRoute> = [];

  apply(input: RoutesWithPolicies): RoutesWithPolicies {
    this.#follow(input.routes);
    const closed = [...this.#requiring.values()].flatMap((requiring) => {
      if (requiring.resolved.route.isPending === true) return closePending(requiring.resolved);
      const closures = closuresOf(requiring, input.policies);
      if (closures.length === 0) return [];
      const resolved = withConditions(requiring.resolved, closures, routeConditions.requiredPolicyMissing);
      return { resolved, closures };
    });
    return this.#closures.apply(input, closed);
  }

  endGeneration(): void {
    this.#closures.endGeneration();
  }

  #follow(routes: List<ResolvedRoute>): void {
    const { removed, added } = listDifference(this.#routes, routes);
    this.#routes = routes;
    for (const { route } of removed) this.#requiring.delete(route.key);
    for (const resolved of added) {
      const requirements = requirementsOf(resolved.route);
      if (requirements.length > 0 || resolved.route.isPending === true)
        this.#requiring.set(resolved.route.key, { resolved, requirements });
    }
  }
}

/** A pending route requires whatever policy may still arrive. */
function closePending(resolved: ResolvedRoute): ClosedRoute {
  const { route, parents } = resolved;
  const indexes =
    route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute'
      ? route.rules.rules.map(({ index }) => index)
      : [];
  const closures = parents
    .flatMap(({ attached }) => attached)
    .flatMap(({ listener }) => indexes.map((index) => ({ listener, index, reason: ROUTE_PENDING.message })));
  const pending = parents.map((parent) => ({
    ...parent,
    conditions: parent.conditions.map((one) =>
      one.type === 'Accepted' && parent.accepted ? ROUTE_PENDING : one,
    ),
  }));
  return { resolved: { ...resolved, parents: pending }, closures };
}

function requirementsOf(route: RouteNode): readonly Requirement[] {
  if (route.kind !== 'HTTPRoute' && route.kind !== 'GRPCRoute') return [];
  const rules: readonly RuleNode<unknown, unknown>[] = route.rules.rules;
  // The routes of an Ingress have its annotation as ExtensionRefs.
  const isImplied = ingressOfRoute(route.name) !== undefined;
  const named = isImplied ? undefined : route.requiredPolicies?.map((name) => `${route.namespace}/${name}`);
  const annotated = named?.length === 0 ? [undefined] : (named ?? []);
  const misspelled = isImplied ? [] : [route.misspelledRequirement ?? []].flat();
  return rules.flatMap(({ index, filters }) => [
    ...misspelled.map((key) => ({ index, id: undefined, field: `metadata.annotations["${key}"]` })),
    ...annotated.map((id) => ({ index, id, field: ANNOTATION })),
    ...filters.flatMap(({ filter }, position) => {
      if (!isRequiredPolicyRef(filter)) return [];
      const field = isImplied ? ANNOTATION : `spec.rules[${index}].filters[${position}].extensionRef`;
      return [{ index, id: `${route.namespace}/${filter.extensionRef?.name ?? ''}`, field }];
    }),
  ]);
}

function closuresOf({ resolved, requirements }: RequiringRoute, policies: Policies): readonly Closure[] {
  const listeners = resolved.parents.flatMap(({ attached }) => attached.map(({ listener }) => listener));
  return listeners.flatMap((listener) =>
    requirements.flatMap(({ index, id, field }) => {
      if (id === undefined) return [{ listener, index, reason: describeUnnamed(field) }];
      if (id.endsWith(`/${DELETED_ROUTE}`)) {
        const cause = `${DELETED_ROUTE} its removal waits until all sources are current`;
        return [{ listener, index, reason: detailed(cause, { id: 'RouteDeleted' }) }];
      }
      const policy = policiesAt(resolved.route.key, { listener, index }, policies).find(
        (one) => one.id === id,
      );
      if (policy && !policy.refused) return [];
      const problem = describeUnmet(id, policy?.refused, policies);
      return [{ listener, index, reason: atField(field, problem) }];
    }),
  );
}

function describeUnnamed(field: string): Message {
  return field === ANNOTATION
    ? atField(field, 'names no policy: list one, or remove the annotation')
    : detailed(
        atField(field, `is not an annotation that the gateway knows: rename it to ${REQUIRED_POLICIES}`),
        {
          fix: `Rename the annotation to ${REQUIRED_POLICIES}.`,
        },
      );
}

function describeUnmet(id: string, refusedHere: Condition | undefined, policies: Policies): Message {
  const refused = refusedHere ?? policies.tricksterTraffic.policies.get(id)?.node.refused;
  if (!refused) return describeUnattached(id, policies);
  const isUnread = refused.problems?.[0]?.id === 'InvalidManifest';
  return detailed(
    `TricksterTrafficPolicy ${id} is not accepted; see its status`,
    isUnread ? { id: 'InvalidManifest' } : {},
  );
}

function describeUnattached(id: string, { tricksterTraffic }: Policies): Message {
  return tricksterTraffic.policies.has(id)
    ? `TricksterTrafficPolicy ${id} does not apply here; correct its targetRefs or targetSelectors`
    : absentObject('TricksterTrafficPolicy', id);
}
