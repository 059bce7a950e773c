/** Problems that follow from the objects alone: failing conditions, Warning Events and missing addresses. */
import { SOLVER_NAMESPACES } from '../../control-plane/apis/ingress/implied-names.js';
import type { Condition } from '../../control-plane/apis/meta.js';
import type { Problem } from '../management/api/overview.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import type { DesiredStatus, PlannedStatus, StatusPlan } from '../../control-plane/planning/status-plan.js';
import { objectId } from './object-ids.js';

const NO_ADDRESS =
  'Check that the gateway’s Service has a load balancer address. Without a load balancer, change its type to NodePort, or see “Run on bare metal” in the manual.';
const CERTIFICATE = 'Create or correct the Secret: it needs type kubernetes.io/tls, tls.crt and tls.key.';
const NO_BACKEND = 'Create the Service, or correct its name and port in the route.';
const CONFLICT = 'Remove or change one of the conflicting objects. Until then the older one applies.';
const CA = 'Create or correct the referenced object: it needs a PEM certificate in ca.crt.';
const LISTENERS = 'Correct the listeners that the message names. Their conditions give the details.';
const PARENT = 'Correct the problems of the parent Gateway first.';
const OVERLAP = 'Give the listeners distinct hostnames and certificates, or move one to another port.';
const FIELD =
  'Change the field in the message to a supported value, or remove it. trickster-gateway validate checks the file before you apply it.';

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
  ['InvalidClientCertificateRef', CERTIFICATE],
  ['InvalidCACertificateRef', CA],
  ['NoValidCACertificate', CA],
  ['InvalidCACertificateKind', 'Put the CA into a ConfigMap or a Secret, and refer to that.'],
  ['OverlappingHostnames', OVERLAP],
  ['OverlappingCertificates', OVERLAP],
  [
    'ConfigurationChanged',
    'Remove AllowInsecureFallback, unless clients without a valid certificate may connect.',
  ],
  ['Invalid', FIELD],
  ['Rejected', FIELD],
  ['UnsupportedValue', FIELD],
  ['UnsupportedFilter', FIELD],
  ['UnsupportedField', 'Remove the field, or upgrade the gateway to a version that supports it.'],
  ['IncompatibleFilters', 'Remove one of the filters, or move it to a rule of its own.'],
  [
    'InvalidParameters',
    'Create or correct the ConfigMap in parametersRef of the class. A Gateway cannot have parameters of its own.',
  ],
  ['UnsupportedAddress', 'Use the type IPAddress or Hostname in spec.addresses.'],
  [
    'PartiallyAssigned',
    'Remove the listed entries from spec.addresses, or use a class that can provide them.',
  ],
  ['SharedAddress', 'To separate the Gateways, use a class with addressing: service.'],
  [
    'UnsupportedProtocol',
    'Use a supported protocol in the listener or in the Service’s appProtocol. A backend with TLS needs a BackendTLSPolicy.',
  ],
  [
    'InvalidKind',
    'Correct the group and kind of the reference, such as Service for a backend or ConfigMap for a CA.',
  ],
  ['InvalidRouteKinds', 'List only kinds in allowedRoutes.kinds that the listener’s protocol supports.'],
  ['InvalidListenerFilterRef', 'Create the Service of the listener’s filter, or correct its name and port.'],
  ['ListenersNotValid', LISTENERS],
  ['ListenersNotResolved', LISTENERS],
  ['NotAllowed', 'Allow this namespace in spec.allowedListeners of the Gateway.'],
  ['ParentNotAccepted', PARENT],
  ['ParentNotProgrammed', PARENT],
  [
    'Pending',
    'If this lasts, look in the gateway’s log for a rejected configuration or a port that cannot be opened.',
  ],
  ['Unavailable', 'Free the UDP port and use a runtime with QUIC, or turn off HTTP/3.'],
  ['CacheNotFound', 'Define the cache under caches in the configuration file, or correct cacheName.'],
  ['RefNotFound', 'Create or correct the ConfigMap or Secret, in the namespace of the policy.'],
  ['NotAccepted', 'Correct the error in the policy’s Accepted condition.'],
  [
    'Closed',
    'Correct the error in the policy’s Accepted condition. Until then its targets respond with 500.',
  ],
  ['NotClaimed', 'Target an object that a route of this gateway uses, or delete the policy.'],
  ['NoEffect', 'Correct the field in the message, or delete the policy. A key without a value is ignored.'],
  ['NotCaching', 'Add handler: proxycache to the policy.'],
  ['NoSettings', 'Add settings, such as handler: proxycache, or delete the policy.'],
  ['Overridden', 'Change the more specific policies instead, or delete this one.'],
  [
    'ListenerLimit',
    'Lower requestBody.maxSize, or raise max_request_body_size_bytes in the configuration file.',
  ],
  ['NoAudienceOrClaim', 'Set audiences or requiredClaims in the policy.'],
  ['NoValues', 'List the accepted values of the required claim.'],
  ['NoIssuerOrTenant', 'Set issuer in the policy, or require the claim tid.'],
  ['EndpointsFailing', 'Check the backend’s logs, and the health check in its policy.'],
  ['IgnoredSetting', 'Remove the key from the ConfigMap, and use the replacement if the message names one.'],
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
  ['IdentityNotAvailable', 'Move ExternalAuth from the backendRef to the filters of the rule.'],
  ['FilterNotFound', 'Create or correct the TricksterFilter in the namespace of the route.'],
  ['FiltersDisabled', 'Set the class parameter filters to true, or remove the filter.'],
  ['CallFailed', 'Correct the filter at the line in the message, and check it with test-filter.'],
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
  return FIXES.get(reason) ?? `Look up the reason ${reason} in the manual’s page “Conditions and Events”.`;
}
