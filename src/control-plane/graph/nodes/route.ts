import {
  detailed,
  joinMessages,
  type Message,
  messageText,
  prefixed,
} from '../../../shared/causes/problem-message.js';
import type { ProblemId } from '../../../shared/causes/object-problems.js';
import type { WildcardKind } from '../../apis/ingress/implied-names.js';
import type { Condition } from '../../apis/meta.js';
import type { AttachedListener, ParentNode } from './attachment.js';
import { grantConditions } from '../conditions/host-grants.js';
import { routeConditions } from '../conditions/route.js';
import type { GrpcRulesNode } from './grpc-route.js';
import { printHostname } from '../references/hostname.js';
import type { HttpRulesNode } from './http-route.js';
import type { RulesVerdict } from './http-rule.js';
import type { Aged } from '../conflicts/aged.js';
import type { ObjectRef, ParentReference } from '../../apis/object-ref.js';
import type { StreamRulesNode } from './stream-route.js';
import type { WithIgnoredFields } from './unsupported-fields.js';
import { sortedBy } from '../../../shared/util/collections/collections.js';

/** A route of one of our Gateways, before it is compared with other routes. */
export type RouteNode = RouteBase &
  (
    | { readonly kind: 'HTTPRoute'; readonly rules: HttpRulesNode }
    | { readonly kind: 'GRPCRoute'; readonly rules: GrpcRulesNode }
    | { readonly kind: 'TLSRoute' | 'TCPRoute' | 'UDPRoute'; readonly rules: StreamRulesNode }
  );

/** The fields that routes of all kinds share. */
export interface RouteBase extends Aged, WithIgnoredFields {
  /** `HTTPRoute/namespace/name`. */
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly hasHostnames: boolean;
  readonly wildcardKind?: WildcardKind;
  /** The other namespaces that may respond to ACME challenges for its hostnames. */
  readonly solverNamespaces?: readonly string[];
  /** It is new and attached, but refuses its requests until its policies can have arrived. */
  readonly isPending?: boolean;
  /** The names in the annotation `required-policies`. */
  readonly requiredPolicies?: readonly string[];
  /** The key of an annotation that resembles `required-policies`, if the route lacks that one. */
  readonly misspelledRequirement?: string;
  readonly parents: readonly ParentNode[];
}

export interface ListenerHost {
  /** Key of the listener. */
  readonly listener: string;
  readonly hostname: string;
}

/** A hostname that a route does not get on a listener. */
export interface HostRefusal extends ListenerHost {
  readonly reason: 'HostnameConflict' | 'NotAllowedByListeners' | 'NotGranted' | 'RouteConflict';
  readonly message: string;
  readonly problem?: ProblemId;
  /** The refusal also applies to an ACME solver that the listeners and routes on its port trust. */
  readonly isFinal?: boolean;
}

/** A route with the results of conflict resolution. */
export interface ResolvedRoute {
  readonly route: RouteNode;
  readonly parents: readonly ResolvedParent[];
  readonly refusals: readonly HostRefusal[];
}

interface ResolvedParent {
  readonly ref: ParentReference;
  readonly accepted: boolean;
  readonly conditions: readonly Condition[];
  /** The listeners that serve its rules, even if all rules are invalid and respond with 500. */
  readonly attached: readonly AttachedListener[];
}

/** @param hidden the hostnames that a more specific listener gets. The route stays attached and accepted without them. */
export function resolveRoute(
  route: RouteNode,
  refusals: readonly HostRefusal[],
  hidden: readonly ListenerHost[],
): ResolvedRoute {
  const parents = route.parents.map((parent) => {
    const resolved = resolveParent(parent, verdictAt(parent, route.rules), refusals);
    return hidden.length === 0
      ? resolved
      : { ...resolved, attached: withoutHosts(hidden, resolved.attached) };
  });
  return { route, parents, refusals };
}

function verdictAt({ allowsFilters }: ParentNode, rules: RulesVerdict): RulesVerdict {
  return allowsFilters ? rules : (rules.withoutFilters ?? rules);
}

function resolveParent(
  parent: ParentNode,
  rules: RulesVerdict,
  refusals: readonly HostRefusal[],
): ResolvedParent {
  const attached = withoutRefused(parent.attached, refusals);
  const refused = parent.refused ?? (attached.length === 0 ? lostAll(parent, refusals) : undefined);
  const accepted = refused ?? evaluate(rules);
  const endsTls = attached.some(({ listener }) => listener.tls?.mode === 'terminate');
  const unresolved = (endsTls ? rules.unresolvedAfterTls : undefined) ?? rules.unresolved;
  const conditions = [accepted, unresolved ?? routeConditions.resolvedRefs()];
  if (!refused && rules.faults.length > 0 && !rules.nothingLeft) conditions.push(partiallyInvalid(rules));
  if (parent.notGranted) conditions.push(parent.notGranted);
  return { ref: parent.ref, accepted: accepted.status === 'True', conditions, attached };
}

function withoutRefused(
  attached: readonly AttachedListener[],
  refusals: readonly HostRefusal[],
): readonly AttachedListener[] {
  if (refusals.length === 0) return attached;
  return withoutHosts(refusals, attached).filter(({ hostnames }) => hostnames.length > 0);
}

export function withoutHosts(
  hosts: readonly ListenerHost[],
  attached: readonly AttachedListener[],
): readonly AttachedListener[] {
  return attached.map(({ listener, hostnames }) => ({
    listener,
    hostnames: hostnames.filter(
      (hostname) => !hosts.some((one) => one.listener === listener.key && one.hostname === hostname),
    ),
  }));
}

/** The reason that all hosts have in common, else HostnameConflict. */
function lostAll({ attached }: ParentNode, refusals: readonly HostRefusal[]): Condition {
  const relevant = refusals.filter((one) => attached.some(({ listener }) => listener.key === one.listener));
  const message = describeRefusals(relevant);
  const [reason, ...others] = new Set(relevant.map((one) => one.reason));
  if (others.length > 0) return routeConditions.hostnameConflict(message);
  if (reason === 'NotGranted') return grantConditions.notAccepted(message);
  if (reason === 'RouteConflict') return routeConditions.routeConflict(message);
  return reason === 'NotAllowedByListeners'
    ? routeConditions.notAllowedByListeners(message)
    : routeConditions.hostnameConflict(message);
}

/** Lists each hostname once, with its owner. */
export function describeRefusals(refusals: readonly HostRefusal[]): Message {
  const all = refusals.map(({ hostname, message, reason, problem: id = reason }) =>
    detailed(`Hostname ${printHostname(hostname)} ${message}`, { id, field: 'spec.hostnames' }),
  );
  return joinMessages(sortedBy(all, messageText));
}

function evaluate(rules: RulesVerdict): Condition {
  if (!rules.nothingLeft) return routeConditions.accepted();
  const message = describeFaults(rules);
  return rules.faults.every(({ reason }) => reason === 'IncompatibleFilters')
    ? routeConditions.incompatibleFilters(message)
    : routeConditions.unsupportedValue(message);
}

function partiallyInvalid(rules: RulesVerdict): Condition {
  const [first] = rules.faults;
  return routeConditions.partiallyInvalid(first?.reason ?? 'UnsupportedValue', describeFaults(rules));
}

/** `Rule 0: matches[0].path: …; Rule 3: filters: …`. */
export function describeFaults({ faults }: RulesVerdict): Message {
  return joinMessages(
    faults.map(({ index, cause }) =>
      detailed(prefixed(`Rule ${index}`, cause), { field: `spec.rules[${index}]` }),
    ),
  );
}
