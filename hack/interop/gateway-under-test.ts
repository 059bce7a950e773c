/** The built gateway with a route to every backend, and the counters that honest traffic must not move. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

import { CAUSE_IDS, CAUSES } from '../../src/shared/causes/causes.js';
import { freePort } from '../../test/support/free-port.js';
import * as k8s from '../../test/support/manifests.js';
import { NO_LOAD_SHEDDING } from '../../test/support/no-load-shedding.js';
import { Gateway } from '../apps/support/gateway.js';
import { type Manifest, service } from '../apps/support/manifests.js';
import type { TestRun } from '../apps/support/test-run.js';
import type { Backend } from './backend.js';
import { AUTHENTICATION_SERVICE, featureObjects, plainObjects, route } from './route-objects.js';
import type { Scenario } from './scenarios.js';
import { startSlowLink } from './slow-link.js';
import { type Endpoint, type Transport, transportOf } from './stacks.js';
import type { Stage } from './trial.js';

const ABUSE_COUNTERS = [
  ...CAUSE_IDS.filter((id) => CAUSES[id].isAbuse).map((id) => `trickster_failures_total{cause="${id}"`),
  'trickster_engine_worker_restarts_total',
  'trickster_engine_descriptor_limit_closed_total',
  'trickster_proxy_failed_connections_total',
  'trickster_proxy_upstream_connections_total{result="poisoned"',
];

/** A Gateway and a class of Ingresses never share an address. Clients know only localhost, so a relay leads here. */
const INGRESS_ADDRESS = '127.0.0.9';
const RELAY_BYTES_PER_SECOND = 1e10;
const INGRESS_CONTROLLER = 'k8s.io/ingress-nginx';
const FOR_INGRESSES: readonly Manifest[] = [
  k8s.addressPool('loopback', ['127.0.0.1', INGRESS_ADDRESS]),
  k8s.ingressClass(),
];

type Ports = Readonly<Record<'http' | 'https' | 'grpc' | 'grpcs', number>>;

interface Setup {
  readonly backends: readonly Backend[];
  /** The `dist` directory of another checkout. */
  readonly build: string | undefined;
  readonly testsTimeouts: boolean;
  /** A gateway whose certificate the clients trust already. */
  readonly twin?: Gateway;
}

export class GatewayUnderTest {
  readonly process: Gateway;
  readonly #ports: Ports;
  readonly #counted = new Map<string, number>();
  readonly #run: TestRun;
  /** The objects of the start, and those of each backend's latest scenario. */
  readonly #objects = new Map<Backend | 'start', readonly Manifest[]>();
  #lastEdit: Promise<void> = Promise.resolve();
  #routes = 0;

  private constructor(run: TestRun, gateway: Gateway, ports: Ports, objects: readonly Manifest[]) {
    this.#run = run;
    this.process = gateway;
    this.#ports = ports;
    this.#objects.set('start', objects);
  }

  static async start(
    run: TestRun,
    { backends, build, testsTimeouts, twin }: Setup,
  ): Promise<GatewayUnderTest> {
    const gateway = await Gateway.create(run, twin);
    const { http, https } = gateway.ports;
    const ports = { http, https, grpc: await freePort(), grpcs: await freePort() };
    const authority = readFileSync(gateway.caFile, 'utf8');
    const objects = [
      listeners(ports),
      k8s.configMap('shop/backend-ca', { 'ca.crt': authority }),
      // Replaces the sample's route, which would claim the hostnames on the gRPC listeners too.
      route('HTTPRoute', 'shop', {}),
      ...backends.flatMap(plainObjects),
      ...FOR_INGRESSES,
      service(AUTHENTICATION_SERVICE, await startAuthentication(run)),
    ];
    const configuration = {
      kubernetes: { ingress: { controllers: [INGRESS_CONTROLLER], http_port: http, https_port: https } },
      // With one worker, all clients share the connections to a backend. A busy machine must not cause load shedding.
      // The budget is that of the default container.
      engine: { workers: 1, memory_budget_bytes: '256Mi', ...NO_LOAD_SHEDDING },
      // Nor must it cause a timeout in a client's handshake, unless timeouts are the subject.
      listeners: { default: testsTimeouts ? {} : { read_header_timeout: '60s' } },
    };
    await gateway.start({ objects, configuration, build });
    return new GatewayUnderTest(run, gateway, ports, objects);
  }

  /** Adds a route with the scenario's features, if it has any. */
  async prepare(scenario: Scenario, backend: Backend): Promise<Pick<Stage, 'front' | 'route'>> {
    const front = this.endpoint(transportOf(scenario.client));
    if (!scenario.features) return { front };
    const path = `/features-${++this.#routes}`;
    const apply = (isEdited: boolean): Promise<void> =>
      this.#apply(backend, featureObjects(path, backend, scenario, isEdited));
    await apply(false);
    const own = { path, edit: () => apply(true), plainFront: this.endpoint(transportOf('go/http')) };
    if (!scenario.features.includes('buffering')) return { front, route: own };
    const relay = await startSlowLink(front, RELAY_BYTES_PER_SECOND, INGRESS_ADDRESS);
    this.#run.onClose(relay.close.bind(relay));
    return { front: relay.endpoint, route: own };
  }

  /** One edit at a time, so that each can tell when it is served. */
  #apply(backend: Backend, objects: readonly Manifest[]): Promise<void> {
    return (this.#lastEdit = this.#lastEdit.then(() => {
      this.#objects.set(backend, objects);
      return this.process.apply({ objects: [...this.#objects.values()].flat() });
    }));
  }

  endpoint({ protocol, tls }: Transport): Endpoint {
    const { http, https, grpc, grpcs } = this.#ports;
    const [plain, secure] = protocol === 'grpc' ? [grpc, grpcs] : [http, https];
    return { protocol, tls, port: tls ? secure : plain };
  }

  /** The counters of abuse that have grown since the last call. */
  async newAbuse(): Promise<readonly string[]> {
    // On a busy machine, a reused connection can meet the server's idle timeout.
    const headers = { connection: 'close' };
    const response = await fetch(`http://127.0.0.1:${this.process.ports.metrics}/metrics`, { headers });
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

/** The port of an authentication service that allows every request. */
async function startAuthentication(run: TestRun): Promise<number> {
  const server = createServer((request, response) => request.resume().on('end', () => response.end()));
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  run.onClose(() => server.close());
  return port;
}

function listeners(ports: Ports): Manifest {
  const secure = { protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'shop-tls' }] } };
  return k8s.gateway(
    'shop/shop',
    Object.entries(ports).map(([name, port]) => ({
      name,
      port,
      ...(name.endsWith('s') ? secure : { protocol: 'HTTP' }),
    })),
    { addresses: [{ value: '127.0.0.1' }] },
    { annotations: { 'trickstercache.org/http3': 'true' } },
  );
}
