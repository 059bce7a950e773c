import { backendAddress, HSTS, hostName, type Setup } from './contender.js';

const NAMESPACE = 'bench';
const SET_HSTS = { type: 'ResponseHeaderModifier', responseHeaderModifier: { set: [HSTS] } };

/** Each host has its own route, backend and cache policy. `/image` is cached, and other responses get a header. */
export function productionRoutes({ hosts, origin }: Setup): object[] {
  return Array.from({ length: hosts }, (_, index) => objectsOfHost(index, origin)).flat();
}

function objectsOfHost(index: number, port: number): object[] {
  const name = `host-${index}`;
  const metadata = { name, namespace: NAMESPACE };
  const backendRefs = [{ name, port: 80 }];
  const rules = [
    { name: 'images', matches: [{ path: { type: 'PathPrefix', value: '/image' } }], backendRefs },
    { name: 'rest', filters: [SET_HSTS], backendRefs },
  ];
  const target = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name, sectionName: 'images' };
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ name: 'http', port: 80 }] } },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...metadata, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port, protocol: 'TCP' }],
      endpoints: [{ addresses: [backendAddress(index)], conditions: { ready: true } }],
    },
    {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind: 'HTTPRoute',
      metadata,
      spec: { parentRefs: [{ name: 'bench', sectionName: 'https' }], hostnames: [hostName(index)], rules },
    },
    {
      apiVersion: 'trickstercache.org/v1alpha1',
      kind: 'TricksterCachePolicy',
      metadata,
      spec: { targetRefs: [target], handler: 'proxycache' },
    },
  ];
}
