const GATEWAY_API = 'gateway.networking.k8s.io/v1';
const OWN_API = 'trickstercache.org/v1alpha1';
const METADATA = { name: 'site', namespace: 'bench' };
const ROUTE = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'site' };
const BACKEND = [{ name: 'origin', port: 80 }];

/** A web site: all text is compressed with gzip, and everything outside of `/plain` is cached. */
export function siteRoutes(): object[] {
  const rules = [
    { name: 'plain', matches: [{ path: { type: 'PathPrefix', value: '/plain' } }], backendRefs: BACKEND },
    { name: 'cached', backendRefs: BACKEND },
  ];
  return [
    {
      apiVersion: GATEWAY_API,
      kind: 'HTTPRoute',
      metadata: METADATA,
      spec: { parentRefs: [{ name: 'bench' }], rules },
    },
    {
      apiVersion: OWN_API,
      kind: 'TricksterCachePolicy',
      metadata: METADATA,
      spec: { targetRefs: [{ ...ROUTE, sectionName: 'cached' }], handler: 'proxycache' },
    },
    {
      apiVersion: OWN_API,
      kind: 'TricksterTrafficPolicy',
      metadata: METADATA,
      spec: { targetRefs: [ROUTE], compression: { codings: ['gzip'] } },
    },
  ];
}
