import { stringify } from 'yaml';

/** What a gateway on the loopback address begins with: a class, and the addresses of its Gateways. */
export const BASIC_OBJECTS: readonly object[] = [
  {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'GatewayClass',
    metadata: { name: 'trickster' },
    spec: { controllerName: 'trickstercache.org/gateway-controller' },
  },
  {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'AddressPool',
    metadata: { name: 'loopback' },
    spec: { addresses: ['127.0.0.1'] },
  },
];

/** The same as documents of a file. */
export const BASICS = BASIC_OBJECTS.map((object) => stringify(object)).join('---\n');

/** With them a whole site in namespace `shop`: one HTTP listener, and everything to the origin at a port of the loopback address. */
export function siteOn(port: number, origin: number): string {
  return `${BASICS}---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: shop}
spec:
  gatewayClassName: trickster
  listeners: [{name: http, port: ${String(port)}, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web, namespace: shop}
spec: {parentRefs: [{name: gw}], rules: [{backendRefs: [{name: web, port: 80}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop, annotations: {trickstercache.org/endpoint: "127.0.0.1:${String(origin)}"}}
spec: {ports: [{port: 80}]}
`;
}
