/** Problems that follow from the objects alone: failing conditions, Warning Events and missing addresses. */
import { SOLVER_NAMESPACES } from '../../control-plane/apis/ingress/implied-names.js';
import type { Condition } from '../../control-plane/apis/meta.js';
import type { Problem } from '../management/api/overview.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import type { DesiredStatus, PlannedStatus, StatusPlan } from '../../control-plane/planning/status-plan.js';
import { objectId } from './object-ids.js';

const NO_ADDRESS =
  'Check that the gateway’s Service has a load balancer address. Without a load balancer, create an AddressPool.';
const CERTIFICATE = 'Create or correct the Secret: it needs type kubernetes.io/tls, tls.crt and tls.key.';
const NO_BACKEND = 'Create the Service, or correct its name and port in the route.';
const CONFLICT = 'Remove or change one of the conflicting objects. Until then the older one applies.';

/** By the reason of a condition or Event. */
const FIXES = new Map([
  ['AddressNotAssigned', NO_ADDRESS],
  ['NotAssigned', NO_ADDRESS],
  [
    'AddressNotUsable',
    'Give the Gateway a class that can provide the address (addressing: service or pool), or remove the request.',
  ],
  ['BackendNotFound', NO_BACKEND],
  ['ServiceNotFound', NO_BACKEND],
  ['RefNotPermitted', 'Add a ReferenceGrant in the namespace of the referenced object.'],
  ['InvalidCertificateRef', CERTIFICATE],
  ['InvalidCertificate', CERTIFICATE],
  ['TLSSecret', 'Put a valid certificate for this hostname into the Secret.'],
  [
    'InvalidCACertificateRef',
    'Create or correct the referenced object: it needs a PEM certificate in ca.crt.',
  ],
  ['NoMatchingParent', 'Set sectionName and port in parentRefs to those of a listener of the Gateway.'],
  ['NoMatchingListenerHostname', 'Use a hostname that the listener’s hostname covers.'],
  ['NotAllowedByListeners', 'Allow the route’s namespace and kind in allowedRoutes of the listener.'],
  ['TargetNotFound', 'Create the target, or correct the name in the reference.'],
  ['PortUnavailable', 'Free the port, add it to the gateway’s Service, or give the listener another port.'],
  ['InvalidAnnotation', 'Correct or remove the annotation.'],
  ['UnsupportedAnnotation', 'Follow the message, or replace the annotation with a policy.'],
  [
    'PolicyNotApplied',
    'Replace that policy with a TricksterTrafficPolicy, or list it in the annotation trickstercache.org/ignore-policies.',
  ],
  ['NothingStored', 'Change the backend’s response headers or the policy, as the message describes.'],
]);

/** Conditions that do not keep requests from being served. */
const WARNING_TYPES: ReadonlySet<string> = new Set([
  'OverlappingTLSConfig',
  'InsecureFrontendValidationMode',
  'Effective',
]);
/** Reasons that only repeat what another condition of the object says. */
const CONSEQUENCES: ReadonlySet<string> = new Set([
  'ListenersNotValid',
  'ListenersNotResolved',
  'NotAccepted',
  'Pending',
  'Closed',
  'Invalid',
]);

export function objectProblems(statuses: StatusPlan, events: readonly PlannedEvent[]): readonly Problem[] {
  const ofStatuses = statuses.flatMap((planned) => [
    ...conditionProblems(planned),
    ...addressProblems(planned),
  ]);
  const failing = new Map(
    statuses.flatMap(({ object, status }) => {
      const faults = faultsOf(status);
      return faults.length > 0 ? [[objectId(object), faults] as const] : [];
    }),
  );
  const ofEvents = events
    // Missing endpoints are reported from the configuration, without the Event's delay.
    .filter(({ type, reason }) => type === 'Warning' && reason !== 'NoEndpoints')
    .filter(
      ({ object, message }) =>
        !failing.get(objectId(object))?.some((fault) => message.includes(fault.message)),
    )
    .map(({ object, reason, message }): Problem => ({
      severity: reason === 'InvalidCertificate' || reason === 'Rejected' ? 'error' : 'warning',
      subject: objectId(object),
      cause: message,
      fix: fixFor(reason, message),
    }));
  return [...ofStatuses, ...ofEvents];
}

function conditionProblems({ object, status }: PlannedStatus): readonly Problem[] {
  const faults = faultsOf(status);
  const causes = faults.filter(({ reason }) => !CONSEQUENCES.has(reason));
  // One cause often shows in several conditions, and on several parents.
  const distinct = new Map(
    (causes.length > 0 ? causes : faults).map((fault) => [fault.part + fault.message, fault]),
  );
  return [...distinct.values()].map(({ type, reason, message, part }) => ({
    severity: WARNING_TYPES.has(type) ? 'warning' : 'error',
    subject: objectId(object),
    cause: `${part}${message}`,
    fix: fixFor(reason, message),
    // The status of an Ingress has no conditions.
    isCondition: status.shape !== 'ingress',
  }));
}

function addressProblems({ object, status }: PlannedStatus): readonly Problem[] {
  if (status.shape !== 'ingress' || status.addresses.length > 0) return [];
  return [
    { severity: 'warning', subject: objectId(object), cause: 'The Ingress has no address.', fix: NO_ADDRESS },
  ];
}

function faultsOf(status: DesiredStatus): readonly (Condition & { readonly part: string })[] {
  const of = (conditions: readonly Condition[], part = '') =>
    conditions.filter(isBad).map((condition) => ({ ...condition, part }));
  if (status.shape === 'route') return status.parents.flatMap(({ conditions }) => of(conditions));
  if (status.shape === 'policy') return status.ancestors.flatMap(({ conditions }) => of(conditions));
  const listeners = 'listeners' in status ? status.listeners : [];
  return [
    ...of(status.conditions),
    ...listeners.flatMap(({ name, conditions }) => of(conditions, `Listener ${name}: `)),
  ];
}

function fixFor(reason: string, message: string): string {
  if (message.includes(SOLVER_NAMESPACES))
    return 'Move the Certificate, or have the owner of the host add the annotation in the message.';
  if (message.includes('which another namespace owns'))
    return 'Use a hostname outside that wildcard, or have its owner narrow it. The class parameter cross_namespace_paths lets namespaces share it.';
  if (reason.includes('Conflict')) return CONFLICT;
  return FIXES.get(reason) ?? `Correct what the message names. The reason is ${reason}.`;
}
