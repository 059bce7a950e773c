/** The Kubernetes objects that lead to a backend: plainly, and with the features that a scenario has drawn. */
import * as k8s from '../../test/support/manifests.js';
import { type Manifest, service } from '../apps/support/manifests.js';
import type { Backend } from './backend.js';
import type { Feature, Scenario } from './scenarios.js';

export const AUTHENTICATION_SERVICE = 'authentication';
const HOSTNAMES = ['localhost', 'shop.example.com'];

/** One rule that reads the body. The Core Rule Set would object to the calls, and takes seconds for large ones. */
const FIREWALL = {
  coreRuleSet: false,
  partialInspection: 'all',
  rules: 'SecRule REQUEST_BODY|ARGS "@contains forbidden" "id:1,phase:2,deny"',
};
const AUTHENTICATION = {
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    http: {},
    backendRef: { name: AUTHENTICATION_SERVICE, port: 80 },
    forwardBody: { maxSize: 16_000_000 },
  },
};

export function route(kind: 'HTTPRoute' | 'GRPCRoute', name: string, rule: object): Manifest {
  const sections = kind === 'HTTPRoute' ? ['http', 'https'] : ['grpc', 'grpcs'];
  const parentRefs = sections.map((sectionName) => ({ name: 'shop', sectionName }));
  const spec = { parentRefs, hostnames: HOSTNAMES, rules: [rule] };
  return k8s.manifest(kind, `shop/${name}`, spec);
}

/** The path of a call. Every gRPC backend has the same method, so the metadata `x-backend` selects one. */
export function pathTo({ service: name, endpoint }: Backend, compress = false): string {
  if (endpoint.protocol === 'grpc') return '/interop.Peer/Call';
  return compress ? `/${name}-compressed` : `/${name}`;
}

export function plainObjects(backend: Backend): readonly Manifest[] {
  const { service: name, endpoint } = backend;
  const objects = serviceObjects(name, backend);
  if (endpoint.protocol === 'grpc') {
    const matches = [{ headers: [{ name: 'x-backend', value: name }] }];
    return [...objects, route('GRPCRoute', name, { matches, backendRefs: [{ name, port: 80 }] })];
  }
  const compressed = httpRoute(pathTo(backend, true), name);
  const compression = policy('Traffic', compressed, { compression: { codings: ['zstd', 'br', 'gzip'] } });
  return [...objects, httpRoute(pathTo(backend), name), compressed, compression];
}

/** A route at `path` with a Service of its own, before or after the scenario's edit. */
export function featureObjects(
  path: string,
  backend: Backend,
  { features = [], edit, timeoutMs = 80_000 }: Scenario,
  isEdited: boolean,
): readonly Manifest[] {
  const has = (feature: Feature): boolean => features.includes(feature);
  const name = path.slice(1) + (isEdited && edit === 'service' ? '-next' : '');
  const settings = {
    ...(has('concurrency limit') && { concurrency: { maxRequests: 200 } }),
    ...(isEdited && edit === 'settings' && { connectTimeout: '7s' }),
  };
  const entry = has('buffering')
    ? ingress(path, name, 'on')
    : httpRoute(path, name, ruleFields(has, timeoutMs));
  return [
    entry,
    ...serviceObjects(name, backend, settings),
    ...(has('buffering') ? [ingress(pathTo(backend), backend.service, 'off')] : []),
    ...(has('firewall') ? [policy('Traffic', entry, { waf: FIREWALL })] : []),
    ...(has('cache')
      ? [policy('Cache', entry, { handler: 'proxycache', freshness: { defaultTTL: '1m' } })]
      : []),
  ];
}

function ruleFields(has: (feature: Feature) => boolean, timeoutMs: number): object {
  return {
    ...(has('authentication') && { filters: [AUTHENTICATION] }),
    ...(has('timeouts') && { timeouts: { request: `${timeoutMs}ms` } }),
    ...(has('retries') && { retry: { codes: [500], attempts: 2, backoff: '10ms' } }),
  };
}

function httpRoute(path: string, name: string, rule: object = {}): Manifest {
  const backendRefs = [{ name, port: 80 }];
  return route('HTTPRoute', path.slice(1), { matches: [{ path: { value: path } }], backendRefs, ...rule });
}

function ingress(path: string, name: string, buffering: 'on' | 'off'): Manifest {
  const annotations = {
    'nginx.ingress.kubernetes.io/proxy-request-buffering': buffering,
    'nginx.ingress.kubernetes.io/proxy-body-size': '0',
    'nginx.ingress.kubernetes.io/ssl-redirect': 'false',
  };
  return k8s.ingress(
    `shop/${path.slice(1)}`,
    {
      tls: [{ hosts: HOSTNAMES, secretName: 'shop-tls' }],
      rules: HOSTNAMES.map((host) => k8s.ingressRule(host, name, path)),
    },
    { annotations },
  );
}

function policy(type: 'Traffic' | 'Cache', { kind, metadata: { name } }: Manifest, spec: object): Manifest {
  return k8s.manifest(`Trickster${type}Policy`, `shop/${name}-${kind.toLowerCase()}`, {
    targetRefs: [{ kind, name }],
    ...spec,
  });
}

function serviceObjects(name: string, { endpoint }: Backend, settings: object = {}): readonly Manifest[] {
  const { protocol, port, tls } = endpoint;
  const isHttp2 = protocol === 'h2' || protocol === 'grpc';
  const object = service(name, port, isHttp2 ? { appProtocol: 'kubernetes.io/h2c' } : {});
  const backends = { ...settings, ...(protocol === 'fastcgi' && { protocol }) };
  return [
    object,
    ...(tls ? [backendTls(name)] : []),
    ...(Object.keys(backends).length > 0 ? [policy('Traffic', object, { backends })] : []),
  ];
}

function backendTls(name: string): Manifest {
  const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: 'backend-ca' }];
  return k8s.manifest('BackendTLSPolicy', `shop/${name}`, {
    targetRefs: [{ group: '', kind: 'Service', name }],
    validation: { hostname: 'backend.example.com', caCertificateRefs },
  });
}
