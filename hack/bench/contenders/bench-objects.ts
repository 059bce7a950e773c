/** The resources that make the product do what its peers' configuration files say. */
import { BASIC_OBJECTS } from '../../../test/support/basic-objects.js';
import type { BenchCertificate } from '../bench-certificate.js';
import { hostName, PREFIXES, type Traffic } from './contender.js';
import { streamListeners } from './stream-objects.js';

const NAMESPACE = 'bench';
const GATEWAY_API = 'gateway.networking.k8s.io/v1';
const OWN_API = 'trickstercache.org/v1alpha1';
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
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  return [
    ...BASIC_OBJECTS,
    {
      apiVersion: GATEWAY_API,
      kind: 'Gateway',
      metadata: { name: 'bench', namespace: NAMESPACE },
      spec: {
        gatewayClassName: 'trickster',
        listeners: traffic === 'streams' ? streamListeners(http) : httpListeners(http, https),
      },
    },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'bench', namespace: NAMESPACE },
      type: 'kubernetes.io/tls',
      data: { 'tls.crt': base64(certificate.chain), 'tls.key': base64(certificate.key) },
    },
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
  const metadata = { name: 'origin', namespace: NAMESPACE };
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { ports: [{ name: 'tcp', port: 80, ...protocol }, UDP_PORT] },
    },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...metadata, labels: { 'kubernetes.io/service-name': 'origin' } },
      addressType: 'IPv4',
      ports: [
        { name: 'tcp', port, protocol: 'TCP', ...protocol },
        { ...UDP_PORT, port },
      ],
      endpoints: [{ addresses: ['127.0.0.1'], conditions: { ready: true } }],
    },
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
    {
      apiVersion: GATEWAY_API,
      kind: 'HTTPRoute',
      metadata: { name: 'all', namespace: NAMESPACE },
      spec: { parentRefs: PARENT, rules: [filtered, cached, rest] },
    },
    {
      apiVersion: OWN_API,
      kind: 'TricksterCachePolicy',
      metadata: { name: 'cached', namespace: NAMESPACE },
      spec: {
        targetRefs: [
          { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'all', sectionName: 'cached' },
        ],
        handler: 'proxycache',
      },
    },
  ];
}

/** `/script/` through a TricksterFilter. */
export function scriptRoute(): object[] {
  const metadata = { name: 'script', namespace: NAMESPACE };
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
    { apiVersion: OWN_API, kind: 'TricksterFilter', metadata, spec: { source } },
    { apiVersion: GATEWAY_API, kind: 'HTTPRoute', metadata, spec: { parentRefs: PARENT, rules: [rule] } },
  ];
}

/** Everything to a Prometheus, through the time series cache. */
export function seriesRoute(): object[] {
  return [
    {
      apiVersion: GATEWAY_API,
      kind: 'HTTPRoute',
      metadata: { name: 'all', namespace: NAMESPACE },
      spec: { parentRefs: PARENT, rules: [{ backendRefs: BACKEND }] },
    },
    {
      apiVersion: OWN_API,
      kind: 'TricksterCachePolicy',
      metadata: { name: 'series', namespace: NAMESPACE },
      spec: {
        targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'all' }],
        provider: 'prometheus',
      },
    },
  ];
}

export function grpcRoute(): object[] {
  return [
    {
      apiVersion: GATEWAY_API,
      kind: 'GRPCRoute',
      metadata: { name: 'all', namespace: NAMESPACE },
      spec: { parentRefs: PARENT, rules: [{ backendRefs: BACKEND }] },
    },
  ];
}

/** One route for each virtual host, one rule for each prefix; without TLS, as nginx has them. */
export function hostRoutes(count: number): object[] {
  return Array.from({ length: count }, (_, index) => ({
    apiVersion: GATEWAY_API,
    kind: 'HTTPRoute',
    metadata: { name: `host-${index}`, namespace: NAMESPACE },
    spec: {
      parentRefs: [{ name: 'bench', sectionName: 'http' }],
      hostnames: [hostName(index)],
      rules: PREFIXES.map((value) => ({
        matches: [{ path: { type: 'PathPrefix', value } }],
        backendRefs: BACKEND,
      })),
    },
  }));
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
    { apiVersion: GATEWAY_API, kind: 'HTTPRoute', metadata, spec },
    {
      apiVersion: OWN_API,
      kind: 'TricksterCachePolicy',
      metadata,
      spec: { targetRefs, handler: 'proxycache' },
    },
  ];
}

/** The usual routes, and the same for a host with a firewall. */
export function wafRoutes(): object[] {
  const metadata = { name: 'waf', namespace: NAMESPACE };
  const target = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', name: 'waf' };
  const rules = [
    { name: 'cached', matches: [{ path: { type: 'PathPrefix', value: '/c' } }], backendRefs: BACKEND },
    { name: 'rest', backendRefs: BACKEND },
  ];
  return [
    ...httpRoutes(),
    {
      apiVersion: GATEWAY_API,
      kind: 'HTTPRoute',
      metadata,
      spec: { parentRefs: PARENT, hostnames: ['waf.bench.test'], rules },
    },
    {
      apiVersion: OWN_API,
      kind: 'TricksterCachePolicy',
      metadata,
      spec: { targetRefs: [{ ...target, sectionName: 'cached' }], handler: 'proxycache' },
    },
    {
      apiVersion: OWN_API,
      kind: 'TricksterTrafficPolicy',
      metadata,
      spec: { targetRefs: [target], waf: {} },
    },
  ];
}
