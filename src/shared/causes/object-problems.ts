/** What can be wrong with an object, what that means for its requests, and the fix. `status` and `validate` read this table. */

/**
 * - `closed`: some or all requests fail.
 * - `degraded`: requests are served, but not quite as written.
 * - `ignored`: a setting has no effect.
 */
export type ProblemEffect = 'closed' | 'degraded' | 'ignored';

export interface ObjectProblem {
  readonly effect: ProblemEffect;
  readonly fix: string;
}

const closed = (fix: string): ObjectProblem => ({ effect: 'closed', fix });
const degraded = (fix: string): ObjectProblem => ({ effect: 'degraded', fix });
const ignored = (fix: string): ObjectProblem => ({ effect: 'ignored', fix });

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
const BY_REASON = {
  AddressNotAssigned: closed(NO_ADDRESS),
  AddressNotUsable: closed(
    'Give the Gateway a class that can provide the address (addressing: service or pool), or remove the request.',
  ),
  BackendNotFound: closed(NO_BACKEND),
  CacheNotBypassed: degraded(
    'In the cache policy, list the login cookies in bypass.cookies, or set key.authenticated.',
  ),
  CacheNotFound: degraded('Define the cache under caches in the configuration file, or correct cacheName.'),
  CallFailed: closed('Correct the filter at the line in the message, and check it with test-filter.'),
  Closed: closed(
    'Correct the error in the policy’s Accepted condition. Until then its targets respond with 500.',
  ),
  ConfigurationChanged: degraded(
    'Remove AllowInsecureFallback, unless clients without a valid certificate may connect.',
  ),
  Conflicted: ignored(CONFLICT),
  EndpointsFailing: degraded('Check the backend’s logs, and the health check in its policy.'),
  FilterNotFound: closed('Create or correct the TricksterFilter in the namespace of the route.'),
  FiltersDisabled: closed('Set the class parameter filters to true, or remove the filter.'),
  HostnameConflict: closed(CONFLICT),
  IdentityNotAvailable: closed('Move ExternalAuth from the backendRef to the filters of the rule.'),
  IgnoredSetting: ignored(
    'Remove the key from the ConfigMap, and use the replacement if the message names one.',
  ),
  IncompatibleFilters: closed('Remove one of the filters, or move it to a rule of its own.'),
  Invalid: closed(FIELD),
  InvalidAnnotation: degraded('Correct or remove the annotation.'),
  InvalidCACertificateKind: closed('Put the CA into a ConfigMap or a Secret, and refer to that.'),
  InvalidCACertificateRef: closed(CA),
  InvalidCertificate: degraded(CERTIFICATE),
  InvalidCertificateRef: closed(CERTIFICATE),
  InvalidClientCertificateRef: closed(CERTIFICATE),
  InvalidKind: closed(
    'Correct the group and kind of the reference, such as Service for a backend or ConfigMap for a CA.',
  ),
  InvalidListenerFilterRef: closed(
    'Create the Service of the listener’s filter, or correct its name and port.',
  ),
  InvalidParameters: closed(
    'Create or correct the ConfigMap in parametersRef of the class. A Gateway cannot have parameters of its own.',
  ),
  InvalidRouteKinds: closed('List only kinds in allowedRoutes.kinds that the listener’s protocol supports.'),
  ListenerLimit: degraded(
    'Lower requestBody.maxSize, or raise max_request_body_size_bytes in the configuration file.',
  ),
  ListenersNotResolved: closed(LISTENERS),
  ListenersNotValid: closed(LISTENERS),
  NoAudienceOrClaim: degraded('Set audiences or requiredClaims in the policy.'),
  NoEffect: ignored(
    'Correct the field in the message, or delete the policy. A key without a value is ignored.',
  ),
  NoIssuerOrTenant: degraded('Set issuer in the policy, or require the claim tid.'),
  NoMatchingListenerHostname: closed('Use a hostname that the listener’s hostname covers.'),
  NoMatchingParent: closed('Set sectionName and port in parentRefs to those of a listener of the Gateway.'),
  NoSettings: ignored('Add settings, such as handler: proxycache, or delete the policy.'),
  NoValidCACertificate: closed(CA),
  NoValues: degraded('List the accepted values of the required claim.'),
  NotAccepted: closed('Correct the error in the policy’s Accepted condition.'),
  NotAllowed: closed('Allow this namespace in spec.allowedListeners of the Gateway.'),
  NotAllowedByListeners: closed('Allow the route’s namespace and kind in allowedRoutes of the listener.'),
  NotAssigned: closed(NO_ADDRESS),
  NotCaching: ignored('Add handler: proxycache to the policy.'),
  NotClaimed: ignored('Target an object that a route of this gateway uses, or delete the policy.'),
  NothingStored: degraded('Change the backend’s response headers or the policy, as the message describes.'),
  OverlappingCertificates: degraded(OVERLAP),
  OverlappingHostnames: degraded(OVERLAP),
  Overridden: ignored('Change the more specific policies instead, or delete this one.'),
  ParentNotAccepted: closed(PARENT),
  ParentNotProgrammed: closed(PARENT),
  PartiallyAssigned: degraded(
    'Remove the listed entries from spec.addresses, or use a class that can provide them.',
  ),
  PathConflict: degraded(CONFLICT),
  Pending: closed(
    'If this lasts, look in the gateway’s log for a rejected configuration or a port that cannot be opened.',
  ),
  PolicyNotApplied: closed(
    'Replace that policy with a TricksterTrafficPolicy, or list it in the annotation trickstercache.org/ignore-policies.',
  ),
  PortUnavailable: closed(
    'Free the port, add it to the gateway’s Service, or give the listener another port.',
  ),
  ProtocolConflict: closed(CONFLICT),
  RefNotFound: closed('Create or correct the ConfigMap or Secret, in the namespace of the policy.'),
  RefNotPermitted: closed('Add a ReferenceGrant in the namespace of the referenced object.'),
  Rejected: closed(FIELD),
  RouteConflict: closed(CONFLICT),
  ServiceNotFound: closed(NO_BACKEND),
  SharedAddress: degraded('To separate the Gateways, use a class with addressing: service.'),
  TLSSecret: degraded('Put a valid certificate for this hostname into the Secret.'),
  TargetNotFound: closed('Create the target, or correct the name in the reference.'),
  Unavailable: degraded('Free the UDP port and use a runtime with QUIC, or turn off HTTP/3.'),
  UnsupportedAddress: closed('Use the type IPAddress or Hostname in spec.addresses.'),
  UnsupportedAnnotation: degraded('Follow the message, or replace the annotation with a policy.'),
  UnsupportedField: ignored('Remove the field, or upgrade the gateway to a version that supports it.'),
  UnsupportedFilter: closed(FIELD),
  UnsupportedProtocol: closed(
    'Use a supported protocol in the listener or in the Service’s appProtocol. A backend with TLS needs a BackendTLSPolicy.',
  ),
  UnsupportedValue: closed(FIELD),
};

/** Cases that differ from the others of their reason. Reasons are public, so an Event names its case beside the reason. */
const SPECIAL_CASES = {
  IngressClosed: closed('Correct or remove the annotation. Until then the Ingress responds with 503.'),
  LocationClosed: closed('Replace or remove the directive. Until then the requests that it covers get 503.'),
  MirrorUnusable: degraded(
    'Correct or remove the annotation. Until then requests are served, but not mirrored.',
  ),
  ForeignPolicyIgnored: ignored(
    'Replace that policy with a TricksterTrafficPolicy, or list it in the annotation trickstercache.org/ignore-policies.',
  ),
  WildcardOwned: closed(
    'Use a hostname outside that wildcard, or have its owner narrow it. The class parameter cross_namespace_paths lets namespaces share it.',
  ),
  SolverNotTrusted: closed(
    'Move the Certificate, or have the owner of the host add the annotation in the message.',
  ),
};

export type ProblemCase = keyof typeof SPECIAL_CASES;

const PROBLEMS: ReadonlyMap<string, ObjectProblem> = new Map(
  Object.entries({ ...BY_REASON, ...SPECIAL_CASES }),
);

/** Looks up a condition or an Event. A reason without a row counts as a failure. */
export function problemOf({
  reason,
  problem,
}: {
  readonly reason: string;
  readonly problem?: ProblemCase | undefined;
}): ObjectProblem {
  return (
    PROBLEMS.get(problem ?? reason) ??
    closed(`Look up the reason ${reason} in the manual’s page “Conditions and Events”.`)
  );
}
