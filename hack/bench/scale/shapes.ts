/** Clusters as users have them. A shape makes one tenant: its objects, and a request that reaches it. */
import { issueCertificate } from '../../../src/shared/formats/tls/issue-certificate.js';
import type { ScaleObject } from './objects.js';

export type Ports = Readonly<Record<'http' | 'https' | 'origin', number>>;

export interface Tenant {
  readonly host: string;
  readonly path: string;
  readonly objects: readonly ScaleObject[];
  /** Issues its certificate. Absent for plain HTTP. */
  readonly secret?: () => ScaleObject;
}

type Site = Readonly<Record<'id' | 'name' | 'host', string>>;
export type Shape = (nth: number, ports: Ports) => Tenant;

const GROUP = 'gateway.networking.k8s.io';
const NAMESPACES = 50;
const DAY_MS = 86_400_000;
const GATEWAY = { namespace: 'infra', name: 'edge' };
const REWRITE = { 'use-regex': 'true', 'rewrite-target': '/$2' };
const ANNOTATIONS = {
  ...REWRITE,
  'enable-cors': 'true',
  'proxy-body-size': '50m',
  'proxy-read-timeout': '120',
  'whitelist-source-range': '127.0.0.0/8',
};

/** `type` is `KIND API_VERSION`, and `id` is `NAMESPACE/NAME` or `NAME`. */
function object(type: string, id: string, fields: object, metadata?: object): ScaleObject {
  const [[kind = '', apiVersion = ''], [name = '', namespace]] = [type.split(' '), id.split('/').reverse()];
  const created = { creationTimestamp: new Date().toISOString().replace(/\.\d+/, '') };
  return {
    apiVersion,
    kind,
    metadata: { name, ...created, ...(namespace && { namespace }), ...metadata },
    ...fields,
  };
}

export const configMap = (id: string, data: object): ScaleObject => object('ConfigMap v1', id, { data });

export const CACHED_HOST = 'cached.example.test';

function policy(kind: string, id: string, target: string, spec: object): ScaleObject {
  const targetRefs = [{ group: GROUP, kind: target, name: id.split('/')[1] }];
  return object(`Trickster${kind}Policy trickstercache.org/v1alpha1`, id, { spec: { targetRefs, ...spec } });
}

/** Changes every Ingress and its TLS server through the settings of ingress-nginx, and every HTTPRoute through a policy of the Gateway. */
export function editOfEveryRoute(nth: number): readonly ScaleObject[] {
  return [
    configMap('infra/nginx', {
      'proxy-read-timeout': `${61 + nth}`,
      'proxy-send-timeout': `${61 + nth}`,
      'ssl-ciphers': nth % 2 === 0 ? 'ECDHE+AESGCM' : 'ECDHE+AESGCM:ECDHE+CHACHA20',
    }),
    policy('Traffic', 'infra/edge', 'Gateway', { compression: { minSize: `${1000 + nth}` } }),
  ];
}

export function sharedObjects(ports: Ports): readonly ScaleObject[] {
  const { http, https } = ports;
  const all = { namespaces: { from: 'All' } };
  return [
    object('Namespace v1', 'infra', {}),
    ...Array.from({ length: NAMESPACES }, (_, nth) => object('Namespace v1', `team-${nth}`, {})),
    object('Service v1', 'infra/edge', {
      spec: { type: 'LoadBalancer', ports: [http, https].map((port) => ({ name: `p${port}`, port })) },
      status: { loadBalancer: { ingress: [{ ip: '127.0.0.1' }] } },
    }),
    object(`GatewayClass ${GROUP}/v1`, 'trickster', {
      spec: { controllerName: 'trickstercache.org/gateway-controller' },
    }),
    object('IngressClass networking.k8s.io/v1', 'nginx', { spec: { controller: 'k8s.io/ingress-nginx' } }),
    configMap('infra/nginx', {}),
    object(`Gateway ${GROUP}/v1`, 'infra/edge', {
      spec: {
        gatewayClassName: 'trickster',
        allowedListeners: all,
        listeners: [{ name: 'http', port: http, protocol: 'HTTP', allowedRoutes: all }],
      },
    }),
    ...backendOf('infra/cached', ports),
    route({ id: 'infra/cached', name: 'cached', host: CACHED_HOST }),
    policy('Cache', 'infra/cached', 'HTTPRoute', { handler: 'proxycache' }),
  ];
}

function backendOf(id: string, { origin }: Ports): readonly ScaleObject[] {
  const slice = { addressType: 'IPv4', ports: [{ port: origin }], endpoints: [{ addresses: ['127.0.0.1'] }] };
  const labels = { 'kubernetes.io/service-name': id.split('/')[1] };
  return [
    object('Service v1', id, { spec: { ports: [{ port: 80 }] } }),
    object('EndpointSlice discovery.k8s.io/v1', id, slice, { labels }),
  ];
}

/** Adds the tenant's Service and Secret. */
function shape(build: (site: Site, ports: Ports) => Partial<Tenant>, namespaces = NAMESPACES): Shape {
  return (nth, ports) => {
    const [namespace, name] = [`team-${nth % namespaces}`, `app-${nth}`];
    const [id, host] = [`${namespace}/${name}`, `${name}.${namespace}.example.test`];
    const tenant = { host, path: '/', objects: [], ...build({ id, name, host }, ports) };
    const objects = [...backendOf(id, ports), ...(tenant.secret ? [tenant.secret()] : []), ...tenant.objects];
    return { ...tenant, objects };
  };
}

function secretFor(id: string, dnsNames: readonly string[]): () => ScaleObject {
  return () => {
    const validity = {
      notBefore: new Date(Date.now() - DAY_MS),
      notAfter: new Date(Date.now() + 90 * DAY_MS),
    };
    const { certificate, privateKey } = issueCertificate({
      commonName: id,
      dnsNames,
      usage: 'server',
      ...validity,
    });
    return object('Secret v1', id, {
      type: 'kubernetes.io/tls',
      data: { 'tls.crt': btoa(certificate), 'tls.key': btoa(privateKey) },
    });
  };
}

function route({ id, name, host }: Site, parent: object = GATEWAY): ScaleObject {
  return object(`HTTPRoute ${GROUP}/v1`, id, {
    spec: { parentRefs: [parent], hostnames: [host], rules: [{ backendRefs: [{ name, port: 80 }] }] },
  });
}

function ingress(
  { id, name, host }: Site,
  paths: readonly string[],
  nginx: Readonly<Record<string, string>>,
  hasTls = true,
): Partial<Tenant> {
  const backend = { service: { name, port: { number: 80 } } };
  const spec = {
    ingressClassName: 'nginx',
    ...(hasTls && { tls: [{ hosts: [host], secretName: name }] }),
    rules: [
      { host, http: { paths: paths.map((path) => ({ path, pathType: 'ImplementationSpecific', backend })) } },
    ],
  };
  const annotations = Object.fromEntries(
    Object.entries(nginx).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]),
  );
  return {
    host,
    objects: [object('Ingress networking.k8s.io/v1', id, { spec }, { annotations })],
    ...(hasTls && { secret: secretFor(id, [host]) }),
  };
}

const below = (prefix: string): string => `/${prefix}(/|$)(.*)`;

export const SHAPES: Readonly<Record<string, Shape>> = {
  routes: shape((site) => ({ objects: [route(site)] })),
  'tls-ingresses': shape((site) => ingress(site, ['/'], {})),
  annotated: shape((site) => ingress(site, [below('api'), below('static'), '/()(.*)'], ANNOTATIONS)),
  'distinct-patterns': shape((site) => ({
    ...ingress(
      site,
      ['a', 'b', 'c'].map((part) => below(`${site.name}/${part}`)),
      ANNOTATIONS,
    ),
    path: `/${site.name}/a/x`,
  })),
  'one-host': shape(
    (site) => ({
      ...ingress({ ...site, host: 'api.test' }, [below(site.name)], REWRITE, false),
      path: `/${site.name}/x`,
    }),
    1,
  ),
  // Each has 16 routes, as in gateway-api-bench.
  listenersets: shape(({ id, name, host }, { https: port }) => {
    const hosts = Array.from({ length: 16 }, (_, nth) => `h${nth}.${host}`);
    const listener = {
      name: 'https',
      hostname: `*.${host}`,
      port,
      protocol: 'HTTPS',
      tls: { certificateRefs: [{ name }] },
    };
    return {
      host: `h0.${host}`,
      secret: secretFor(id, hosts),
      objects: [
        object(`ListenerSet ${GROUP}/v1`, id, { spec: { parentRef: GATEWAY, listeners: [listener] } }),
        ...hosts.map((one, nth) =>
          route({ id: `${id}-${nth}`, name, host: one }, { group: GROUP, kind: 'ListenerSet', name }),
        ),
      ],
    };
  }),
  'unused-configmaps': shape((site) => ({
    objects: [route(site), configMap(site.id, { 'ca.crt': 'x'.repeat(220_000) })],
  })),
};
