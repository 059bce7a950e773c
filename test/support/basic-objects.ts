import { stringify } from 'yaml';

import { selfSigned } from './certificates.js';
import type { ClientProtocol } from './client-protocols.js';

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

/** The Gateway `shop/gw` with one listener: HTTP, or HTTPS with HTTP/3 and its Secret. */
export function gatewayOn(port: number, protocol: ClientProtocol): object[] {
  const gateway = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'Gateway' };
  const metadata = { name: 'gw', namespace: 'shop' };
  const specWith = (listener: object) => ({
    gatewayClassName: 'trickster',
    listeners: [{ ...listener, port }],
  });
  if (protocol === 'TCP')
    return [{ ...gateway, metadata, spec: specWith({ name: 'http', protocol: 'HTTP' }) }];
  const { certificate, privateKey } = selfSigned(['*.test']);
  const stringData = { 'tls.crt': certificate, 'tls.key': privateKey };
  return [
    {
      ...gateway,
      metadata: { ...metadata, annotations: { 'trickstercache.org/http3': 'true' } },
      spec: specWith({ name: 'https', protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'gw' }] } }),
    },
    { apiVersion: 'v1', kind: 'Secret', metadata, type: 'kubernetes.io/tls', stringData },
  ];
}

/** With them a whole site in namespace `shop`: one listener, and everything to the origin at a port of the loopback address. */
export function siteOn(port: number, origin: number, protocol: ClientProtocol = 'TCP'): string {
  return `${BASICS}---
${gatewayOn(port, protocol)
  .map((object) => stringify(object))
  .join('---\n')}---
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
