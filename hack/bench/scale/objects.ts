import { freePort } from '../../../test/support/free-port.js';

/** Generated objects: a few Gateways, and routes that each have a host, a Service and an EndpointSlice of their own. */
export const GATEWAYS = 10;
/** Its own for each run: two at a time would answer for each other. */
export const PORT = await freePort();
const NAMESPACE = 'scale';

/** The route that has traffic while others change: its Gateway has an address of its own. */
export const TRAFFIC = { name: 'traffic', host: 'bench.test', address: '127.0.0.1' } as const;

/** Where a Gateway listens; the network is that of its AddressPool. */
export const addressOf = (gateway: number): string => `127.77.0.${String(gateway + 1)}`;
export const hostOf = (route: number): string => `r${String(route)}.test`;
export const nameOf = (route: number): string => `r${String(route)}`;

export interface ScaleObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** Where a backend listens. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

const inNamespace = (name: string) => ({ name, namespace: NAMESPACE });

/** What all routes have in common. */
export function commonObjects(): readonly ScaleObject[] {
  const gateways = Array.from({ length: GATEWAYS }, (_, gateway) =>
    gatewayObject(`gw-${String(gateway)}`, addressOf(gateway)),
  );
  const gatewayClass = {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'GatewayClass',
    metadata: { name: 'trickster' },
    spec: { controllerName: 'trickstercache.org/gateway-controller' },
  };
  const addressPool = {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'AddressPool',
    metadata: { name: 'loopback' },
    spec: { addresses: ['127.77.0.0/16', `${TRAFFIC.address}/32`], autoAssign: false },
  };
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } };
  const ingressClass = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: { name: 'nginx' },
    spec: { controller: 'k8s.io/ingress-nginx' },
  };
  return [namespace, gatewayClass, ingressClass, addressPool, ...gateways];
}

/** A Gateway, a route and a backend that nothing changes. */
export function trafficObjects(origin: Endpoint): readonly ScaleObject[] {
  const { name, host, address } = TRAFFIC;
  const route = httpRoute(name, { gateway: name, host, filters: [] });
  return [gatewayObject(name, address), serviceNamed(name), sliceNamed(name, origin), route];
}

/** A route whose responses carry the marker. */
export function routeObject(route: number, marker: string): ScaleObject {
  const set = [{ name: 'x-marker', value: marker }];
  return httpRoute(nameOf(route), {
    gateway: `gw-${String(route % GATEWAYS)}`,
    host: hostOf(route),
    filters: [{ type: 'ResponseHeaderModifier', responseHeaderModifier: { set } }],
  });
}

export const serviceObject = (route: number): ScaleObject => serviceNamed(nameOf(route));

/** The endpoint of a route's Service. */
export const sliceObject = (route: number, origin: Endpoint): ScaleObject =>
  sliceNamed(nameOf(route), origin);

/**
 * What a cluster that is lived in has besides a route: a policy for it, and beside every fifth a route whose Service is
 * missing, one whose Service has no pods, and an Ingress with an annotation that is not supported.
 */
export function untidyObjects(route: number): readonly ScaleObject[] {
  const name = nameOf(route);
  const policy = {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'TricksterCachePolicy',
    metadata: inNamespace(name),
    spec: { targetRefs: [{ kind: 'HTTPRoute', name }], handler: 'proxy' },
  };
  if (route % 5 !== 0) return [policy];
  const [lost, idle] = [`lost-${name}`, `idle-${name}`];
  const routes = [lost, idle].map((own) =>
    httpRoute(own, { gateway: 'gw-0', host: `${own}.test`, filters: [] }),
  );
  return [policy, serviceNamed(idle), ...routes, ingressNamed(name)];
}

function ingressNamed(name: string): ScaleObject {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
  const annotations = { 'nginx.ingress.kubernetes.io/stream-snippet': 'none' };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { ...inNamespace(name), annotations },
    spec: { ingressClassName: 'nginx', rules: [{ host: `ingress-${name}.test`, http: { paths } }] },
  } as ScaleObject;
}

function gatewayObject(name: string, address: string): ScaleObject {
  return {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'Gateway',
    metadata: inNamespace(name),
    spec: {
      gatewayClassName: 'trickster',
      addresses: [{ type: 'IPAddress', value: address }],
      listeners: [{ name: 'http', port: PORT, protocol: 'HTTP' }],
    },
  } as ScaleObject;
}

function httpRoute(
  name: string,
  { gateway, host, filters }: { gateway: string; host: string; filters: readonly object[] },
): ScaleObject {
  return {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'HTTPRoute',
    metadata: inNamespace(name),
    spec: {
      parentRefs: [{ name: gateway }],
      hostnames: [host],
      rules: [{ filters, backendRefs: [{ name, port: 80 }] }],
    },
  } as ScaleObject;
}

function serviceNamed(name: string): ScaleObject {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: inNamespace(name),
    spec: { clusterIP: 'None', ports: [{ port: 80 }] },
  } as ScaleObject;
}

function sliceNamed(name: string, { address, port }: Endpoint): ScaleObject {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { ...inNamespace(name), labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ port }],
    endpoints: [{ addresses: [address] }],
  } as ScaleObject;
}
