import { hashSync } from 'bcryptjs';
import { selfSigned } from '../../../test/support/certificates.js';
import * as k8s from '../../../test/support/manifests.js';

export interface Ports {
  readonly gateway: number;
  /** HTTPS and HTTP/3. */
  readonly secure: number;
  readonly management: number;
  readonly metrics: number;
  readonly redis: number;
  /** The backend and the mirror target of the victim. */
  readonly victim: number;
  readonly hostile: number;
  /** Accepts connections and never responds. */
  readonly silent: number;
}

export const VICTIM_USERS = 200;
const to = (name: string): object[] => [{ name, port: 80 }];
const mirrorTo = (name: string): object => ({
  type: 'RequestMirror',
  requestMirror: { backendRef: { name, port: 80 } },
});

/** Makes the objects of one namespace. Each route `NAME` serves the host `NAME.NAMESPACE.test`. */
function team(namespace: string) {
  const traffic = (name: string, spec: object) =>
    k8s.trafficPolicy(`${namespace}/${name}`, k8s.routeRef(name), spec);
  return {
    service: (name: string, port: number) => k8s.serviceAt(`${namespace}/${name}`, port),
    route: (name: string, ...rules: object[]) =>
      k8s.manifest('HTTPRoute', `${namespace}/${name}`, {
        parentRefs: [{ namespace: 'infra', name: 'edge' }],
        hostnames: [`${name}.${namespace}.test`],
        rules: (rules.length > 0 ? rules : [{}]).map((rule) => ({ backendRefs: to('app'), ...rule })),
      }),
    users: (auth: string) => k8s.encoded(k8s.secret(`${namespace}/users`, { auth })),
    /** Attaches a filter with this `onRequest` to the route of the same name. */
    filter: (name: string, body: string) => [
      k8s.manifest('TricksterFilter', `${namespace}/${name}`, {
        source: `export function onRequest(request) { ${body} }`,
      }),
      traffic(name, { filters: [{ name }] }),
    ],
    cache: (name: string, spec: object) => k8s.cachePolicy(`${namespace}/${name}`, k8s.routeRef(name), spec),
    traffic,
  };
}

const BASIC = { authentication: { basic: { usersFrom: { name: 'users' } } } };

function victimObjects(ports: Ports): object[] {
  const { service, route, users, cache, traffic, filter } = team('victim');
  const hash = hashSync('right', 4);
  return [
    service('app', ports.victim),
    route('plain'),
    route('cached'),
    cache('cached', { handler: 'proxycache' }),
    ...filter('cached', `request.cache.addKey(request.headers.get('x-device') ?? 'desktop');`),
    route('mirrored', { filters: [mirrorTo('app')] }),
    route('private'),
    users(Array.from({ length: VICTIM_USERS }, (_, user) => `user${user}:${hash}`).join('\n')),
    traffic('private', BASIC),
  ];
}

/** The body of `onRequest`, by route. The hoarding filters stay within their own limit, and together exceed that of the namespace. */
export const HOSTILE_FILTERS: Readonly<Record<string, string>> = {
  'filter-loop': 'for (;;) console.log("still here");',
  'filter-built-in': 'Array.prototype.indexOf.call({ length: 2 ** 53 }, 1);',
  'filter-memory': 'for (const kept = []; ; ) kept.push(new Uint8Array(1e6).fill(1));',
  ...Object.fromEntries(
    Array.from({ length: 16 }, (_, i) => [
      `filter-hoard-${i}`,
      'globalThis.kept ??= new Uint8Array(3e6).fill(1);',
    ]),
  ),
};

function hostileObjects(ports: Ports): object[] {
  const { service, route, users, cache, traffic, filter } = team('hostile');
  const slowPatterns = Array.from({ length: 16 }, (_, i) => ({
    matches: [{ path: { type: 'RegularExpression', value: `/.*1.{${900 + i}}` } }],
  }));
  return [
    service('app', ports.hostile),
    service('silent', ports.silent),
    service('self', ports.gateway),
    ...['cached', 'compressed', 'prometheus', 'clickhouse', 'private'].map((name) => route(name)),
    cache('cached', { handler: 'proxycache' }),
    cache('compressed', { handler: 'proxycache' }),
    traffic('compressed', { compression: {} }),
    cache('prometheus', { handler: 'proxycache', provider: 'prometheus' }),
    cache('clickhouse', { handler: 'proxycache', provider: 'clickhouse' }),
    users(`admin:$2b$12${hashSync('right', 4).slice(6)}`),
    traffic('private', BASIC),
    route('patterns', ...slowPatterns),
    route('snippets'),
    traffic('snippets', {
      nginx: {
        httpSnippet: 'map $http_x_text $kind { "~.*a.{990}b" 1; }',
        locationSnippet: `add_header X-Kind $kind; if ($arg_slow) { ${'set $a $arg_last; '.repeat(5_000)} }`,
      },
    }),
    ...Object.entries(HOSTILE_FILTERS).flatMap(([name, body]) => [route(name), ...filter(name, body)]),
    route('mirrored', { filters: [mirrorTo('silent')] }),
    route('loop', { backendRefs: to('self') }),
    traffic('loop', { requestRewriter: ['Via', 'CDN-Loop'].map((name) => ['header', 'delete', name]) }),
    route('mirror-loop', { filters: [mirrorTo('self'), mirrorTo('self')] }),
    route('silent', { backendRefs: to('silent') }),
  ];
}

export function manifests(ports: Ports): string {
  const listener = {
    name: 'http',
    port: ports.gateway,
    protocol: 'HTTP',
    allowedRoutes: { namespaces: { from: 'All' } },
  };
  const secure = {
    ...listener,
    name: 'https',
    port: ports.secure,
    protocol: 'HTTPS',
    tls: { certificateRefs: [{ name: 'tls' }] },
  };
  const annotations = { 'trickstercache.org/http3': 'true' };
  return k8s.jsonOf([
    k8s.addressPool(),
    k8s.tlsSecret('infra/tls', selfSigned(['*.hostile.test'])),
    k8s.gatewayClass('edge'),
    k8s.gateway('infra/edge', [listener, secure], { gatewayClassName: 'edge' }, { annotations }),
    ...victimObjects(ports),
    ...hostileObjects(ports),
  ]);
}

/** Every size is the default. */
export function configuration(ports: Ports): string {
  return JSON.stringify({
    kubernetes: { defaults: { addressing: 'pool', filters: true } },
    mgmt: { listen_port: ports.management },
    metrics: { listen_address: '127.0.0.1', listen_port: ports.metrics },
    logging: { log_level: 'warn' },
    engine: { workers: 2 },
    caches: { default: { provider: 'redis', redis: { endpoint: `127.0.0.1:${ports.redis}` } } },
  });
}
