import { selfSigned } from './certificates.js';
import type { ClientProtocol } from './client-protocols.js';
import * as k8s from './manifests.js';

/** What a gateway on the loopback address begins with: a class, and the addresses of its Gateways. */
export const BASIC_OBJECTS: readonly object[] = [k8s.gatewayClass(), k8s.addressPool()];

/** The same as documents of a file. */
export const BASICS = k8s.yamlOf(BASIC_OBJECTS);

/** The Gateway `shop/gw` with one listener: HTTP, or HTTPS with HTTP/3 and its Secret. */
export function gatewayOn(port: number, protocol: ClientProtocol): object[] {
  if (protocol === 'TCP') return [k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port }])];
  const listener = { name: 'https', protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'gw' }] }, port };
  const annotations = { 'trickstercache.org/http3': 'true' };
  return [
    k8s.gateway('shop/gw', [listener], {}, { annotations }),
    k8s.tlsSecret('shop/gw', selfSigned(['*.test'])),
  ];
}

/** With them a whole site in namespace `shop`: one listener, and everything to the origin at a port of the loopback address. */
export function siteOn(port: number, origin: number, protocol: ClientProtocol = 'TCP'): string {
  const site = [k8s.httpRoute('shop/web', 'gw', [k8s.ruleTo('web')]), k8s.serviceAt('shop/web', origin)];
  return k8s.yamlOf([...BASIC_OBJECTS, ...gatewayOn(port, protocol), ...site]);
}
