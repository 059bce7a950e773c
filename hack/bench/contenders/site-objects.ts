import * as k8s from '../../../test/support/manifests.js';

const ROUTE = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'site' };
const BACKEND = [{ name: 'origin', port: 80 }];

/** A web site: all text is compressed with gzip, and everything outside of `/plain` is cached. */
export function siteRoutes(): object[] {
  const rules = [
    { name: 'plain', matches: [{ path: { type: 'PathPrefix', value: '/plain' } }], backendRefs: BACKEND },
    { name: 'cached', backendRefs: BACKEND },
  ];
  return [
    k8s.httpRoute('bench/site', 'bench', rules),
    k8s.cachePolicy('bench/site', { ...ROUTE, sectionName: 'cached' }, { handler: 'proxycache' }),
    k8s.trafficPolicy('bench/site', ROUTE, { compression: { codings: ['gzip'] } }),
  ];
}
