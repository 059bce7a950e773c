import {
  atField,
  detailed,
  type Message,
  messageText,
  prefixed,
} from '../../shared/causes/problem-message.js';
import { collect } from '../../shared/util/collections/collections.js';
import { perObject } from '../../shared/util/lazy.js';
import type { Condition } from '../apis/meta.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { describeListener } from '../graph/conflicts/listener-conflicts.js';
import type { Graph, ResolvedGateway, ResolvedListener, ResolvedListenerSet } from '../graph/graph.js';
import { HOSTS_ANNOTATION } from '../graph/host-grants/grant-annotation.js';
import type { NamespaceGrants } from '../graph/host-grants/grant-table.js';
import { lacksGrant, type ListenerNode } from '../graph/nodes/listener-node.js';
import {
  describeFaults,
  describeRefusals,
  type HostRefusal,
  type ResolvedRoute,
} from '../graph/nodes/route.js';
import type { WithIgnoredFields } from '../graph/nodes/unsupported-fields.js';
import { isCertified } from '../graph/references/certified-hosts.js';
import { coversHostname } from '../graph/references/hostname.js';
import { type WarningReason, type PlannedEvent, warning, warningOf } from './events.js';

/** Everything a pass could not do with an object is a Warning on it. Those of routes are for {@link routeEvents}. */
export function planEvents(graph: Graph): readonly PlannedEvent[] {
  return [
    ...[...graph.classes, ...graph.policies.traffic.filter(({ gateways }) => gateways.length > 0)].flatMap(
      ignoredFieldEvents,
    ),
    ...graph.classes.map(({ ref, accepted }) => classEvent(ref, accepted)),
    ...graph.gateways.flatMap(gatewayEvents),
    ...collect(graph.listenerSets, listenerSetEvents),
    ...collect(graph.hostGrants?.namespaceGrants.values() ?? [], skippedGrantEvents),
    ...graph.unappliedPolicies.map(({ ref, description }) =>
      warning(
        ref,
        'PolicyNotApplied',
        `${description} targets this ${ref.kind} but is not enforced, because trickster-gateway does not support it`,
        'ForeignPolicyIgnored',
      ),
    ),
    ...graph.nearMisses.map(({ ref, message }) => warning(ref, 'TargetNotFound', message)),
    ...graph.policies.traffic.flatMap(({ ref, accepted, gateways }) =>
      accepted.status === 'True' || gateways.length === 0 ? [] : [warningOf(ref, accepted)],
    ),
  ];
}

const skippedGrantEvents = perObject(({ ref, problems }: NamespaceGrants): readonly PlannedEvent[] =>
  problems.map((problem) => {
    const message = atField(`metadata.annotations["${HOSTS_ANNOTATION}"]`, problem);
    return warning(ref, 'InvalidAnnotation', detailed(message, { effect: 'ignored' }));
  }),
);

function classEvent(object: ObjectRef, accepted: Condition): PlannedEvent {
  if (accepted.status !== 'True') return warningOf(object, accepted);
  return { object, type: 'Normal', reason: 'Accepted', message: accepted.message };
}

function gatewayEvents({ node, accepted, address, listeners }: ResolvedGateway): readonly PlannedEvent[] {
  const events = listeners.flatMap((listener) => listenerEvents(node.ref, listener));
  if (accepted.status !== 'True') events.push(warning(node.ref, 'Rejected', accepted));
  if (address.problem && !node.refused) events.push(warningOf(node.ref, address.problem));
  if (address.unassigned !== undefined) events.push(warning(node.ref, 'Rejected', address.unassigned));
  for (const key of address.service ? Object.keys(node.infrastructure.annotations) : []) {
    if (address.service?.annotations[key] !== undefined) continue;
    const message = `Annotation ${key} is not put on the Service unless service_annotations of the GatewayClass lists it`;
    events.push(warning(node.ref, 'Rejected', message, 'AnnotationNotCopied'));
  }
  for (const key of address.notInherited ?? []) {
    const message = detailed(
      `Annotation ${key} of the published Service is not inherited, because it may identify one load balancer. If it restricts access or selects a private address, set an equivalent in spec.infrastructure.annotations`,
      { field: 'spec.infrastructure.annotations' },
    );
    events.push(warning(node.ref, 'Rejected', message, 'AnnotationNotCopied'));
  }
  if (node.unresolved) events.push(warning(node.ref, 'InvalidCertificate', node.unresolved));
  return [...events, ...ignoredFieldEvents(node)];
}

const listenerSetEvents = perObject(({ node, accepted, listeners }: ResolvedListenerSet) => {
  const events = listeners.flatMap((listener) => listenerEvents(node.ref, listener));
  if (accepted.status !== 'True') events.push(warning(node.ref, 'Rejected', accepted));
  return [...events, ...ignoredFieldEvents(node)];
});

/** The API server knows fields that this version does not. */
export function ignoredFieldEvents({
  ref,
  ignoredFields = [],
}: WithIgnoredFields & { readonly ref: ObjectRef }): readonly PlannedEvent[] {
  if (ignoredFields.length === 0) return [];
  const message = detailed(
    `This version does not support ${ignoredFields.join(', ')}; the setting is ignored`,
    { field: ignoredFields[0] ?? '' },
  );
  return [warning(ref, 'UnsupportedField', message)];
}

const CERTIFICATE_REASONS: ReadonlySet<string> = new Set([
  'InvalidCertificateRef',
  'InvalidCACertificateRef',
  'InvalidCACertificateKind',
  'RefNotPermitted',
]);

function listenerEvents(object: ObjectRef, { node, verdict, unreachable }: ResolvedListener): PlannedEvent[] {
  const say = (reason: WarningReason, message: Message): PlannedEvent => ({
    ...warning(object, reason, message),
    message: `Listener ${node.name}: ${messageText(message)}`,
    part: node.name,
  });
  const events: PlannedEvent[] = [];
  if (verdict) events.push(say(verdict.reason, verdict.accepted));
  if (unreachable) events.push(say('PortUnavailable', unreachable));
  if (node.notAccepted)
    events.push(say(node.notAccepted.reason === 'NotGranted' ? 'NotGranted' : 'Rejected', node.notAccepted));
  if (node.grant?.detected) events.push(say('GrantMissing', node.grant.detected));
  if (node.unresolved) {
    const { reason } = node.unresolved;
    events.push(say(CERTIFICATE_REASONS.has(reason) ? 'InvalidCertificate' : 'Rejected', node.unresolved));
  }
  if (!verdict && !lacksGrant(node))
    events.push(...certificateConcerns(node).map((concern) => say('TLSSecret', concern)));
  return events;
}

export function routeEvents(resolved: ResolvedRoute): readonly PlannedEvent[] {
  const { route, parents, refusals } = resolved;
  const events = [...ignoredFieldEvents(route), ...uncertifiedHostEvents(resolved)];
  if (route.rules.faults.length > 0)
    events.push(
      warning(route.ref, 'UnsupportedFilter', prefixed('Dropped', describeFaults(route.rules), ' ')),
    );
  const references = parents.flatMap(({ conditions }) =>
    conditions.filter(({ type, status }) => type === 'ResolvedRefs' && status === 'False'),
  );
  for (const unresolved of references) {
    const reason = unresolved.reason === 'BackendNotFound' ? 'ServiceNotFound' : 'Rejected';
    events.push(warning(route.ref, reason, unresolved));
  }
  events.push(...lostHostEvents(route.ref, refusals));
  const repeated = parents.flatMap(({ conditions }) =>
    conditions.filter(({ reason }) => ['PolicyNotApplied', 'NotGranted', 'GrantMissing'].includes(reason)),
  );
  events.push(...repeated.map((condition) => warningOf(route.ref, condition)));
  for (const { conditions } of parents) {
    const [condition] = conditions;
    const isWildcard = condition?.reason === 'NotAllowedByListeners' && refusals.length > 0;
    if (condition?.status === 'False' && !isWildcard && !OWN_EVENT.has(condition.reason)) {
      events.push(warning(route.ref, 'Rejected', condition));
    }
  }
  return events;
}

function lostHostEvents(object: ObjectRef, refusals: readonly HostRefusal[]): readonly PlannedEvent[] {
  const toOtherKind = refusals.filter(({ reason }) => reason === 'RouteConflict');
  const toOthers = refusals.filter(({ reason }) => reason !== 'RouteConflict' && reason !== 'NotGranted');
  return [
    ...(toOthers.length > 0 ? [warning(object, 'HostnameConflict', describeRefusals(toOthers))] : []),
    ...(toOtherKind.length > 0 ? [warning(object, 'RouteConflict', describeRefusals(toOtherKind))] : []),
  ];
}

/** Reasons that another Event reports already. */
const OWN_EVENT: ReadonlySet<string> = new Set([
  'HostnameConflict',
  'NotGranted',
  'PolicyNotApplied',
  'RouteConflict',
  'UnsupportedValue',
  'IncompatibleFilters',
]);

/** Problems that need attention although the listener is served. */
function certificateConcerns(node: ListenerNode): readonly Message[] {
  const concerns = (node.tls?.certificates ?? []).flatMap((one) => one.warning ?? []);
  return isCovered(node, node.hostname)
    ? concerns
    : [...concerns, `No certificate covers ${node.hostname}, so clients will reject the connection`];
}

/** About hostnames of a route for which its listener has no certificate, unless they are the listener's own. */
function uncertifiedHostEvents({ route, parents }: ResolvedRoute): readonly PlannedEvent[] {
  const attachments = parents.flatMap(({ attached }) => attached);
  // The most specific listener of a port gets the handshake.
  const hasCloserListener = ({ gateway, port, hostname: own }: ListenerNode, hostname: string): boolean =>
    attachments.some(
      ({ listener: other }) =>
        other.gateway === gateway &&
        other.port === port &&
        other.hostname !== own &&
        coversHostname(own, other.hostname) &&
        coversHostname(other.hostname, hostname),
    );
  return attachments.flatMap(({ listener, hostnames }) => {
    const uncovered = hostnames.filter(
      (hostname) =>
        hostname !== listener.hostname &&
        !isCovered(listener, hostname) &&
        !hasCloserListener(listener, hostname),
    );
    if (uncovered.length === 0) return [];
    const message = `No certificate of ${describeListener(listener)} covers ${uncovered.join(', ')}, so clients will reject the connection`;
    return [{ ...warning(route.ref, 'TLSSecret', message), listener: listener.name }];
  });
}

/** Also true when there is nothing to cover, or no certificate at all, which is reported as such. */
function isCovered({ tls }: ListenerNode, hostname: string): boolean {
  if (tls?.mode !== 'terminate' || tls.certificates.length === 0 || hostname === '') return true;
  return isCertified(hostname, tls.certificates);
}
