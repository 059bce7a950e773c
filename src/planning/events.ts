import type { Condition } from '../apis/meta.js';
import type { ObjectRef } from '../apis/object-ref.js';

/** Every reason of an Event with its meaning and what to do; docs/reference/conditions.md shows this table. */
export const EVENT_REASONS = {
  Accepted: 'the class is served by this controller',
  AddressNotAssigned: 'the published Service, or the AddressPool, has no address for the Gateway yet',
  AddressNotUsable: 'an address in `spec.addresses` is not one that can be given; the message names it',
  Conflicted: 'an older policy has the target; this one does nothing there',
  EndpointsFailing:
    'all endpoints of a Service fail their health checks or requests; they get requests all the same',
  HostnameConflict: 'a hostname belongs to somebody who was first; the message says to whom',
  IgnoredSetting: 'a key of an ingress-nginx ConfigMap has no effect; the message says what to use instead',
  Invalid: 'the policy has a value that cannot be used',
  InvalidAnnotation:
    'an annotation of an Ingress has a value that cannot be used; it counts as absent, and what it was to guard is closed',
  InvalidCACertificateRef: 'a CA of the policy is missing or unusable',
  InvalidCertificate:
    'a certificate or CA of a listener or Gateway is missing, unusable, or not permitted to be used',
  InvalidKind: 'a reference of the policy names something of a kind that it cannot use',
  InvalidParameters:
    'the parameters of the class cannot be used; none of its Gateways is served until they are fixed',
  NoEndpoints: 'a Service has had no ready pod for half a minute; its share of the requests answers 503',
  NoValidCACertificate: 'no CA of the policy can be used; requests to its target answer 5xx',
  PathConflict: 'an older route, or an earlier rule, has the same match on the same host; it answers',
  PortUnavailable: 'the published Service does not have the port of a listener; add it there',
  PolicyNotApplied:
    'a policy of another product is for the object; what it asks for, such as a login or a limit, does not happen here',
  ProtocolConflict: 'another listener speaks another protocol on the port',
  Rejected: 'something cannot be served as it is written; the message names the field',
  Resolved: 'a problem of which an earlier Event told is over',
  RouteConflict: 'an older route of another kind, or on the same TCP, UDP or TLS port, is served instead',
  ServiceNotFound: 'a Service, or its port, does not exist; its share of the requests answers 500',
  TargetNotFound: 'the target of a policy, the Gateway of a route or the class of a Gateway does not exist',
  TLSSecret:
    'a certificate is served, and somebody should look at it: it has expired, or it is not for the hostname',
  UnsupportedAnnotation:
    'an annotation of an Ingress asks for what is not done here; what it was to guard is closed',
  UnsupportedField: 'the API server knows a field that this version does not; what it asks for is not done',
  UnsupportedFilter: 'a rule has a part that cannot be honoured; its matches answer 500',
} as const;

export type EventReason = keyof typeof EVENT_REASONS;

/** A Kubernetes Event to record when it first appears; it is not repeated while it stays in the plan. */
export interface PlannedEvent {
  readonly object: ObjectRef;
  readonly type: 'Warning' | 'Normal';
  readonly reason: EventReason;
  readonly message: string;
  /** Name of the listener that it is about. */
  readonly part?: string;
}

/** Tells of something that cannot be done, or will not do what its author expects. */
export function warning(object: ObjectRef, reason: EventReason, message: string): PlannedEvent {
  return { object, type: 'Warning', reason, message };
}

/** Says what a condition says. */
export function warningOf(object: ObjectRef, { reason, message }: Condition): PlannedEvent {
  return warning(object, isEventReason(reason) ? reason : 'Rejected', message);
}

function isEventReason(reason: string): reason is EventReason {
  return Object.hasOwn(EVENT_REASONS, reason);
}
