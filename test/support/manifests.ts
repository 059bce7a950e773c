/**
 * Builds Kubernetes objects for tests and scripts. Import it as `k8s`. An `id` is `namespace/name`, or `name` for an
 * object without a namespace. Write literal YAML only where the text is the subject, such as a line number in a message.
 */
import { stringify } from 'yaml';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

const API_VERSIONS: readonly (readonly [kinds: RegExp, apiVersion: string])[] = [
  [/^(?:ConfigMap|Namespace|Secret|Service)$/, 'v1'],
  [/^EndpointSlice$/, 'discovery.k8s.io/v1'],
  [/^Ingress(?:Class)?$/, 'networking.k8s.io/v1'],
  [/^(?:AddressPool|CachePurge|Trickster\w+)$/, 'trickstercache.org/v1alpha1'],
];

/** `type` is `Kind`, or `Kind group/version` for another project's kind or another version. */
export function manifest(type: string, id: string, spec?: object, metadata: object = {}): Manifest {
  const [kind = '', version] = type.split(' ');
  const [name = '', namespace] = id.split('/').reverse();
  return {
    apiVersion:
      version ?? API_VERSIONS.find(([kinds]) => kinds.test(kind))?.[1] ?? 'gateway.networking.k8s.io/v1',
    kind,
    metadata: { name, ...(namespace !== undefined && { namespace }), ...metadata },
    ...(spec && { spec }),
  };
}

let seconds = 0;

/** Like `manifest`, with a `creationTimestamp`: objects that are built later are younger. */
export function dated(type: string, id: string, spec: object, metadata: object = {}): Manifest {
  const creationTimestamp = new Date(Date.UTC(2026, 0, 1, 0, 0, seconds++)).toISOString().replace('.000', '');
  return manifest(type, id, spec, { creationTimestamp, ...metadata });
}

/** One document for each object, without aliases or undefined fields. */
export function yamlOf(objects: readonly object[]): string {
  return objects
    .map((object) => stringify(JSON.parse(JSON.stringify(object)), { compat: 'yaml-1.1' }))
    .join('---\n');
}

/** The same as JSON documents, which are faster to write and to read. */
export function jsonOf(objects: readonly object[]): string {
  return objects.map((object) => JSON.stringify(object)).join('\n---\n');
}

export function gatewayClass(name = 'trickster', spec: object = {}): Manifest {
  return manifest('GatewayClass', name, { controllerName: 'trickstercache.org/gateway-controller', ...spec });
}

export function addressPool(name = 'loopback', addresses: readonly string[] = ['127.0.0.1']): Manifest {
  return manifest('AddressPool', name, { addresses });
}

export function gateway(
  id: string,
  listeners: readonly object[],
  spec: object = {},
  metadata?: object,
): Manifest {
  return manifest('Gateway', id, { gatewayClassName: 'trickster', listeners, ...spec }, metadata);
}

/** `parent` is a parent reference, or the name of a Gateway in the route's namespace. */
export function httpRoute(
  id: string,
  parent: string | object,
  rules: readonly object[],
  spec: object = {},
): Manifest {
  const parentRefs = [typeof parent === 'string' ? { name: parent } : parent];
  return manifest('HTTPRoute', id, { parentRefs, ...spec, rules });
}

/** A route rule that sends every request to port 80 of a Service. */
export function ruleTo(service: string): object {
  return { backendRefs: [{ name: service, port: 80 }] };
}

export function ingressClass(name = 'nginx', controller = 'k8s.io/ingress-nginx'): Manifest {
  return manifest('IngressClass', name, { controller });
}

export function ingress(id: string, spec: object, metadata?: object): Manifest {
  return manifest('Ingress', id, { ingressClassName: 'nginx', ...spec }, metadata);
}

/** An Ingress rule that sends one path to port 80 of a Service. */
export function ingressRule(host: string, service: string, path = '/', pathType = 'Prefix'): object {
  const backend = { service: { name: service, port: { number: 80 } } };
  return { host, http: { paths: [{ path, pathType, backend }] } };
}

/** Adds the prefix of ingress-nginx to each key that has no prefix. */
export function nginxAnnotations(annotations: Readonly<Record<string, string>>): Record<string, string> {
  const prefixed = (key: string): string => (key.includes('/') ? key : `nginx.ingress.kubernetes.io/${key}`);
  return Object.fromEntries(Object.entries(annotations).map(([key, value]) => [prefixed(key), value]));
}

export function service(id: string, ports: readonly object[] = [{ port: 80 }], metadata?: object): Manifest {
  return manifest('Service', id, { ports }, metadata);
}

/** A Service with port 80 for a gateway that reads files. `endpoint` is `host:port`, or a port of 127.0.0.1. */
export function serviceAt(id: string, endpoint: number | string, port: object = {}): Manifest {
  const address = typeof endpoint === 'number' ? `127.0.0.1:${endpoint}` : endpoint;
  return service(id, [{ port: 80, ...port }], { annotations: { 'trickstercache.org/endpoint': address } });
}

export function endpointSlice(
  id: string,
  serviceName: string,
  ports: readonly object[],
  endpoints: readonly object[] = [{ addresses: ['127.0.0.1'] }],
): Manifest {
  const labels = { 'kubernetes.io/service-name': serviceName };
  return { ...manifest('EndpointSlice', id, undefined, { labels }), addressType: 'IPv4', ports, endpoints };
}

export function configMap(id: string, data: object): Manifest {
  return { ...manifest('ConfigMap', id), data };
}

/** Uses `stringData`, which the gateway accepts from files. */
export function secret(id: string, stringData: object, type?: string): Manifest {
  return { ...manifest('Secret', id), ...(type !== undefined && { type }), stringData };
}

export function tlsSecret(
  id: string,
  pair: { readonly certificate: string; readonly privateKey: string },
): Manifest {
  return secret(id, { 'tls.crt': pair.certificate, 'tls.key': pair.privateKey }, 'kubernetes.io/tls');
}

/** A Secret as an API server sends it: `stringData` becomes `data`, in base64. */
export function encoded({ stringData, ...rest }: Manifest): Manifest {
  const base64 = ([key, text]: [string, unknown]) =>
    [key, Buffer.from(String(text)).toString('base64')] as const;
  return { ...rest, data: Object.fromEntries(Object.entries(stringData ?? {}).map(base64)) };
}

/** A policy's reference to an HTTPRoute, or to one of its rules. */
export function routeRef(name: string, sectionName?: string): object {
  return { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name, ...(sectionName && { sectionName }) };
}

/** `target` is a target reference, or the name of an HTTPRoute. */
export function trafficPolicy(id: string, target: string | object, spec: object): Manifest {
  return manifest('TricksterTrafficPolicy', id, { targetRefs: targetRefsOf(target), ...spec });
}

/** `target` is a target reference, or the name of an HTTPRoute. */
export function cachePolicy(id: string, target: string | object, spec: object): Manifest {
  return manifest('TricksterCachePolicy', id, { targetRefs: targetRefsOf(target), ...spec });
}

function targetRefsOf(target: string | object): readonly object[] {
  return [typeof target === 'string' ? { kind: 'HTTPRoute', name: target } : target];
}
