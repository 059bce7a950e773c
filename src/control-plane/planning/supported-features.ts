import type { Kind } from '../apis/kinds.js';

/** The names in `GatewayClass.status.supportedFeatures`: those of Gateway API v1.7 that are implemented. */
const HTTP: readonly string[] = [
  'Gateway',
  'GatewayAddressEmpty',
  'GatewayAddressRoutability',
  'GatewayAddressRoutabilityCluster',
  'GatewayBackendClientCertificate',
  'GatewayFrontendClientCertificateValidation',
  'GatewayFrontendClientCertificateValidationInsecureFallback',
  'GatewayHTTPListenerIsolation',
  'GatewayHTTPSListenerDetectMisdirectedRequests',
  'GatewayInfrastructure',
  'GatewayListenerFilters',
  'GatewayPort8080',
  'GatewayRouteHostnameIntersectionPrecedence',
  'GatewayStaticAddresses',
  'HTTPRoute',
  'HTTPRoute303RedirectStatusCode',
  'HTTPRoute307RedirectStatusCode',
  'HTTPRoute308RedirectStatusCode',
  'HTTPRouteBackendProtocolH2C',
  'HTTPRouteBackendProtocolWebSocket',
  'HTTPRouteBackendRequestHeaderModification',
  'HTTPRouteBackendTimeout',
  'HTTPRouteBackendURLRewrite',
  'HTTPRouteCORS',
  'HTTPRouteDestinationPortMatching',
  'HTTPRouteHostRewrite',
  'HTTPRouteMethodMatching',
  'HTTPRouteNamedRouteRule',
  'HTTPRouteParentRefPort',
  'HTTPRoutePathRedirect',
  'HTTPRoutePathRewrite',
  'HTTPRoutePortRedirect',
  'HTTPRouteQueryParamMatching',
  'HTTPRouteRequestMirror',
  'HTTPRouteRequestMultipleMirrors',
  'HTTPRouteRequestPercentageMirror',
  'HTTPRouteRequestTimeout',
  'HTTPRouteResponseHeaderModification',
  // These two are the names of v1.6, whose suite reads them.
  'HTTPRouteRetry',
  'HTTPRouteRetryBackendTimeout',
  'HTTPRouteRetryCodes',
  'HTTPRouteRetryConnectionError',
  'HTTPRouteSchemeRedirect',
];

/** Features that need a kind whose CRD may be missing. */
const BY_KIND: ReadonlyMap<Kind, readonly string[]> = new Map<Kind, readonly string[]>([
  ['BackendTLSPolicy', ['BackendTLSPolicy', 'BackendTLSPolicySANValidation']],
  ['ClusterTrustBundle', ['ClusterTrustBundle']],
  ['GRPCRoute', ['GRPCRoute', 'GRPCRouteNamedRouteRule', 'GRPCRouteRequestHeaderModifier']],
  ['ListenerSet', ['ListenerSet']],
  ['ReferenceGrant', ['ReferenceGrant']],
  ['TCPRoute', ['TCPRoute']],
  ['TLSRoute', ['TLSRoute', 'TLSRouteModeMixed', 'TLSRouteModeTerminate']],
  ['UDPRoute', ['UDPRoute']],
]);

/** Sorted, as the API requires. */
export function supportedFeatures(installedKinds: ReadonlySet<Kind>): readonly string[] {
  const features = [...HTTP];
  for (const [kind, names] of BY_KIND) {
    if (installedKinds.has(kind)) features.push(...names);
  }
  return features.sort();
}
