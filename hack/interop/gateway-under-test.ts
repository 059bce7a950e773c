/** The built gateway with a route to every backend, and the counters that honest traffic must not move. */
import { readFileSync } from 'node:fs';

import { CAUSE_IDS, CAUSES } from '../../src/shared/causes/causes.js';
import { freePort } from '../../test/support/free-port.js';
import { NO_LOAD_SHEDDING } from '../../test/support/no-load-shedding.js';
import { Gateway } from '../apps/support/gateway.js';
import { type Manifest, service } from '../apps/support/manifests.js';
import type { TestRun } from '../apps/support/test-run.js';
import type { Backend } from './backend.js';
import type { Endpoint, Transport } from './stacks.js';

const ABUSE_COUNTERS = [
  ...CAUSE_IDS.filter((id) => CAUSES[id].isAbuse).map((id) => `trickster_failures_total{cause="${id}"`),
  'trickster_engine_worker_restarts_total',
  'trickster_engine_descriptor_limit_closed_total',
  'trickster_proxy_failed_connections_total',
  'trickster_proxy_upstream_connections_total{result="poisoned"',
];

type Ports = Readonly<Record<'http' | 'https' | 'grpc' | 'grpcs', number>>;

interface Setup {
  readonly backends: readonly Backend[];
  /** The `dist` directory of another checkout. */
  readonly build: string | undefined;
  readonly testsTimeouts: boolean;
}

export class GatewayUnderTest {
  readonly process: Gateway;
  readonly #ports: Ports;
  readonly #counted = new Map<string, number>();

  private constructor(gateway: Gateway, ports: Ports) {
    this.process = gateway;
    this.#ports = ports;
  }

  static async start(run: TestRun, { backends, build, testsTimeouts }: Setup): Promise<GatewayUnderTest> {
    const gateway = await Gateway.create(run);
    const { http, https } = gateway.ports;
    const ports = { http, https, grpc: await freePort(), grpcs: await freePort() };
    const authority = readFileSync(gateway.caFile, 'utf8');
    const objects = [
      listeners(ports),
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: inShop('backend-ca'), data: { 'ca.crt': authority } },
      // Replaces the sample's route, which would claim the hostnames on the gRPC listeners too.
      route('HTTPRoute', 'shop', {}),
      ...backends.flatMap(objectsOf),
    ];
    const configuration = {
      // With one worker, all clients share the connections to a backend. A busy machine must not cause load shedding.
      engine: { workers: 1, ...NO_LOAD_SHEDDING },
      // Nor must it cause a timeout in a client's handshake, unless timeouts are the subject.
      listeners: { default: testsTimeouts ? {} : { read_header_timeout: '60s' } },
    };
    await gateway.start({ objects, configuration, build });
    return new GatewayUnderTest(gateway, ports);
  }

  endpoint({ protocol, tls }: Transport): Endpoint {
    const { http, https, grpc, grpcs } = this.#ports;
    const [plain, secure] = protocol === 'grpc' ? [grpc, grpcs] : [http, https];
    return { protocol, tls, port: tls ? secure : plain };
  }

  /** The counters of abuse that have grown since the last call. */
  async newAbuse(): Promise<readonly string[]> {
    const response = await fetch(`http://127.0.0.1:${this.process.ports.metrics}/metrics`);
    const lines = (await response.text()).split('\n');
    return lines.flatMap((line) => {
      if (!ABUSE_COUNTERS.some((counter) => line.startsWith(counter))) return [];
      const [series = '', value] = line.split(' ');
      if (Number(value) <= (this.#counted.get(series) ?? 0)) return [];
      this.#counted.set(series, Number(value));
      return [series];
    });
  }
}

const GATEWAY_API = 'gateway.networking.k8s.io/v1';

const inShop = (name: string): Manifest['metadata'] => ({ name, namespace: 'shop' });

function listeners(ports: Ports): Manifest {
  const secure = { protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'shop-tls' }] } };
  return {
    apiVersion: GATEWAY_API,
    kind: 'Gateway',
    metadata: { ...inShop('shop'), annotations: { 'trickstercache.org/http3': 'true' } },
    spec: {
      gatewayClassName: 'trickster',
      listeners: Object.entries(ports).map(([name, port]) => ({
        name,
        port,
        ...(name.endsWith('s') ? secure : { protocol: 'HTTP' }),
      })),
    },
  };
}

function route(kind: 'HTTPRoute' | 'GRPCRoute', name: string, rule: object): Manifest {
  const sections = kind === 'HTTPRoute' ? ['http', 'https'] : ['grpc', 'grpcs'];
  const parentRefs = sections.map((sectionName) => ({ name: 'shop', sectionName }));
  const spec = { parentRefs, hostnames: ['localhost', 'shop.example.com'], rules: [rule] };
  return { apiVersion: GATEWAY_API, kind, metadata: inShop(name), spec };
}

/** The path of a call. Every gRPC backend has the same method, so the metadata `x-backend` selects one. */
export function pathTo({ service: name, endpoint }: Backend, compress = false): string {
  if (endpoint.protocol === 'grpc') return '/interop.Peer/Call';
  return compress ? `/${name}-compressed` : `/${name}`;
}

function objectsOf(backend: Backend): readonly Manifest[] {
  const { service: name, endpoint } = backend;
  const backendRefs = [{ name, port: 80 }];
  const objects = [
    service(name, endpoint.port, endpoint.protocol === 'h1' ? {} : { appProtocol: 'kubernetes.io/h2c' }),
    ...(endpoint.tls ? [backendTls(name)] : []),
  ];
  if (endpoint.protocol === 'grpc') {
    const matches = [{ headers: [{ name: 'x-backend', value: name }] }];
    return [...objects, route('GRPCRoute', name, { matches, backendRefs })];
  }
  const httpRoute = (path: string): Manifest =>
    route('HTTPRoute', path.slice(1), { matches: [{ path: { value: path } }], backendRefs });
  const compressed = httpRoute(pathTo(backend, true));
  const policy = {
    apiVersion: 'trickstercache.org/v1alpha1',
    kind: 'TricksterTrafficPolicy',
    metadata: inShop(name),
    spec: {
      targetRefs: [{ kind: 'HTTPRoute', name: compressed.metadata.name }],
      compression: { codings: ['zstd', 'br', 'gzip'] },
    },
  };
  return [...objects, httpRoute(pathTo(backend)), compressed, policy];
}

function backendTls(name: string): Manifest {
  const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: 'backend-ca' }];
  return {
    apiVersion: GATEWAY_API,
    kind: 'BackendTLSPolicy',
    metadata: inShop(name),
    spec: {
      targetRefs: [{ group: '', kind: 'Service', name }],
      validation: { hostname: 'backend.example.com', caCertificateRefs },
    },
  };
}
