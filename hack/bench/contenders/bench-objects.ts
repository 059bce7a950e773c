/** The resources that make the product do what its peers' configuration files say. */
import { BASIC_OBJECTS } from '../../../test/support/basic-objects.js';
import * as k8s from '../../../test/support/manifests.js';
import type { BenchCertificate } from '../bench-certificate.js';
import { hostName, PREFIXES, type Traffic } from './contender.js';
import { streamListeners } from './stream-objects.js';

const NAMESPACE = 'bench';
const BACKEND = [{ name: 'origin', port: 80 }];
const PARENT = [{ name: 'bench' }];
const UDP_PORT = { name: 'udp', port: 80, protocol: 'UDP' };

export interface GatewayOptions {
  readonly http: number;
  readonly https: number;
  readonly origin: number;
  readonly traffic: Traffic;
  readonly certificate: BenchCertificate;
}

/** The Gateway with its listeners, the certificate and the backend. */
export function gatewayObjects({ http, https, origin, traffic, certificate }: GatewayOptions): object[] {
  return [
    ...BASIC_OBJECTS,
    k8s.gateway('bench/bench', traffic === 'streams' ? streamListeners(http) : httpListeners(http, https)),
    k8s.encoded(
      k8s.tlsSecret('bench/bench', { certificate: certificate.chain, privateKey: certificate.key }),
    ),
    ...backend(origin, traffic === 'grpc' ? { appProtocol: 'kubernetes.io/h2c' } : {}),
  ];
}

function httpListeners(http: number, https: number): object[] {
  return [
    { name: 'http', port: http, protocol: 'HTTP' },
    { name: 'https', port: https, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'bench' }] } },
  ];
}

function backend(port: number, protocol: { readonly appProtocol?: string }): object[] {
  return [
    k8s.service('bench/origin', [{ name: 'tcp', port: 80, ...protocol }, UDP_PORT]),
    k8s.endpointSlice(
      'bench/origin',
      'origin',
      [
        { name: 'tcp', port, protocol: 'TCP', ...protocol },
        { ...UDP_PORT, port },
      ],
      [{ addresses: ['127.0.0.1'], conditions: { ready: true } }],
    ),
  ];
}

/** Everything to the origin; `/c/` through the cache; `/filtered/` with a match, filters and a retry on top. */
export function httpRoutes(): object[] {
  const filtered = {
    name: 'filtered',
    matches: [
      { path: { type: 'PathPrefix', value: '/filtered' }, headers: [{ name: 'X-Bench', value: 'yes' }] },
    ],
    filters: [
      {
        type: 'RequestHeaderModifier',
        requestHeaderModifier: { set: [{ name: 'X-Team', value: 'blue' }], remove: ['X-Bench'] },
      },
      {
        type: 'ResponseHeaderModifier',
        responseHeaderModifier: { add: [{ name: 'X-Served-By', value: 'bench' }] },
      },
    ],
    retry: { codes: [503], attempts: 2, backoff: '10ms' },
    backendRefs: BACKEND,
  };
  const cached = {
    name: 'cached',
    matches: [{ path: { type: 'PathPrefix', value: '/c' } }],
    backendRefs: BACKEND,
  };
  const rest = { name: 'rest', backendRefs: BACKEND };
  return [
    k8s.manifest('HTTPRoute', 'bench/all', { parentRefs: PARENT, rules: [filtered, cached, rest] }),
    k8s.cachePolicy('bench/cached', k8s.routeRef('all', 'cached'), { handler: 'proxycache' }),
  ];
}

/** `/script/` through a TricksterFilter. */
export function scriptRoute(): object[] {
  const source = `export function onRequest({ headers }: FilterRequest): void {
    headers.set('x-team', headers.get('x-bench') === 'yes' ? 'blue' : 'green');
  }`;
  const extensionRef = { group: 'trickstercache.org', kind: 'TricksterFilter', name: 'script' };
  const rule = {
    matches: [{ path: { type: 'PathPrefix', value: '/script' } }],
    filters: [{ type: 'ExtensionRef', extensionRef }],
    backendRefs: BACKEND,
  };
  return [
    k8s.manifest('TricksterFilter', 'bench/script', { source }),
    k8s.manifest('HTTPRoute', 'bench/script', { parentRefs: PARENT, rules: [rule] }),
  ];
}

/** Everything to a Prometheus, through the time series cache. */
export function seriesRoute(): object[] {
  return [
    k8s.manifest('HTTPRoute', 'bench/all', { parentRefs: PARENT, rules: [{ backendRefs: BACKEND }] }),
    k8s.cachePolicy('bench/series', k8s.routeRef('all'), { provider: 'prometheus' }),
  ];
}

export function grpcRoute(): object[] {
  return [k8s.manifest('GRPCRoute', 'bench/all', { parentRefs: PARENT, rules: [{ backendRefs: BACKEND }] })];
}

/** One route for each virtual host, one rule for each prefix; without TLS, as nginx has them. */
export function hostRoutes(count: number): object[] {
  return Array.from({ length: count }, (_, index) =>
    k8s.manifest('HTTPRoute', `bench/host-${index}`, {
      parentRefs: [{ name: 'bench', sectionName: 'http' }],
      hostnames: [hostName(index)],
      rules: PREFIXES.map((value) => ({
        matches: [{ path: { type: 'PathPrefix', value } }],
        backendRefs: BACKEND,
      })),
    }),
  );
}

export const CHANGING_HOST = 'changing.bench.test';

/** A cached route whose rule is another one each time, and says so in its responses. */
export function changingRoute(revision: number): object[] {
  const metadata = { name: 'changing', namespace: NAMESPACE };
  const targetRefs = [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: metadata.name }];
  const responseHeaderModifier = { set: [{ name: 'X-Revision', value: String(revision) }] };
  const rule = {
    matches: [`/revision-${revision}`, '/'].map((value) => ({ path: { type: 'PathPrefix', value } })),
    filters: [{ type: 'ResponseHeaderModifier', responseHeaderModifier }],
    backendRefs: BACKEND,
  };
  const spec = { parentRefs: PARENT, hostnames: [CHANGING_HOST], rules: [rule] };
  return [
    k8s.manifest('HTTPRoute', 'bench/changing', spec),
    k8s.manifest('TricksterCachePolicy', 'bench/changing', { targetRefs, handler: 'proxycache' }),
  ];
}

/** The usual routes, and the same for a host with a firewall. */
export function wafRoutes(): object[] {
  const target = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'waf' };
  const rules = [
    { name: 'cached', matches: [{ path: { type: 'PathPrefix', value: '/c' } }], backendRefs: BACKEND },
    { name: 'rest', backendRefs: BACKEND },
  ];
  return [
    ...httpRoutes(),
    k8s.manifest('HTTPRoute', 'bench/waf', { parentRefs: PARENT, hostnames: ['waf.bench.test'], rules }),
    k8s.cachePolicy('bench/waf', { ...target, sectionName: 'cached' }, { handler: 'proxycache' }),
    k8s.trafficPolicy('bench/waf', target, { waf: {} }),
  ];
}
