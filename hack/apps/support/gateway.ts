import { hash, X509Certificate } from 'node:crypto';
import { renameSync } from 'node:fs';
import path from 'node:path';

import type { Browser } from 'playwright-core';
import { stringify } from 'yaml';

import { TestAuthority } from '../../../test/support/certificates.js';
import { freePort } from '../../../test/support/free-port.js';
import { gatewayCommand } from '../../../test/support/launch-gateway.js';
import * as k8s from '../../../test/support/manifests.js';
import { merged } from '../../../test/support/merged.js';
import { until } from '../../../test/support/until.js';
import { launchChromium } from './chromium.js';
import { fromManual, type Manifest, sampleManifests, service } from './manifests.js';
import type { Server, TestRun } from './test-run.js';
import { noSettleTime } from '../../../test/support/no-settle-time.js';

/** Chromium resolves every name under example.com to loopback. Other clients use `localhost`. */
const CERTIFICATE_NAMES = ['localhost', '*.example.com'];

export interface GatewaySetup {
  /** The loopback port behind the sample's Service `shop`. */
  readonly backendPort?: number;
  /** Like `kubectl apply`, each object replaces an earlier one with the same kind and name. */
  readonly objects?: readonly Manifest[];
  /** Merged into the configuration file. */
  readonly configuration?: object;
  /** The `dist` directory of another build. */
  readonly build?: string | undefined;
}

/** With this configuration, a client names its address in `X-Forwarded-For`, as a load balancer would. */
export const BEHIND_LOAD_BALANCER = { listeners: { default: { trusted_proxies: ['127.0.0.0/8'] } } };

type Ports = Readonly<Record<'http' | 'https' | 'management' | 'metrics', number>>;

/**
 * The built gateway with two workers and default settings. It serves the sample application without its cache
 * policy, on the Gateway of the HTTP/3 guide. The route `shop` also matches `localhost`.
 */
export class Gateway {
  readonly ports: Ports;
  /** The PEM file of the CA that clients must trust. */
  readonly caFile: string;
  /** The bearer token for actions on the management port. */
  readonly managementToken = 'management-token-of-the-tests';
  readonly #run: TestRun;
  readonly #folder: string;
  readonly #authority: TestAuthority;
  readonly certificate: ReturnType<TestAuthority['server']>;
  #server: Server | undefined;

  private constructor(run: TestRun, ports: Ports, twin: Gateway | undefined) {
    this.#authority = twin ? twin.#authority : new TestAuthority();
    this.certificate = twin?.certificate ?? this.#authority.server(CERTIFICATE_NAMES);
    this.#run = run;
    this.ports = ports;
    this.#folder = `gateway-${ports.http}`;
    this.caFile = this.#write('ca/ca.crt', this.#authority.certificate);
  }

  /**
   * Chooses the ports, for applications that must know their public URL before the gateway starts. The certificate is that
   * of `twin`, if given.
   */
  static async create(run: TestRun, twin?: Gateway): Promise<Gateway> {
    const [http, https] = [await freePort(), await freePort()];
    return new Gateway(run, { http, https, management: await freePort(), metrics: await freePort() }, twin);
  }

  static async start(run: TestRun, setup: GatewaySetup): Promise<Gateway> {
    const gateway = await Gateway.create(run);
    await gateway.start(setup);
    return gateway;
  }

  get managementUrl(): string {
    return `http://127.0.0.1:${this.ports.management}`;
  }

  /** The origin of a listener, without a trailing slash. */
  url(scheme: 'http' | 'https' = 'https', host = 'localhost'): string {
    return `${scheme}://${host}:${this.ports[scheme]}`;
  }

  get pid(): number {
    return this.#server?.pid ?? 0;
  }

  log(): string {
    return this.#server?.output() ?? '';
  }

  /** Resolves when the gateway is ready. A gateway that is running is restarted. */
  async start(setup: GatewaySetup): Promise<void> {
    await this.stop();
    this.#writeObjects(setup);
    const defaults = {
      kubernetes: { defaults: { addressing: 'pool' }, ...noSettleTime(setup.build) },
      engine: { workers: 2 },
      mgmt: { listen_port: this.ports.management, token_file: this.#write('token', this.managementToken) },
      metrics: { listen_address: '127.0.0.1', listen_port: this.ports.metrics },
    };
    const config = this.#write('config.yaml', stringify(merged(defaults, setup.configuration ?? {})));
    const words = ['run', '--config', config, '--source', this.#at('objects')];
    const [node, ...args] = gatewayCommand(words, { dist: setup.build });
    this.#server = await this.#run.start(node, args, {
      port: this.ports.management,
      isReady: async () => (await fetch(`${this.managementUrl}/trickster/ready`)).ok,
    });
  }

  /** Replaces the objects without a restart, and resolves when the change is served. */
  async apply(setup: Omit<GatewaySetup, 'configuration'>): Promise<void> {
    const applied = (): number => this.log().split('configuration applied').length;
    const before = applied();
    this.#writeObjects(setup);
    await until(() => applied() > before, 50, 60_000);
  }

  async stop(): Promise<void> {
    await this.#server?.stop();
  }

  /** Starts a Chromium that trusts this gateway and can reach only loopback. It is closed with the test run. */
  launchChromium(protocol: 'h2' | 'h3' = 'h2', quicHost = 'shop.example.com'): Promise<Browser> {
    const { publicKey } = new X509Certificate(this.certificate.certificate);
    const keyHash = hash('sha256', publicKey.export({ type: 'spki', format: 'der' }), 'base64');
    return launchChromium(this.#run, 'MAP *.example.com 127.0.0.1, MAP localhost 127.0.0.1', [
      `--ignore-certificate-errors-spki-list=${keyHash}`,
      // Unless it is forced, Chromium uses QUIC only with certificates of public CAs.
      protocol === 'h3' ? `--origin-to-force-quic-on=${quicHost}:${this.ports.https}` : '--disable-quic',
    ]);
  }

  #writeObjects({ backendPort, objects = [] }: GatewaySetup): void {
    const { certificate, privateKey } = this.certificate;
    const all: Manifest[] = [
      ...sampleManifests().filter(({ kind }) => kind !== 'TricksterCachePolicy' && kind !== 'Service'),
      ...fromManual('guides/http3.md', 'Turn it on', {
        'port: 80,': `port: ${this.ports.http},`,
        'port: 443': `port: ${this.ports.https}`,
      }),
      k8s.tlsSecret('shop/shop-tls', { certificate, privateKey }),
      ...(backendPort === undefined ? [] : [service('shop', backendPort)]),
      ...objects,
    ];
    const byName = new Map(
      all.map((one) => [`${one.kind}/${one.metadata.namespace}/${one.metadata.name}`, one]),
    );
    const yaml = [...byName.values()].map((object) => stringify(withLocalhost(object))).join('---\n');
    this.#write('objects/.keep', '');
    renameSync(this.#write('next.yaml', yaml), this.#at('objects/all.yaml'));
  }

  #at(name: string): string {
    return this.#run.directory.at(path.join(this.#folder, name));
  }

  #write(name: string, text: string): string {
    return this.#run.directory.write(path.join(this.#folder, name), text);
  }
}

function withLocalhost(object: Manifest): unknown {
  const isSampleRoute = object.kind.endsWith('Route') && object.metadata.name === 'shop';
  return isSampleRoute ? merged(object, { spec: { hostnames: ['shop.example.com', 'localhost'] } }) : object;
}
