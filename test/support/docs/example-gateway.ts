import { renameSync } from 'node:fs';

import { isSeq, stringify, type Document } from 'yaml';

import type { GatewayProcess } from '../../../src/app/gateway-process.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import { freePort } from '../free-port.js';
import { NO_LOAD_SHEDDING } from '../no-load-shedding.js';
import { TemporaryDirectory } from '../temporary-directory.js';
import { until } from '../until.js';
import { manifestOf, merged, type ExampleState } from './example-state.js';
import { createGateway } from '../app/standalone-gateway.js';

type Ports = Readonly<Record<'http' | 'https' | 'management' | 'metrics' | 'origin', number>>;

/** The endpoint of the sample's Service in examples/shop. */
const SAMPLE_ORIGIN = '127.0.0.1:8491';

/** A setting that would make the gateway connect to another machine. */
const REMOTE_URL = /(url|endpoint): "?https?:\/\/(?!127\.0\.0\.1\b)\S+/;

/** Serves the examples of one page in standalone mode. Only the port numbers differ from the manual. */
export class ExampleGateway {
  readonly #directory = new TemporaryDirectory();
  readonly #ports: Ports;
  #process: GatewayProcess | undefined;
  #served = { configuration: '', manifest: '' };
  #passes = 0;

  private constructor(ports: Ports) {
    this.#ports = ports;
  }

  static async create(): Promise<ExampleGateway> {
    const [http, https, metrics] = [await freePort(), await freePort(), await freePort()];
    return new ExampleGateway({
      http,
      https,
      metrics,
      management: await freePort(),
      origin: await freePort(),
    });
  }

  get ports(): Ports {
    return this.#ports;
  }

  /** The variables that the manual's commands use. */
  get environment(): Readonly<Record<string, string>> {
    const { http, https, metrics, management } = this.#ports;
    return {
      GATEWAY: `127.0.0.1:${String(http)}`,
      GATEWAY_TLS: `127.0.0.1:${String(https)}`,
      GATEWAY_METRICS: `127.0.0.1:${String(metrics)}`,
      TRICKSTER_MGMT: `http://127.0.0.1:${String(management)}`,
    };
  }

  /** Resolves when the state is being served. */
  async serve(state: ExampleState): Promise<void> {
    const manifest = this.#manifestOf(state);
    const configuration = stringify(merged(state.configuration, this.#overrides()));
    const [remote] = REMOTE_URL.exec(manifest + configuration) ?? [];
    if (remote) throw new Error(`cannot run commands with "${remote}"; use a sh block for them`);
    const needsRestart = configuration !== this.#served.configuration;
    if (!needsRestart && manifest === this.#served.manifest) return;
    if (needsRestart) await this.#process?.stop(AbortSignal.abort());
    const passes = this.#passes;
    this.#served = { configuration, manifest };
    this.#directory.write('objects/.keep', '');
    renameSync(this.#directory.write('next', manifest), this.#directory.at('objects/all.yaml'));
    if (needsRestart) await this.#start(configuration);
    await until(() => this.#passes > passes, 5, 60_000);
    if (manifest.includes('kind: CachePurge')) await until(() => this.#isPurged());
  }

  async stop(): Promise<void> {
    await this.#process?.stop(AbortSignal.abort());
    this.#directory.remove();
  }

  async #start(configuration: string): Promise<void> {
    const options = parseOptions(configuration, 'the examples');
    this.#process = await createGateway(this.#directory.at('objects'), options, () => {
      this.#passes += 1;
    });
    await this.#process.start();
  }

  async #isPurged(): Promise<boolean> {
    const response = await fetch(`http://127.0.0.1:${String(this.#ports.management)}/trickster/status`);
    return (await response.text()).includes('Purged');
  }

  #overrides(): object {
    const { http, https, metrics, management, origin } = this.#ports;
    return {
      kubernetes: { defaults: { addressing: 'pool' }, ingress: { http_port: http, https_port: https } },
      mgmt: { listen_address: '127.0.0.1', listen_port: management },
      metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      logging: { log_level: 'silent' },
      engine: { workers: 1, ...NO_LOAD_SHEDDING },
      demo_origin: { listen_ports: [origin] },
    };
  }

  #manifestOf(state: ExampleState): string {
    const objects = state.objects.map((object) => this.#withFreePorts(object.clone()));
    return manifestOf(objects).replaceAll(SAMPLE_ORIGIN, `127.0.0.1:${String(this.#ports.origin)}`);
  }

  #withFreePorts(object: Document): Document {
    const listeners = object.getIn(['spec', 'listeners']);
    for (const index of isSeq(listeners) ? listeners.items.keys() : []) {
      const isPlain = object.getIn(['spec', 'listeners', index, 'protocol']) === 'HTTP';
      object.setIn(['spec', 'listeners', index, 'port'], isPlain ? this.#ports.http : this.#ports.https);
    }
    return object;
  }
}
