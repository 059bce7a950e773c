/** The Kubernetes objects and the configuration file that make the gateway serve scenarios. */
import * as k8s from '../../../test/support/manifests.js';
import { hostOf, isGrpc, resolve, type Scenario } from './scenario.js';
import type { Site } from './site.js';

/** The Gateway and the Ingresses each take an address of the pool. */
export const ADDRESSES = { gateway: '127.0.0.1', ingresses: '127.0.0.2' };

export interface Listeners {
  readonly address: string;
  readonly http: number;
  readonly https: number;
}

export function sharedObjects(
  { ports, certificate }: Site,
  { address, http, https }: Listeners,
  gateway: object,
): readonly object[] {
  const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: 'origin-ca' }];
  return [
    k8s.gatewayClass(),
    k8s.addressPool('loopback', Object.values(ADDRESSES)),
    k8s.ingressClass(),
    k8s.gateway(
      'bench/bench',
      [
        { name: 'http', port: http, protocol: 'HTTP' },
        { name: 'https', port: https, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'bench' }] } },
      ],
      { addresses: [{ value: address }], ...gateway },
    ),
    k8s.tlsSecret('bench/bench', { certificate: certificate.chain, privateKey: certificate.key }),
    k8s.serviceAt('bench/origin', ports.http),
    k8s.serviceAt('bench/second', ports.http),
    k8s.serviceAt('bench/h2c', ports.http, { appProtocol: 'kubernetes.io/h2c' }),
    k8s.serviceAt('bench/tls', ports.tls),
    k8s.serviceAt('bench/h2-tls', ports.tls, { appProtocol: 'kubernetes.io/h2c' }),
    k8s.serviceAt('bench/fastcgi', ports.fastCgi),
    k8s.service('bench/no-endpoints'),
    k8s.configMap('bench/origin-ca', { 'ca.crt': certificate.authority }),
    k8s.manifest('BackendTLSPolicy', 'bench/tls', {
      targetRefs: ['tls', 'h2-tls'].map((name) => ({ group: '', kind: 'Service', name })),
      validation: { hostname: 'bench.test', caCertificateRefs },
    }),
  ];
}

export function objectsOf(scenario: Scenario, site: Site): readonly object[] {
  const { name, cache } = scenario;
  const id = `bench/${name}`;
  const route = routeOf(scenario);
  const target = { group: route.apiVersion.split('/')[0], kind: route.kind, name };
  const policy = resolve(scenario.policy, site);
  return [
    route,
    ...(policy ? [k8s.trafficPolicy(id, target, policy)] : []),
    ...(cache ? [k8s.cachePolicy(id, target, cache)] : []),
    ...(resolve(scenario.objects, site) ?? []),
  ];
}

function routeOf(scenario: Scenario): k8s.Manifest {
  const { name, service = 'origin', annotations, ingressPath, request } = scenario;
  const host = hostOf(scenario);
  if (annotations) {
    const rule = k8s.ingressRule(host, service, ingressPath, ingressPath && 'ImplementationSpecific');
    const tls = request?.protocol === undefined ? [] : [{ hosts: [host], secretName: 'bench' }];
    return k8s.ingress(
      `bench/${name}`,
      { rules: [rule], tls },
      { annotations: k8s.nginxAnnotations(annotations) },
    );
  }
  return k8s.manifest(isGrpc(scenario) ? 'GRPCRoute' : 'HTTPRoute', `bench/${name}`, {
    parentRefs: [{ name: 'bench' }],
    hostnames: [host],
    rules: [{ ...k8s.ruleTo(service), ...scenario.rule }],
  });
}

/** What every gateway of the sweep has, with the `settings` of its scenarios on top. */
export function settingsOf(scenarios: readonly Scenario[], site: Site, base: object): object {
  const common = {
    kubernetes: {
      defaults: { addressing: 'pool', filters: true },
      ingress: { controllers: ['k8s.io/ingress-nginx'] },
    },
    engine: { workers: 1 },
    logging: { log_level: 'warn' },
  };
  return [base, ...scenarios.map(({ settings }) => resolve(settings, site) ?? {})].reduce(merge, common);
}

function merge(base: object, added: object): object {
  const isMap = (value: unknown): value is object => value instanceof Object && !Array.isArray(value);
  const entries = Object.entries(added).map(([key, value]: [string, unknown]): [string, unknown] => {
    const old: unknown = Reflect.get(base, key);
    return [key, isMap(old) && isMap(value) ? merge(old, value) : value];
  });
  return { ...base, ...Object.fromEntries(entries) };
}
