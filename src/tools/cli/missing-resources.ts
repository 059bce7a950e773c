import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import {
  type ClusterSnapshot,
  clusterOf,
  type ObjectMaps,
} from '../../control-plane/apis/cluster-snapshot.js';
import type { Ingress } from '../../control-plane/apis/ingress/ingress.js';
import type { KubernetesObject } from '../../control-plane/apis/meta.js';
import { parseObject } from '../../control-plane/apis/validate.js';
import { fallbackCertificate } from '../../control-plane/secrets/fallback-certificate.js';
import { servingControllers } from '../../app/translation/translation-settings.js';
import { isAssumed, withMissingClasses } from '../../control-plane/ingress/migrate/classes-in-files.js';
import { NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import type { Options } from '../../options/schema.js';
import { isRecord } from '../../shared/util/is-record.js';

type RouteKind = (typeof ROUTE_KINDS)[number];
const CLASS_NAME = 'trickster';
/** The manifests and the chart install a second class with this suffix and `addressing: service`. */
export const DEDICATED_SUFFIX = '-dedicated';
const DEDICATED_PARAMETERS = { namespace: 'trickster-gateway', name: 'trickster-dedicated-class' };

/** The objects of some files, and the options under which the gateway serves them. */
interface Input {
  readonly cluster: ClusterSnapshot;
  readonly options: Options;
}

/**
 * Invents what lone routes and Ingresses need, so that their translation can be looked at: the Services and Gateways that
 * they name, and their classes. Only what is not there is made.
 *
 * @param before the objects before a change. One that the change deletes stays deleted.
 */
export function addMissingResources(
  given: ClusterSnapshot,
  options: Options,
  before: ClusterSnapshot = given,
): Input {
  const input = assumeServed(addMissingServices(given), options);
  const [all, now, old]: readonly [ObjectMaps, ObjectMaps, ObjectMaps] = [input.cluster, given, before];
  const kept = clusterOf(
    (kind) => new Map([...all[kind]].filter(([key]) => now[kind].has(key) || !old[kind].has(key))),
  );
  return { ...input, cluster: { ...input.cluster, ...kept } };
}

/** Invents the missing Services of routes and Ingresses. */
export function addMissingServices(cluster: ClusterSnapshot): ClusterSnapshot {
  const services = new Map(cluster.Service);
  for (const [key, ports] of wantedServices(cluster))
    if (!services.has(key)) add(services, key, inventService(key, ports));
  return { ...cluster, Service: services };
}

/**
 * Decides which classes are ours, for every command that reads partial files: a class that the files only name is served.
 * An IngressClass counts as one of ingress-nginx, unless it is named after this gateway.
 */
export function assumeServed(given: ClusterSnapshot, options: Options): Input {
  const { controllerName } = options.kubernetes;
  const cluster = withMissingClasses(addMissingParents(given, controllerName), (name) =>
    name.includes(CLASS_NAME) ? controllerName : NGINX_CONTROLLER,
  );
  const assumed = [...cluster.IngressClass.values()].filter(isAssumed).map(({ spec }) => spec.controller);
  return { cluster, options: servingControllers(options, assumed) };
}

/** Invents the missing Gateways and their classes. */
export function addMissingParents(cluster: ClusterSnapshot, controllerName: string): ClusterSnapshot {
  const gateways = new Map(cluster.Gateway);
  for (const [key, listeners] of wantedGateways(cluster))
    if (!gateways.has(key)) add(gateways, key, inventGateway(key, [...listeners.values()]));
  const classes = new Map(cluster.GatewayClass);
  const configMaps = new Map(cluster.ConfigMap);
  for (const { spec } of gateways.values()) {
    const name = spec.gatewayClassName;
    if (classes.has(name)) continue;
    const parameters = name.endsWith(DEDICATED_SUFFIX) ? DEDICATED_PARAMETERS : undefined;
    add(classes, name, inventClass(name, controllerName, parameters));
    const key = parameters && `${parameters.namespace}/${parameters.name}`;
    if (key !== undefined && !configMaps.has(key))
      add(
        configMaps,
        key,
        parsed('ConfigMap', { metadata: metadataOf(key), data: { addressing: 'service' } }),
      );
  }
  return { ...cluster, Gateway: gateways, GatewayClass: classes, ConfigMap: configMaps };
}

/** Generates the missing Secrets of HTTPS listeners. `translate` does not use it, because its output must be reproducible. */
export function addMissingCertificates(cluster: ClusterSnapshot): ClusterSnapshot {
  const secrets = new Map(cluster.Secret);
  for (const { metadata, spec } of [...cluster.Gateway.values(), ...cluster.ListenerSet.values()])
    for (const ref of spec.listeners.flatMap(({ tls }) => tls?.certificateRefs ?? [])) {
      const key = `${ref.namespace ?? metadata.namespace}/${ref.name}`;
      if (!secrets.has(key)) add(secrets, key, inventSecret(key));
    }
  return { ...cluster, Secret: secrets };
}

function add<T>(objects: Map<string, T>, key: string, object: T | undefined): void {
  if (object !== undefined) objects.set(key, object);
}

interface WantedListener {
  readonly name: string;
  readonly protocol: 'HTTP' | 'TLS' | 'TCP' | 'UDP';
  readonly port: number;
}

const PROTOCOLS: Readonly<Record<RouteKind, Omit<WantedListener, 'name'>>> = {
  HTTPRoute: { protocol: 'HTTP', port: 80 },
  GRPCRoute: { protocol: 'HTTP', port: 80 },
  TLSRoute: { protocol: 'TLS', port: 443 },
  TCPRoute: { protocol: 'TCP', port: 9000 },
  UDPRoute: { protocol: 'UDP', port: 9000 },
};

/** The listeners that routes require of each Gateway, by name. Without hostnames, each needs its own port. */
function wantedGateways(cluster: ClusterSnapshot): ReadonlyMap<string, Map<string, WantedListener>> {
  const gateways = new Map<string, Map<string, WantedListener>>();
  for (const { kind, metadata, spec } of routesOf(cluster))
    for (const parent of (spec.parentRefs ?? []).filter((one) => one.kind === 'Gateway')) {
      const key = `${parent.namespace ?? metadata.namespace}/${parent.name}`;
      const listeners = gateways.get(key) ?? new Map<string, WantedListener>();
      const { protocol, port } = PROTOCOLS[kind];
      const name = parent.sectionName ?? protocol.toLowerCase();
      const wanted = { name, protocol, port: parent.port ?? freePort(port, listeners) };
      gateways.set(key, listeners.set(name, listeners.get(name) ?? wanted));
    }
  return gateways;
}

export function routesOf(cluster: ClusterSnapshot) {
  return ROUTE_KINDS.flatMap((kind) => [...cluster[kind].values()]);
}

function freePort(first: number, listeners: ReadonlyMap<string, WantedListener>): number {
  const taken = new Set([...listeners.values()].map(({ port }) => port));
  let port = first;
  while (taken.has(port)) port++;
  return port;
}

/** The numbers and names of the ports that are wanted of each Service, by `namespace/name`. */
function wantedServices(cluster: ClusterSnapshot): ReadonlyMap<string, Set<number | string>> {
  const services = new Map<string, Set<number | string>>();
  for (const { metadata, spec } of routesOf(cluster))
    for (const { namespace = metadata.namespace, name, port } of serviceRefsIn(spec.rules)) {
      const key = `${namespace}/${name}`;
      services.set(key, (services.get(key) ?? new Set()).add(port));
    }
  for (const [key, port] of [...cluster.Ingress.values()].flatMap(servicePortsOf))
    services.set(key, (services.get(key) ?? new Set()).add(port));
  return services;
}

function servicePortsOf({
  metadata,
  spec,
}: Ingress): readonly (readonly [key: string, port: number | string])[] {
  const paths = (spec.rules ?? []).flatMap(({ http }) => http?.paths ?? []);
  return [spec.defaultBackend, ...paths.map(({ backend }) => backend)]
    .flatMap((backend) => backend?.service ?? [])
    .map(({ name, port }) => [`${metadata.namespace}/${name}`, port.number ?? port.name ?? 80] as const);
}

interface ServiceRef {
  readonly namespace?: string;
  readonly name: string;
  readonly port: number;
}

/** Wherever rules have them: as backends, and in filters. */
function serviceRefsIn(value: unknown): readonly ServiceRef[] {
  if (Array.isArray(value)) return value.flatMap(serviceRefsIn);
  if (!isRecord(value)) return [];
  return isServiceRef(value) ? [value] : Object.values(value).flatMap(serviceRefsIn);
}

function isServiceRef(value: object): value is ServiceRef {
  return (
    'kind' in value &&
    value.kind === 'Service' &&
    'name' in value &&
    'port' in value &&
    typeof value.port === 'number'
  );
}

function inventGateway(key: string, listeners: readonly WantedListener[]) {
  const allowedRoutes = { namespaces: { from: 'All' } };
  return parsed('Gateway', {
    metadata: metadataOf(key),
    spec: {
      gatewayClassName: CLASS_NAME,
      listeners: listeners.map((listener) => ({
        ...listener,
        allowedRoutes,
        ...(listener.protocol === 'TLS' && { tls: { mode: 'Passthrough' } }),
      })),
    },
  });
}

function inventService(key: string, ports: ReadonlySet<number | string>) {
  const numbers = [...ports].filter((port) => typeof port === 'number').sort((a, b) => a - b);
  const names = [...ports].filter((port) => typeof port === 'string').sort();
  const unused = Array.from({ length: ports.size }, (_, index) => 80 + index).filter(
    (port) => !ports.has(port),
  );
  return parsed('Service', {
    metadata: metadataOf(key),
    spec: {
      ports: [
        ...numbers.map((port) => ({ name: `port-${port}`, port })),
        ...names.map((name, index) => ({ name, port: unused[index] })),
      ],
    },
  });
}

function inventSecret(key: string) {
  const { chain, privateKey } = fallbackCertificate();
  const data = { 'tls.crt': btoa(chain), 'tls.key': btoa(privateKey.reveal()) };
  return parsed('Secret', { metadata: metadataOf(key), type: 'kubernetes.io/tls', data });
}

function inventClass(name: string, controllerName: string, parameters: object | undefined) {
  return parsed('GatewayClass', {
    metadata: { name, ...invented(name) },
    spec: {
      controllerName,
      ...(parameters && { parametersRef: { group: '', kind: 'ConfigMap', ...parameters } }),
    },
  });
}

function metadataOf(key: string) {
  const { namespace, name } = parseNamespacedName(key);
  return { namespace, name, ...invented(key) };
}

/** Whether this file has made the object. */
export function isGenerated(object: KubernetesObject | undefined): boolean {
  return object?.metadata.uid?.startsWith('invented/') === true;
}

function invented(key: string) {
  return { uid: `invented/${key}`, generation: 1, creationTimestamp: '1970-01-01T00:00:00Z' };
}

function parsed<K extends 'Gateway' | 'Service' | 'GatewayClass' | 'ConfigMap' | 'Secret'>(
  kind: K,
  raw: object,
) {
  const result = parseObject(kind, raw);
  return 'object' in result ? result.object : undefined;
}
