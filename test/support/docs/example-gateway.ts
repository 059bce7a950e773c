import { isSeq, stringify, type Document } from 'yaml';

import { freePort } from '../free-port.js';
import { merged } from '../merged.js';
import { NO_LOAD_SHEDDING } from '../no-load-shedding.js';
import { type GatewayPorts, TestGateway } from '../start-gateway.js';
import { until } from '../until.js';
import { manifestOf, type ExampleState } from './example-state.js';

/** The endpoint of the sample's Service in examples/shop. */
const SAMPLE_ORIGIN = '127.0.0.1:8491';

/** A setting that would make the gateway connect to another machine. */
const REMOTE_URL = /(url|endpoint): "?https?:\/\/(?!127\.0\.0\.1\b)\S+/;

/** Serves the examples of one page in standalone mode. Only the port numbers differ from the manual. */
export class ExampleGateway {
  readonly #gateway = new TestGateway();
  #origin = 0;
  #served = { configuration: '', manifest: '' };

  static async create(): Promise<ExampleGateway> {
    const example = new ExampleGateway();
    await example.#gateway.reservePorts();
    example.#origin = await freePort();
    return example;
  }

  get ports(): GatewayPorts & { readonly origin: number } {
    return { ...this.#gateway.ports, origin: this.#origin };
  }

  /** The variables that the manual's commands use. */
  get environment(): Readonly<Record<string, string>> {
    const { http, https, metrics } = this.ports;
    return {
      GATEWAY: `127.0.0.1:${String(http)}`,
      GATEWAY_TLS: `127.0.0.1:${String(https)}`,
      GATEWAY_METRICS: `127.0.0.1:${String(metrics)}`,
      TRICKSTER_MGMT: this.#gateway.mgmt,
    };
  }

  /** Resolves when the state is being served. */
  async serve(state: ExampleState): Promise<void> {
    const manifest = this.#manifestOf(state);
    const config = merged(state.configuration, this.#overrides()) as object;
    const configuration = stringify(config);
    const [remote] = REMOTE_URL.exec(manifest + configuration) ?? [];
    if (remote) throw new Error(`cannot run commands with "${remote}"; use a sh block for them`);
    const needsRestart = configuration !== this.#served.configuration;
    if (!needsRestart && manifest === this.#served.manifest) return;
    this.#served = { configuration, manifest };
    await (needsRestart ? this.#gateway.start({ objects: manifest, config }) : this.#gateway.edit(manifest));
    if (manifest.includes('kind: CachePurge')) await until(() => this.#isPurged());
  }

  stop(): Promise<void> {
    return this.#gateway.stop();
  }

  async #isPurged(): Promise<boolean> {
    const response = await fetch(`${this.#gateway.mgmt}/trickster/status`);
    return (await response.text()).includes('Purged');
  }

  /** These settings also replace those of the manual. */
  #overrides(): object {
    const { http, https, metrics, mgmt, origin } = this.ports;
    return {
      kubernetes: {
        defaults: { addressing: 'pool' },
        ingress: { http_port: http, https_port: https },
        settle_time: '0s',
      },
      mgmt: { listen_address: '127.0.0.1', listen_port: mgmt },
      metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      logging: { log_level: 'silent' },
      engine: { workers: 1, ...NO_LOAD_SHEDDING },
      demo_origin: { listen_ports: [origin] },
    };
  }

  #manifestOf(state: ExampleState): string {
    const objects = state.objects.map((object) => this.#withFreePorts(object.clone()));
    return manifestOf(objects).replaceAll(SAMPLE_ORIGIN, `127.0.0.1:${String(this.ports.origin)}`);
  }

  #withFreePorts(object: Document): Document {
    const listeners = object.getIn(['spec', 'listeners']);
    for (const index of isSeq(listeners) ? listeners.items.keys() : []) {
      const isPlain = object.getIn(['spec', 'listeners', index, 'protocol']) === 'HTTP';
      object.setIn(['spec', 'listeners', index, 'port'], isPlain ? this.ports.http : this.ports.https);
    }
    return object;
  }
}
