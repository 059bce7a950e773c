import {
  detailed,
  type Message,
  type ProblemRecord,
  reportedAs,
  type WithMessage,
} from '../../shared/causes/problem-message.js';
import { type ProblemId, PROBLEMS } from '../../shared/causes/object-problems.js';
import type { Condition } from '../apis/meta.js';
import type { ObjectRef } from '../apis/object-ref.js';

const AS_CONDITION = 'See the condition with the same reason.';

/** Every reason of an Event with its meaning and what to do; docs/reference/conditions.md shows this table. */
export const EVENT_REASONS = {
  Accepted: 'This controller serves the class.',
  AddressNotAssigned: AS_CONDITION,
  AddressNotUsable: AS_CONDITION,
  CacheInvalidated:
    'A version has left the Service, so its cached responses are [stale](../guides/rollouts.md).',
  CacheNotBypassed:
    "Users may share personal pages: `bypass.cookies: ['*']` misses OpenID Connect cookies, or a filter sets a lifetime.",
  Conflicted: AS_CONDITION,
  EndpointsFailing:
    'All endpoints of a backend fail health checks or repeated requests, or the backend hangs. They still receive requests.',
  FailingOver: 'The requests for a backend of the route [go to another backend](../guides/failover.md).',
  GrantMissing: AS_CONDITION,
  HighErrorRate:
    'A [high share](../guides/troubleshooting.md#what-status-reports) of the requests for the route, or for one of its backends, got a server error.',
  HostnameConflict: 'An older object owns the hostname. The message identifies the owner.',
  IgnoredSetting:
    'A key of an ingress-nginx ConfigMap has no effect. The message names the replacement, if there is one.',
  Invalid: AS_CONDITION,
  InvalidAnnotation:
    'An annotation of an Ingress, or an entry of the grants of a Namespace, is invalid and ignored. If the annotation restricts access, the affected paths fail closed.',
  InvalidCACertificateRef: AS_CONDITION,
  InvalidCertificate:
    'A certificate or CA of a listener or Gateway is missing, invalid or not permitted by a ReferenceGrant.',
  InvalidKind: AS_CONDITION,
  InvalidParameters: AS_CONDITION,
  NoEffect:
    'A selector of the policy matches nothing, its IP ACL allows every client, it has no settings, or a directive, user or certificate is skipped.',
  NoEndpoints:
    'A backend or authentication service of the route has no ready endpoint. Its share of requests gets 503, or [waits](../guides/scale-to-zero.md).',
  NotGranted: AS_CONDITION,
  NoValidCACertificate: AS_CONDITION,
  PathConflict:
    'An older route or an earlier rule has the same match on the same host and receives the requests.',
  PhaseNotSet: AS_CONDITION,
  PortUnavailable:
    "The published Service does not expose a listener's port, or another Gateway's Service leads to that pod port. Add the port to the published Service.",
  PolicyNotApplied:
    "Another product's policy targets the object. It is not enforced. If it restricts access, the route [fails closed](../migrate/other-gateways.md#access-policies-fail-closed).",
  ProtocolConflict: AS_CONDITION,
  Rejected: 'The field named in the message is invalid or unsupported.',
  Resolved: 'The problem reported by an earlier Event has ended.',
  RouteConflict: 'An older route of another kind, or on the same TCP, UDP or TLS port, is served instead.',
  ServiceNotFound: 'A Service or its port does not exist. Its share of requests gets 500.',
  ServiceNotWritten:
    'The Service of a Gateway or XBackend cannot be created or updated, or keeps a value of another controller. The message has the reason.',
  ServiceRetained:
    'The Service of a Gateway is not in use, but may still be wanted. Delete the Service to release its load balancer.',
  StatusNotWritten:
    "The API server refuses the object's status. The message has the reason, and the write is retried.",
  TargetNotFound: "A policy's target, a route's parent or a Gateway's class does not exist.",
  TLSSecret: 'A served certificate does not cover the hostname, or it or an issuer in its chain has expired.',
  UnsupportedAnnotation:
    'An Ingress annotation is not supported. If it restricts access, the affected paths fail closed.',
  UnsupportedField: 'A field from a newer API version is not supported and is ignored.',
  UnsupportedFilter: 'A rule has an unsupported field or value. Matching requests get 500.',
} as const;

export type EventReason = keyof typeof EVENT_REASONS;
export type WarningReason = EventReason & ProblemId;

/** A Kubernetes Event to record when it first appears; it is not repeated while it stays in the plan. */
export interface PlannedEvent extends WithMessage<ProblemRecord> {
  readonly object: ObjectRef;
  readonly type: 'Warning' | 'Normal';
  readonly reason: EventReason;
  /** Name of the listener that it is about. */
  readonly part?: string;
  /** Of a route's Event: the name of the parent's listener that it is about. `translate` does not print it. */
  readonly listener?: string;
}

/** Reports something that cannot be done, or will not work as its author expects. */
export function warning(
  object: ObjectRef,
  reason: WarningReason,
  message: Message,
  id?: ProblemId,
): PlannedEvent {
  // A condition that only follows from another adds no problem.
  if (typeof message !== 'string' && 'status' in message && !message.problems)
    return { object, type: 'Warning', reason, message: message.message };
  return { object, type: 'Warning', reason, ...reportedAs(reason, id ? detailed(message, { id }) : message) };
}

/** Says what a condition says. */
export function warningOf(object: ObjectRef, condition: Condition): PlannedEvent {
  const reason =
    condition.status === 'True' ? (condition.problems?.[0]?.id ?? condition.reason) : condition.reason;
  return warning(object, isEventReason(reason) ? reason : 'Rejected', condition);
}

function isEventReason(reason: string): reason is WarningReason {
  return Object.hasOwn(EVENT_REASONS, reason) && Object.hasOwn(PROBLEMS, reason);
}
