/** Seeded IngressRoutes whose rules overlap, and fixed ones for TLS and TCP. Each site has an entry point of its own. */

import * as fc from 'fast-check';

import type { Fields } from '../support/app/migrated-site.js';
import { selfSigned } from '../support/certificates.js';
import * as k8s from '../support/manifests.js';
import { EDITS, GUARDS, NODE_ADDRESS, probesOf, type Site } from './sites.js';

/** The class keeps these apart from the Gateways and Ingresses of the other sites. */
export const CRD_CLASS = 'crd';
export const TLS_BACKEND_PORT = 7010;
export const CERTIFICATE = selfSigned(['*.tls.test']);

const FIRST_PORT = 9201;
/** Traefik's order among equal priorities is random, so each router of a site has its own remainder. */
const ROUTERS = 8;

/** `SITE` stands for the site's name. */
const MATCHERS = {
  v3: {
    hosts: [
      ...Array.from({ length: 6 }, () => 'Host(`www.SITE.test`)'),
      'Host(`BLOG.SITE.test`)',
      '(Host(`www.SITE.test`) || Host(`blog.SITE.test`))',
      'Host(`*.SITE.test`)',
      'HostRegexp(`^[a-z]+\\.SITE\\.test$`)',
      'HostRegexp(`^a\\.|blog`)',
      '!Host(`www.SITE.test`)',
    ],
    others: [
      'Method(`post`)',
      'Header(`X-Role`, `admin`)',
      'HeaderRegexp(`User-Agent`, `Bot`)',
      'Query(`q`, `nodebugs`)',
      'QueryRegexp(`q`, `debug`)',
      'ClientIP(`127.0.0.0/8`)',
      'ClientIP(`192.0.2.0/24`)',
      '!Method(`POST`)',
    ],
    paths: [
      'PathRegexp(`\\.php$`)',
      'PathRegexp(`^/api/v[0-9]+/`)',
      'PathRegexp(`(?i)^/ADMIN/u|^/x`)',
      '!PathRegexp(`users`)',
    ],
  },
  v2: {
    hosts: [
      'Host(`www.SITE.test`, `blog.SITE.test`)',
      'HostRegexp(`{name:[a-z]+}.SITE.test`)',
      'HostHeader(`www.SITE.test`)',
    ],
    others: [
      'Method(`PUT`, `POST`)',
      'Headers(`X-Role`, `admin`)',
      'HeadersRegexp(`User-Agent`, `Bot`)',
      'Query(`q=nodebugs`)',
    ],
    paths: [
      'PathPrefix(`/api`, `/x`)',
      'Path(`/admin/{name}`)',
      'PathPrefix(`/api/{version:v[0-9]{1,2}}`)',
      '!Path(`/admin`, `/api`)',
    ],
  },
} as const;
const PATHS = [
  ...['/', '/admin', '/admin', '/admin/', '/admin/users', '/api', '/api/v1'].map(
    (path) => `PathPrefix(\`${path}\`)`,
  ),
  ...['/admin', '/admin/users', '/a.php'].map((path) => `Path(\`${path}\`)`),
  '!PathPrefix(`/admin`)',
  '!(PathPrefix(`/api`) || Path(`/admin/users`))',
];

function matchOf(syntax: 'v2' | 'v3'): fc.Arbitrary<{ match: string; syntax: string }> {
  const { hosts, others, paths } = MATCHERS[syntax];
  const sometimes = (arbitrary: fc.Arbitrary<string>, weight: number): fc.Arbitrary<string> =>
    fc.oneof({ arbitrary, weight }, { arbitrary: fc.constant(''), weight: 10 - weight });
  const path = fc.constantFrom(...PATHS, ...paths);
  const twoPaths = fc.tuple(path, fc.constantFrom('||', '||', '&&'), path).map((all) => `(${all.join(' ')})`);
  const alternative = fc
    .tuple(
      sometimes(fc.constantFrom(...hosts), 8),
      sometimes(fc.oneof(path, path, twoPaths), 8),
      sometimes(fc.constantFrom(...others), 2),
    )
    .map((parts) => parts.filter(Boolean).join(' && ') || 'PathPrefix(`/`)');
  return fc
    .tuple(alternative, sometimes(alternative, 2))
    .map((all) => ({ match: all.filter(Boolean).join(' || '), syntax }));
}

const router = fc.record({
  rule: fc.oneof({ arbitrary: matchOf('v3'), weight: 3 }, { arbitrary: matchOf('v2'), weight: 1 }),
  rank: fc.constantFrom(0, 0, 0, 0, 1, 6, 100, -2),
  guards: fc.array(fc.constantFrom<Fields>(...GUARDS), { maxLength: 1 }),
  edits: fc.array(fc.constantFrom<Fields>(...EDITS), { maxLength: 1 }),
  reference: fc.constantFrom('name', 'qualified', 'chain'),
  isWeighted: fc.boolean(),
});
type Router = typeof router extends fc.Arbitrary<infer T> ? T : never;

const traefik = (kind: string, name: string, spec: Fields): Fields =>
  k8s.manifest(`${kind} traefik.io/v1alpha1`, `apps/${name}`, spec, {
    annotations: { 'kubernetes.io/ingress.class': CRD_CLASS },
  });
const backend = (index: number, more: Fields = {}): Fields => ({
  name: `backend-${String(index)}`,
  port: 80,
  ...more,
});
const entryPointOf = (port: number): Fields => ({ entryPoints: [`port-${String(port)}`] });

export async function generateIngressRouteSites(seed: number, count: number): Promise<readonly Site[]> {
  const sites = await fc.sample(fc.array(router, { minLength: 3, maxLength: 6 }), { seed, numRuns: count });
  return [
    ...sites.map((routers, index): Site => {
      const [name, port] = [`g${String(index)}`, FIRST_PORT + index];
      const hosts = ['www', 'blog', 'a.b'].map((label) => `${label}.${name}.test`);
      return {
        name,
        port,
        objects: routers.flatMap((one, at) => objectsOf(one, at, { name, port })),
        probes: [
          ...probesOf([...hosts, `Shop.${name}.test:${String(port)}`]),
          ...hosts.flatMap((host) =>
            ['/', '/admin/users', '/api/v1'].flatMap((path) => [
              { host, path: `${path}?q=x&q=nodebugs`, repeats: true },
              { host, path, headers: { 'x-role': ['user', 'admin'] }, repeats: true },
            ]),
          ),
        ],
      };
    }),
    tlsSite(FIRST_PORT - 1),
    { ...tcpSite('open', FIRST_PORT - 2, '127.0.0.0/8'), served: 1 },
    { ...tcpSite('denied', FIRST_PORT - 3, '192.0.2.0/24'), served: 0 },
  ];
}

function objectsOf(
  { rule, rank, guards, edits, reference, isWeighted }: Router,
  index: number,
  site: Pick<Site, 'name' | 'port'>,
): readonly Fields[] {
  const name = `${site.name}-${String(index)}`;
  const specs = [...guards, ...edits];
  const links = specs.map((_, at) => ({
    name: reference === 'name' ? `${name}-m${String(at)}` : `apps-${name}-m${String(at)}@kubernetescrd`,
  }));
  const hasChain = reference === 'chain' && links.length > 0;
  let match = rule.match.replaceAll('SITE', site.name);
  while (match.length % ROUTERS !== index) match += ' ';
  const route = {
    kind: 'Rule',
    match,
    syntax: rule.syntax,
    ...(rank !== 0 && { priority: rank * ROUTERS + index }),
    middlewares: hasChain ? [{ name }] : links,
    services: [isWeighted ? { kind: 'TraefikService', name } : backend(index, { port: 'http' })],
  };
  const weighted = { services: [backend(8, { weight: 0 }), backend(index, { weight: 3 })] };
  return [
    traefik('IngressRoute', name, { ...entryPointOf(site.port), routes: [route] }),
    ...specs.map((spec, at) => traefik('Middleware', `${name}-m${String(at)}`, spec)),
    ...(hasChain ? [traefik('Middleware', name, { chain: { middlewares: links } })] : []),
    ...(isWeighted ? [traefik('TraefikService', name, { weighted })] : []),
  ];
}

/** HTTPS, TLS termination and TLS passthrough on one port. */
function tlsSite(port: number): Site {
  const head = entryPointOf(port);
  const secure = { name: 'tls-backend', port: 443 };
  const http = (host: string, service: Fields, tls: Fields = {}): Fields =>
    traefik('IngressRoute', `tls-${host}`, {
      ...head,
      tls,
      routes: [{ match: `Host(\`${host}.tls.test\`)`, services: [service] }],
    });
  const tcp = (host: string, service: Fields, tls: Fields, middlewares: readonly Fields[] = []): Fields =>
    traefik('IngressRouteTCP', `tls-${host}`, {
      ...head,
      tls,
      routes: [{ match: `HostSNI(\`${host}.tls.test\`)`, services: [service], middlewares }],
    });
  const hosts = ['plain', 'secure', 'mutual', 'terminated', 'passed', 'denied'];
  return {
    name: 'tls',
    served: 4,
    port,
    objects: [
      k8s.tlsSecret('apps/tls-certificate', CERTIFICATE),
      k8s.secret('apps/tls-ca', { 'ca.crt': CERTIFICATE.certificate }),
      k8s.serviceAt('apps/tls-backend', `${NODE_ADDRESS}:${String(TLS_BACKEND_PORT)}`, {
        name: 'https',
        port: 443,
      }),
      k8s.endpointSlice(
        'apps/tls-backend',
        'tls-backend',
        [{ name: 'https', port: TLS_BACKEND_PORT }],
        [{ addresses: [NODE_ADDRESS], conditions: { ready: true, serving: true } }],
      ),
      traefik('TLSStore', 'default', { defaultCertificate: { secretName: 'tls-certificate' } }),
      traefik('TLSOption', 'tls-mutual', {
        clientAuth: { secretNames: ['tls-ca'], clientAuthType: 'RequireAndVerifyClientCert' },
      }),
      traefik('ServersTransport', 'tls-secure', {
        serverName: 'backend.tls.test',
        rootCAs: [{ secret: 'tls-ca' }],
      }),
      traefik('MiddlewareTCP', 'tls-denied', { ipAllowList: { sourceRange: ['192.0.2.0/24'] } }),
      http('plain', backend(0)),
      http('secure', { ...secure, serversTransport: 'tls-secure' }),
      http('mutual', backend(1), { options: { name: 'tls-mutual' } }),
      tcp('terminated', backend(2), {}),
      tcp('passed', secure, { passthrough: true }),
      tcp('denied', secure, { passthrough: true }, [{ name: 'tls-denied' }]),
    ],
    probes: hosts.map((host) => ({
      host: `${host}.tls.test`,
      path: '/',
      isSecure: true,
      tls: { ca: CERTIFICATE.certificate },
    })),
  };
}

function tcpSite(name: string, port: number, network: string): Site {
  const route = { match: 'HostSNI(`*`)', services: [backend(3)], middlewares: [{ name: `${name}-list` }] };
  return {
    name,
    port,
    objects: [
      traefik('MiddlewareTCP', `${name}-list`, { ipAllowList: { sourceRange: [network] } }),
      traefik('IngressRouteTCP', `${name}-route`, { ...entryPointOf(port), routes: [route] }),
    ],
    probes: [{ host: `${name}.test`, path: '/' }],
  };
}
