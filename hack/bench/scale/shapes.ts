/** Clusters as users have them. A shape makes one tenant: its objects, and a request that reaches it. */
import { issueCertificate } from '../../../src/shared/formats/tls/issue-certificate.js';
import * as k8s from '../../../test/support/manifests.js';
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

export const CACHED_HOST = 'cached.example.test';

/** Changes every Ingress and its TLS server through the settings of ingress-nginx, and every HTTPRoute through a policy of the Gateway. */
export function editOfEveryRoute(nth: number): readonly ScaleObject[] {
  return [
    k8s.configMap('infra/nginx', {
      'proxy-read-timeout': `${61 + nth}`,
      'proxy-send-timeout': `${61 + nth}`,
      'ssl-ciphers': nth % 2 === 0 ? 'ECDHE+AESGCM' : 'ECDHE+AESGCM:ECDHE+CHACHA20',
    }),
    k8s.trafficPolicy(
      'infra/edge',
      { group: GROUP, kind: 'Gateway', name: 'edge' },
      { compression: { minSize: `${1000 + nth}` } },
    ),
  ];
}

export function sharedObjects(ports: Ports): readonly ScaleObject[] {
  const { http, https } = ports;
  const all = { namespaces: { from: 'All' } };
  return [
    k8s.manifest('Namespace', 'infra'),
    ...Array.from({ length: NAMESPACES }, (_, nth) => k8s.manifest('Namespace', `team-${nth}`)),
    {
      ...k8s.manifest('Service', 'infra/edge', {
        type: 'LoadBalancer',
        ports: [http, https].map((port) => ({ name: `p${port}`, port })),
      }),
      status: { loadBalancer: { ingress: [{ ip: '127.0.0.1' }] } },
    },
    k8s.gatewayClass(),
    k8s.ingressClass(),
    k8s.configMap('infra/nginx', {}),
    k8s.gateway('infra/edge', [{ name: 'http', port: http, protocol: 'HTTP', allowedRoutes: all }], {
      allowedListeners: all,
    }),
    ...backendOf('infra/cached', ports),
    route({ id: 'infra/cached', name: 'cached', host: CACHED_HOST }),
    k8s.cachePolicy('infra/cached', k8s.routeRef('cached'), { handler: 'proxycache' }),
  ];
}

function backendOf(id: string, { origin }: Ports): readonly ScaleObject[] {
  return [k8s.service(id), k8s.endpointSlice(id, id.replace(/.*\//, ''), [{ port: origin }])];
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
    return k8s.encoded(
      k8s.tlsSecret(id, issueCertificate({ commonName: id, dnsNames, usage: 'server', ...validity })),
    );
  };
}

function route({ id, name, host }: Site, parent: object = GATEWAY): ScaleObject {
  return k8s.dated('HTTPRoute', id, { parentRefs: [parent], hostnames: [host], rules: [k8s.ruleTo(name)] });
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
  return {
    host,
    objects: [k8s.dated('Ingress', id, spec, { annotations: k8s.nginxAnnotations(nginx) })],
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
        k8s.dated('ListenerSet', id, { parentRef: GATEWAY, listeners: [listener] }),
        ...hosts.map((one, nth) =>
          route({ id: `${id}-${nth}`, name, host: one }, { group: GROUP, kind: 'ListenerSet', name }),
        ),
      ],
    };
  }),
  'unused-configmaps': shape((site) => ({
    objects: [route(site), k8s.configMap(site.id, { 'ca.crt': 'x'.repeat(220_000) })],
  })),
};
