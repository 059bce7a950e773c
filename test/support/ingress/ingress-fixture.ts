import { parse, stringify } from 'yaml';

import type { ClientProtocol } from '../client-protocols.js';
import { ingressConfig, type IngressOptions } from './ingress-config.js';
import { expectSameResponse } from './same-response.js';
import { type Response, FixtureService } from './fixture-service.js';
import { migrated } from './migrated.js';
import * as k8s from '../manifests.js';
import { sendRequest, type TestRequest, type TestResponse } from '../send-request.js';
import { releaseGateway, takeIdleGateway } from '../shared-gateways.js';
import { type GatewayPorts, startGateway, type TestGateway } from '../start-gateway.js';

const BASICS = k8s.yamlOf([k8s.ingressClass(), k8s.addressPool()]);

const NGINX = 'nginx.ingress.kubernetes.io/';

/** An Ingress of one host with its backend, as a client and its author see them. */
export interface FixtureIngress {
  readonly name: string;
  readonly service: FixtureService;
  readonly sendRequest: (path?: string, sending?: TestRequest) => Promise<TestResponse>;
  /** Messages of the Events that it got. */
  readonly problems: () => readonly string[];
}

interface IngressParts {
  /** When omitted, the name of the Ingress below `test`. */
  readonly host?: string;
  /** Default: a separate Service that responds with its name. */
  readonly service?: FixtureService;
  /** Path to path type; when omitted, the prefix `/`. */
  readonly paths?: Readonly<Record<string, 'Exact' | 'Prefix' | 'ImplementationSpecific'>>;
  /** Of the names of its annotations; when omitted, that of ingress-nginx. */
  readonly prefix?: string;
  /** Further fields of `spec`, as YAML without braces. */
  readonly spec?: string;
}

/**
 * A running gateway that serves Ingresses of ingress-nginx's class. Beside it runs another one that serves what `migrate`
 * makes of them: each query goes to both, and fails when their responses differ.
 *
 * Everything is named first, then the fixture is started:
 *
 *     const lab = new IngressFixture();
 *     const small = lab.ingress('small', 'proxy-body-size: 1k');
 *     before(() => lab.start());
 *     after(() => lab.stop());
 */
export class IngressFixture {
  readonly #services: FixtureService[] = [];
  readonly #twins: FixtureService[] = [];
  readonly #manifests: string[] = [BASICS];
  #gateway: TestGateway | undefined;
  #migrated: TestGateway | undefined;
  readonly #protocol: ClientProtocol;
  #isShared = false;
  #served = '';

  constructor(protocol: ClientProtocol = 'TCP') {
    this.#protocol = protocol;
  }

  /** A Service of the namespace `shop` with port 80, and a server for each response. */
  service(name: string, ...responses: readonly Response[]): FixtureService {
    return this.addService(new FixtureService(name, responses));
  }

  addService(service: FixtureService): FixtureService {
    this.#services.push(service);
    return service;
  }

  /** Any objects. A string is YAML. */
  add(...objects: readonly (object | string)[]): void {
    this.#manifests.push(...objects.map((one) => (typeof one === 'string' ? one : k8s.yamlOf([one]))));
  }

  /** An Ingress of the namespace `shop`; annotations as YAML without their prefix, such as `satisfy: any`. */
  ingress(
    name: string,
    annotations: string,
    {
      host = `${name}.test`,
      service,
      paths = { '/': 'Prefix' },
      spec = '',
      prefix = NGINX,
    }: IngressParts = {},
  ): FixtureIngress {
    const served = service ?? this.service(name);
    const backend = { service: { name: served.name, port: { number: 80 } } };
    const values = Object.entries((parse(annotations) ?? {}) as Readonly<Record<string, unknown>>);
    const http = { paths: Object.entries(paths).map(([path, pathType]) => ({ path, pathType, backend })) };
    const metadata = {
      annotations: Object.fromEntries(values.map(([key, value]) => [prefix + key, String(value)])),
    };
    this.add(
      k8s.ingress(`shop/${name}`, { rules: [{ host, http }], ...(parse(`{${spec}}`) as object) }, metadata),
    );
    return {
      name,
      service: served,
      sendRequest: (path = '/', sending = {}) => this.sendRequest({ host, path }, sending),
      problems: () => this.problemsOf(name),
    };
  }

  get ports(): GatewayPorts {
    if (!this.#gateway) throw new Error('the lab is not started');
    return this.#gateway.ports;
  }

  get migratedPorts(): GatewayPorts {
    if (!this.#migrated) throw new Error('the lab has no migrated gateway');
    return this.#migrated.ports;
  }

  async sendRequest(
    location: { readonly host: string; readonly path: string },
    sending?: TestRequest,
  ): Promise<TestResponse> {
    const request = { ...location, ...sending };
    const [response, afterwards] = await Promise.all([
      sendRequest(this.ports, { ...request, protocol: this.#protocol }),
      this.#migrated && sendRequest(this.#migrated.ports, request),
    ]);
    if (afterwards) expectSameResponse(location, response, afterwards);
    return response;
  }

  problemsOf(name: string, kind = 'Ingress'): readonly string[] {
    return (this.#gateway?.outcome?.events ?? [])
      .filter(({ object }) => object.kind === kind && object.name === name)
      .map(({ message }) => message);
  }

  /** Resolves when everything is served. To be stopped also when it fails. */
  async start({ isMigrated = true, ...options }: FixtureOptions = {}): Promise<void> {
    const configuration =
      this.#protocol === 'HTTP/3' ? { ...options, defaults: { ...options.defaults, http3: true } } : options;
    this.#isShared = Object.keys(configuration).length === 0;
    this.#gateway = await this.#startGateway(
      async () => (this.#served = await this.#manifestsWith(this.#services)),
      configuration,
    );
    // The output of `migrate` has no fallback certificate, which HTTP/3 needs here.
    if (!isMigrated || this.#protocol === 'HTTP/3') return;
    this.#twins.push(...this.#services.map((service) => service.twin()));
    this.#migrated = await this.#startGateway(
      async (ports) => migrated(await this.#manifestsWith(this.#twins), ports, configuration),
      configuration,
    );
  }

  /** Serves changed manifests. The migrated gateway keeps its own. */
  async edit(change: (manifests: string) => string): Promise<void> {
    this.#served = change(this.#served);
    await this.#gateway?.edit(this.#served);
  }

  async stop(): Promise<void> {
    for (const gateway of [this.#gateway, this.#migrated])
      if (gateway) await (this.#isShared ? releaseGateway(gateway) : gateway.stop());
    this.#gateway = this.#migrated = undefined;
    for (const service of [...this.#services, ...this.#twins]) service.stop();
  }

  async #startGateway(
    manifests: (ports: GatewayPorts) => Promise<string>,
    configuration: FixtureOptions,
  ): Promise<TestGateway> {
    const gateway = this.#isShared && takeIdleGateway();
    if (!gateway) return startGateway({ objects: manifests, config: ingressConfig(configuration) });
    try {
      await gateway.edit(await manifests(gateway.ports));
      return gateway;
    } catch (error) {
      await gateway.stop();
      throw error;
    }
  }

  async #manifestsWith(services: readonly FixtureService[]): Promise<string> {
    const objects = await Promise.all(services.map((service) => service.start()));
    return [...this.#manifests, ...objects.map((object) => stringify(object))].join('\n---\n');
  }
}

interface FixtureOptions extends IngressOptions {
  /** Whether the output of `migrate` for the Ingresses is tested too. Default: true. Never over HTTP/3. */
  readonly isMigrated?: boolean;
}
