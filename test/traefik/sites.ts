/** Seeded routes, Ingresses and Middlewares, and the requests that probe them. */

import * as fc from 'fast-check';

import { type Fields, HTPASSWD, ANN } from '../support/app/migrated-site.js';
import type { TestRequest } from '../support/send-request.js';
import * as k8s from '../support/manifests.js';

export const NODE_ADDRESS = '10.244.0.1';
export const INGRESS_PORT = 9000;
/** Each rule of a site has a backend of its own. The last port is the authentication service. */
export const BACKEND_PORTS = Array.from({ length: 10 }, (_, index) => 7000 + index);
export const AUTH_PORT = 7009;

/** Objects whose names start with `name`, and that no request of another site reaches. */
export interface Site {
  readonly name: string;
  readonly port: number;
  readonly objects: readonly Fields[];
  readonly probes: readonly Probe[];
  /** How many of them Traefik must serve, if the site is not generated. */
  readonly served?: number;
}

export interface Probe extends TestRequest {
  readonly host: string;
  readonly path: string;
  /** It repeats a header or a query parameter. */
  readonly repeats?: boolean;
  /** Traefik normalizes its path before it selects a rule. */
  readonly isUnusual?: boolean;
  /** It is sent through the proxy on this port. */
  readonly proxyPort?: number;
}

const forwardAuth = { address: 'http://backend-9.apps.svc.cluster.local/', authResponseHeaders: ['X-User'] };
export const GUARDS = [
  { ipAllowList: { sourceRange: ['192.0.2.0/24'] } },
  { ipAllowList: { sourceRange: ['127.0.0.0/8'] } },
  { basicAuth: { secret: 'users' } },
  { basicAuth: { secret: 'users', headerField: 'X-User', removeHeader: true } },
  { forwardAuth },
  { forwardAuth: { ...forwardAuth, authRequestHeaders: ['Cookie', 'X-Role'] } },
];
export const EDITS = [
  { headers: { customRequestHeaders: { 'X-User': '' } } },
  { headers: { customRequestHeaders: { 'X-Role': 'guest' } } },
  { headers: { customRequestHeaders: { 'X-Role': '', 'X-Tenant': '' } } },
  { headers: { customRequestHeaders: { 'X-Tenant': 'a' } } },
  { headers: { customRequestHeaders: { Authorization: '' } } },
  { redirectRegex: { regex: '^http://[^/]+/admin/(.*)', replacement: 'http://moved.test/${1}' } },
  { redirectScheme: { scheme: 'https' } },
  { stripPrefix: { prefixes: ['/admin'] } },
  { addPrefix: { prefix: '/private' } },
  { replacePath: { path: '/index' } },
  { replacePathRegex: { regex: '^/api/(.*)', replacement: '/v2/$1' } },
];
const ADD_TENANT = {
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { add: [{ name: 'X-Tenant', value: 'b' }] },
};

const PREFIXES = ['/', '/', '/admin', '/admin/', '/admin/users', '/api', '/api/v1'];
const PATTERNS = [
  '^/admin',
  '\\.php$',
  '/.*',
  '^/api/v[0-9]+/',
  'users',
  '^/(admin|api)/.*$',
  '(?i)^/ADMIN/u',
];
const EXACT = ['/admin', '/api/v1', '/a.php'];
const PATHS = [
  '/',
  '/admin',
  '/admin/',
  '/admin/users',
  '/admin/users/1',
  '/administrator',
  '/admin/a.php',
  '/a.php',
  '/api',
  '/api/v1',
  '/api/v1/users',
  '/x/admin',
];
const UNUSUAL_PATHS = ['//admin/users', '/%61dmin/users', '/api/../admin/users'];

const middleware = fc.oneof(fc.constantFrom<Fields>(...GUARDS), fc.constantFrom<Fields>(...EDITS));
const pathOf = (type: string, values: readonly string[]) =>
  fc.constantFrom(...values).map((value) => ({ type, value }));
const match = fc
  .tuple(
    fc.oneof(
      pathOf('PathPrefix', PREFIXES),
      pathOf('PathPrefix', PREFIXES),
      pathOf('RegularExpression', PATTERNS),
      pathOf('Exact', EXACT),
    ),
    fc.oneof(
      { arbitrary: fc.constant({}), weight: 3 },
      {
        arbitrary: fc.constantFrom<Fields>(
          { method: 'POST' },
          { headers: [{ type: 'RegularExpression', name: 'User-Agent', value: 'Bot' }] },
          { headers: [{ name: 'X-Role', value: 'admin' }] },
          { queryParams: [{ type: 'RegularExpression', name: 'q', value: 'debug' }] },
        ),
        weight: 1,
      },
    ),
  )
  .map(([path, conditions]) => ({ path, ...conditions }));
const guard = fc.array(fc.constantFrom<Fields>(...GUARDS), { maxLength: 1 });
const hostname = fc.constantFrom<string>('www', 'www', 'www', '*', '');

/** Several rules that compete for requests. */
const competingRoutes = fc.array(
  fc.record({
    host: hostname,
    rules: fc.array(
      fc.record({
        matches: fc.array(match, { minLength: 1, maxLength: 2 }),
        chain: guard,
        addsTenant: fc.constant<boolean>(false),
      }),
      { minLength: 1, maxLength: 3 },
    ),
  }),
  { minLength: 1, maxLength: 3 },
);
/** Rules on hosts of their own, whose steps depend on each other. */
const longChains = fc
  .array(
    fc.record({
      matches: pathOf('PathPrefix', ['/', '/', '/admin']).map((path) => [{ path }]),
      chain: fc.array(middleware, { minLength: 2, maxLength: 4 }),
      addsTenant: fc.boolean(),
    }),
    { minLength: 1, maxLength: 1 },
  )
  .map((rules) => [{ host: 'www', rules }]);
const ingresses = fc.array(
  fc.record({
    host: fc.constantFrom('www', 'www', '*'),
    path: fc.oneof(
      pathOf('Prefix', PREFIXES),
      pathOf('ImplementationSpecific', PREFIXES),
      pathOf('Exact', EXACT),
    ),
    chain: fc.array(middleware, { maxLength: 2 }),
  }),
  { minLength: 1, maxLength: 3 },
);

export async function generateSites(seed: number, count: number): Promise<readonly Site[]> {
  const sample = <T>(arbitrary: fc.Arbitrary<T>): Promise<readonly T[]> =>
    fc.sample(arbitrary, { seed, numRuns: count });
  // Routes without a hostname would compete with those of other sites, so these sites have a port each.
  return [
    ...(await sample(competingRoutes)).map((routes, index) =>
      routeSite(`r${String(index)}`, 9101 + index, routes),
    ),
    ...(await sample(longChains)).map((routes, index) => routeSite(`c${String(index)}`, 9100, routes)),
    ...(await sample(ingresses)).map((specs, index) => ingressSite(`i${String(index)}`, specs)),
  ];
}

function routeSite(
  name: string,
  port: number,
  routes: typeof competingRoutes extends fc.Arbitrary<infer T> ? T : never,
): Site {
  const objects = routes.flatMap(({ host, rules }, routeIndex) => {
    const route = `${name}-${String(routeIndex)}`;
    const chains = rules.map(({ chain }, index) => middlewaresOf(`${route}-${String(index)}`, chain));
    const spec = {
      parentRefs: [{ name: 'edge', sectionName: `port-${String(port)}` }],
      ...(host !== '' && { hostnames: [`${host}.${name}.test`] }),
      rules: rules.map(({ matches, addsTenant }, index) => ({
        matches,
        filters: [
          ...(chains[index] ?? []).map((one) => ({
            type: 'ExtensionRef',
            extensionRef: { group: 'traefik.io', kind: 'Middleware', name: one.name },
          })),
          ...(addsTenant ? [ADD_TENANT] : []),
        ],
        backendRefs: [{ name: `backend-${String(routeIndex * 3 + index)}`, port: 80 }],
      })),
    };
    return [k8s.dated('HTTPRoute', `apps/${route}`, spec), ...chains.flat().map(({ object }) => object)];
  });
  return {
    name,
    port,
    objects,
    probes: probesOf(hostsOf(name, routes)),
  };
}

function ingressSite(name: string, specs: typeof ingresses extends fc.Arbitrary<infer T> ? T : never): Site {
  const objects = specs.flatMap(({ host, path, chain }, index) => {
    const middlewares = middlewaresOf(`${name}-${String(index)}`, chain);
    const rules = [
      k8s.ingressRule(`${host}.${name}.test`, `backend-${String(index)}`, path.value, path.type),
    ];
    const annotations = {
      'traefik.ingress.kubernetes.io/router.middlewares': middlewares
        .map((one) => `apps-${one.name}@kubernetescrd`)
        .join(','),
    };
    return [
      k8s.dated(
        'Ingress',
        `apps/${name}-${String(index)}`,
        { ingressClassName: 'traefik', rules },
        chain.length > 0 ? { annotations } : {},
      ),
      ...middlewares.map(({ object }) => object),
    ];
  });
  return {
    name,
    port: INGRESS_PORT,
    objects,
    probes: probesOf(hostsOf(name, specs)),
  };
}

function middlewaresOf(owner: string, chain: readonly Fields[]) {
  return chain.map((spec, index) => {
    const name = `${owner}-m${String(index)}`;
    return { name, object: k8s.manifest('Middleware traefik.io/v1alpha1', `apps/${name}`, spec) };
  });
}

function hostsOf(name: string, routes: readonly { readonly host: string }[]): readonly string[] {
  const hasOtherHosts = routes.some(({ host }) => host !== 'www');
  return ['www', ...(hasOtherHosts ? ['blog'] : [])].map((label) => `${label}.${name}.test`);
}

export function probesOf(hosts: readonly string[]): readonly Probe[] {
  const forged = { 'x-user': 'forged', 'x-tenant': 'forged' };
  return hosts.flatMap((host) =>
    [...PATHS, ...UNUSUAL_PATHS].flatMap((path) =>
      [
        { host, path, headers: forged },
        { host, path, headers: { ...forged, ...ANN, cookie: 'session=1', 'x-role': 'admin' } },
        {
          host,
          path: `${path}?q=nodebugs`,
          method: 'POST',
          headers: { 'user-agent': 'MyBot/1', cookie: 'session=1' },
        },
      ].map((probe) => ({ ...probe, isUnusual: UNUSUAL_PATHS.includes(path) })),
    ),
  );
}

/** What all sites share. The annotation of a Service is its endpoint in standalone mode. */
export const BACKENDS: readonly Fields[] = [
  k8s.secret('apps/users', { users: HTPASSWD }),
  ...BACKEND_PORTS.map((port, index) =>
    k8s.serviceAt(`apps/backend-${String(index)}`, `${NODE_ADDRESS}:${String(port)}`, { name: 'http' }),
  ),
];

export function infrastructureOf(sites: readonly Site[]): readonly Fields[] {
  const ports = [...new Set(sites.map(({ port }) => port))].filter((port) => port !== INGRESS_PORT);
  return [
    k8s.manifest('Namespace', 'apps'),
    ...BACKEND_PORTS.map((port, index) =>
      k8s.endpointSlice(
        `apps/backend-${String(index)}`,
        `backend-${String(index)}`,
        [{ name: 'http', port }],
        [{ addresses: [NODE_ADDRESS], conditions: { ready: true, serving: true } }],
      ),
    ),
    k8s.ingressClass('traefik', 'traefik.io/ingress-controller'),
    k8s.manifest('GatewayClass', 'traefik', { controllerName: 'traefik.io/gateway-controller' }),
    k8s.dated('Gateway', 'apps/edge', {
      gatewayClassName: 'traefik',
      listeners: ports.map((port) => ({ name: `port-${String(port)}`, port, protocol: 'HTTP' })),
    }),
  ];
}

/** Traefik waits for all its kinds. It needs no schemas for them. */
export const TRAEFIK_CRDS: readonly Fields[] =
  'IngressRoute IngressRouteTCP IngressRouteUDP Middleware MiddlewareTCP ServersTransport ServersTransportTCP TLSOption TLSStore TraefikService'
    .split(' ')
    .map((kind) => {
      const plural = `${kind.toLowerCase()}s`;
      const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
      return k8s.manifest('CustomResourceDefinition apiextensions.k8s.io/v1', `${plural}.traefik.io`, {
        group: 'traefik.io',
        scope: 'Namespaced',
        names: { kind, plural },
        versions: [{ name: 'v1alpha1', served: true, storage: true, schema }],
      });
    });
