/** The built gateway with the pods and objects that all sites share. */
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import { canServeHttp3 } from '../client-protocols.js';
import { freePorts } from '../free-ports.js';
import * as k8s from '../manifests.js';
import { merged } from '../merged.js';
import { hasModSecurity } from '../modsecurity.js';
import { sendRequest } from '../send-request.js';
import { TestGateway } from '../start-gateway.js';
import { waitFor } from '../until.js';
import * as known from './credentials.js';
import { Flow, type FlowRequest } from './flow.js';
import { POD_ADDRESSES, Pods } from './pods.js';
import { FIREWALL_RULE } from './rows/guards.js';
import {
  classObjects,
  GATEWAY_ADDRESSES,
  NAMESPACE,
  object,
  type Ports,
  SHARED_CLASS,
  Site,
  type SiteOptions,
} from './site.js';
import { type Kind, listenerOf } from './traffic-kinds.js';

export const PREREQUISITES = 'Linux, a Node.js whose OpenSSL has QUIC, libmodsecurity3 and modsecurity-crs';

export function hasPrerequisites(): boolean {
  return canServeHttp3() && hasModSecurity();
}

export interface Condition {
  /** `Kind name`. */
  readonly object: string;
  readonly listener: string | undefined;
  readonly type: string;
  readonly status: string;
  readonly message: string;
}

interface StatusPart {
  readonly name?: string;
  readonly conditions?: readonly Omit<Condition, 'object' | 'listener'>[];
  readonly listeners?: readonly StatusPart[];
  readonly parents?: readonly StatusPart[];
  readonly ancestors?: readonly StatusPart[];
}

/** Long enough for thousands of objects on a busy machine. It ends only a test that would fail anyway. */
export const PATIENCE_MS = 600_000;

export class SiteGateway {
  readonly pods = new Pods();
  readonly sites: Site[] = [];
  readonly #gateway = new TestGateway();
  #ports: Ports | undefined;
  #revision = 0;
  /** By IngressClass. */
  #ingressAddresses: ReadonlyMap<string, string> = new Map();

  get log(): string {
    return this.#gateway.child?.output ?? '';
  }

  async start(workers: number): Promise<void> {
    await this.pods.start();
    const [http = 0, https = 0, tcp = 0, passthrough = 0, terminated = 0, udp = 0, spare = 0] =
      await freePorts(7);
    const { port: pod, silentPort: silent, servicePorts: services } = this.pods;
    this.#ports = { http, https, tcp, passthrough, terminated, udp, spare, pod, silent, services };
    const config = merged(CONFIG, {
      engine: { workers },
      kubernetes: { ingress: { http_port: http, https_port: https } },
      wafs: { sample: { rules_file: this.#gateway.directory.write('rules', FIREWALL_RULE) } },
    });
    await this.#gateway.start({ objects: sharedObjects(pod), config: config as object, child: {} });
  }

  async stop(): Promise<void> {
    await this.#gateway.stop();
    await this.pods.stop();
  }

  addSite(options: SiteOptions): Site {
    const site = new Site(this.sites.length, this.#ports!, options);
    this.sites.push(site);
    return site;
  }

  /** Serves the sites as they are now, and resolves with all conditions once nothing is pending. */
  async apply(): Promise<readonly Condition[]> {
    const marker = `revision-${(this.#revision += 1)}`;
    const objects = [...sharedObjects(this.pods.port), ...this.sites.flatMap((site) => site.objects())];
    this.#gateway.write([...objects, k8s.gatewayClass(marker)]);
    let conditions: readonly Condition[] = [];
    const isServed = async (): Promise<boolean> => {
      const problem = /^.*(all\.yaml|"level":"fatal").*$/m.exec(this.log);
      if (problem) throw new Error(`the gateway has refused an object: ${problem[0]}`);
      conditions = await this.#conditions();
      const isPending = ({ status }: Condition): boolean => status === 'Unknown';
      return conditions.some(({ object: name }) => name.endsWith(marker)) && !conditions.some(isPending);
    };
    await waitFor(marker, isServed, 1_000, PATIENCE_MS);
    if (this.#ingressAddresses.size === 0) {
      const { listeners } = await this.#get<ProxyConfiguration>('/trickster/config');
      const classOf = (key = ''): string => /^Gateway\/ingress:\/([^/]+)/.exec(key)?.[1] ?? '';
      this.#ingressAddresses = new Map(
        listeners.flatMap(({ address, servers }) =>
          servers.flatMap((one) => one.listeners.map((key) => [classOf(key), address] as const)),
        ),
      );
    }
    return conditions;
  }

  open(site: Site, kind: Kind, request: FlowRequest = {}): Flow {
    const address = kind === 'ingress' ? this.#ingressAddresses.get(site.ingressClass) : site.address;
    if (address === undefined) throw new Error(`the IngressClass ${site.ingressClass} has no address`);
    return new Flow({ kind, address, port: site.ports[listenerOf(kind)], host: site.hostOf(kind) }, request);
  }

  async #conditions(): Promise<readonly Condition[]> {
    const all =
      await this.#get<{ object: { kind: string; name: string }; status: StatusPart }[]>('/trickster/status');
    return all.flatMap(({ object: { kind, name }, status }) =>
      [status, status.listeners ?? [], status.parents ?? [], status.ancestors ?? []]
        .flat()
        .flatMap(({ name: listener, conditions = [] }) =>
          conditions.map((one) => ({ ...one, object: `${kind} ${name}`, listener })),
        ),
    );
  }

  async #get<T>(path: string): Promise<T> {
    const { status, body } = await sendRequest(this.#gateway.ports.mgmt, { path });
    if (status !== 200) throw new Error(`${path} responds with ${status}: ${body}`);
    return JSON.parse(body) as T;
  }
}

/** The conditions that show a mistake in the objects of a test. */
export function faultsAmong(conditions: readonly Condition[]): readonly string[] {
  return conditions
    .filter(
      ({ type, status }) => /^(Accepted|ResolvedRefs|Programmed|.*HTTP3)$/.test(type) && status !== 'True',
    )
    .map(({ object: name, type, message }) => `${name}: ${type}: ${message}`);
}

const DATABASE = 'test/support/geoip/loopback.mmdb';

/** The entries that the class parameters of the rows name. No timeout is short enough for a busy machine to reach it. */
const CONFIG = {
  engine: { waf: { timeout: '5m' } },
  listeners: {
    default: {
      read_header_timeout: '10m',
      keep_alive_timeout: '1h',
      udp_idle_timeout: '1h',
      trusted_proxies: [known.ALLOWED],
    },
  },
  access_log: { enabled: true, format: '%r' },
  geoip: { country_database: DATABASE, asn_database: DATABASE },
  caches: { default: { provider: 'memory' } },
  ip_acls: { sample: { allow: [known.ALLOWED] } },
  rate_limiters: {
    sample: { keys: ['host'], limit: 1, window: '24h' },
    wide: { limit: 100_000, connections: 100_000 },
  },
  response_rates: { sample: { max_per_second: '1Ki' } },
  authenticators: { sample: { users: { ann: known.PASSWORD } } },
  wafs: { sample: { core_rule_set: false } },
  error_pages: { sample: { 503: { body: 'sample', replace_backends: true } } },
  request_rewriters: { sample: { instructions: [['header', 'set', 'x-sample', 'yes']] } },
  rules: {
    sample: {
      input_source: 'path',
      operation: 'prefix',
      cases: { 1: { matches: ['/'], req_rewriter_name: 'sample' } },
    },
  },
  healthchecks: { sample: { path: '/healthz', interval: '10m', timeout: '5m' } },
};

function sharedObjects(podPort: number): readonly object[] {
  const id = (name: string): string => `${NAMESPACE}/${name}`;
  return [
    ...classObjects(SHARED_CLASS),
    k8s.manifest('AddressPool', 'gateways', { addresses: [GATEWAY_ADDRESSES], autoAssign: false }),
    k8s.addressPool('ingresses', ['127.78.0.1-127.78.0.250']),
    k8s.tlsSecret(id('server'), known.SERVER),
    k8s.tlsSecret(id('ann'), known.ANN),
    k8s.configMap(id('ca'), { 'ca.crt': known.AUTHORITY.certificate }),
    k8s.configMap(id('other-ca'), { 'ca.crt': known.OTHER_AUTHORITY.certificate }),
    k8s.configMap(id('values'), {
      allowed: known.ALLOWED,
      stranger: known.STRANGER,
      keys: known.KEY_SET,
      page: 'sample',
      rules: FIREWALL_RULE,
    }),
    k8s.secret(id('values'), { keys: known.KEY_SET, id: 'shop', secret: 'a secret for tests' }),
    k8s.secret(id('users'), { auth: `ann:${known.PASSWORD_HASH}` }),
    k8s.secret(id('digests'), { auth: `ann:staff:${known.DIGEST_HASH}` }),
    k8s.secret(id('keys'), { ann: known.API_KEY }),
    ...(['authorizer', 'mirror', 'provider'] as const).map((pod) =>
      k8s.serviceAt(id(pod), `${POD_ADDRESSES[pod]}:${podPort}`),
    ),
    object('TricksterFilter', 'guard', {
      source: `export function onRequest({ url }: FilterRequest) {
        if (url.pathname.endsWith('_bad')) return new Response('no', { status: 403 });
      }`,
    }),
    object('TricksterFilter', 'stamp', {
      source: "export function onResponse({ headers }: FilterResponse) { headers.set('x-sample', 'yes'); }",
    }),
  ];
}

/** Runs at most `width` tasks at once. A task that only waits gives up its turn by calling its argument. */
export async function inParallel(
  width: number,
  tasks: readonly ((release: () => void) => Promise<void>)[],
): Promise<void> {
  const waiting = [...tasks];
  const running: Promise<void>[] = [];
  const work = async (): Promise<void> => {
    for (let task = waiting.shift(); task; task = waiting.shift()) {
      const { promise: released, resolve } = Promise.withResolvers<undefined>();
      const done = task(() => {
        resolve(undefined);
      });
      running.push(done);
      await Promise.race([done, released]);
    }
  };
  await Promise.all(Array.from({ length: width }, work));
  await Promise.all(running);
}
