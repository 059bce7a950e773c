import { once } from 'node:events';
import { cpSync, readFileSync, renameSync } from 'node:fs';
import type { Server } from 'node:http';

import { parse, stringify } from 'yaml';

import { freePort } from '../../test/support/free-port.js';
import { GatewayProcess } from '../../test/support/launch-gateway.js';
import * as k8s from '../../test/support/manifests.js';
import { TemporaryDirectory } from '../../test/support/temporary-directory.js';
import { shopObjects } from './shop-objects.js';
import { shopOrigin } from './shop-origin.js';

/** The ports of the standalone sample. */
const SAMPLE_PORTS = { http: 8480, metrics: 8481, https: 8483, management: 8484, v1: 8491, v2: 8492 };

/** The built gateway on a temporary copy of the standalone sample. */
export class DemoGateway {
  readonly ports = { ...SAMPLE_PORTS };
  readonly directory = new TemporaryDirectory();
  #process: GatewayProcess | undefined;
  #origin: Server | undefined;
  #words: readonly string[] = [];

  get dashboardUrl(): string {
    return `http://127.0.0.1:${this.ports.management}/trickster/dashboard/`;
  }

  async useFreePorts(): Promise<void> {
    for (const name of Object.keys(this.ports)) Object.assign(this.ports, { [name]: await freePort() });
  }

  /** Copies the sample's objects, and adds the demo shop. */
  async addShop(): Promise<void> {
    cpSync('examples/standalone', this.directory.at('objects'), { recursive: true });
    for (const file of ['gateway.yaml', 'routes.yaml'])
      this.writeObjects(file, this.#withOwnPorts(`examples/standalone/${file}`));
    const port = await freePort();
    this.#origin = shopOrigin().listen(port, '127.0.0.1');
    await once(this.#origin, 'listening');
    this.writeObjects('shop.yaml', k8s.yamlOf(shopObjects(port, await freePort())));
  }

  /** The gateway never sees a file that is half written. */
  writeObjects(file: string, yaml: string): void {
    this.directory.write(`objects/${file}`, '');
    renameSync(this.directory.write('partial', yaml), this.directory.at(`objects/${file}`));
  }

  /** Resolves when the gateway is ready. `options` replace sections of the sample's configuration file. */
  async start(options: object = {}, input = ['--source', this.directory.at('objects')]): Promise<void> {
    const sample: unknown = parse(this.#withOwnPorts('examples/standalone.yaml'));
    const config = this.directory.write(
      'config.yaml',
      stringify(Object.assign({}, sample, { logging: { log_level: 'error' } }, options)),
    );
    this.#words = ['run', '--config', config, ...input];
    await this.restart();
  }

  /** Starts the process again after {@link kill}. */
  async restart(): Promise<void> {
    this.#process = new GatewayProcess(this.#words, {
      env: { POD_NAME: 'demo' },
      printsErrors: true,
    });
    await this.#process.ready(this.ports.management);
  }

  signal(name: NodeJS.Signals): void {
    if (this.#process?.isRunning) process.kill(this.#process.pid, name);
  }

  /** Ends the process, and keeps its files and backends. */
  async kill(): Promise<void> {
    await this.#process?.stop();
  }

  async stop(): Promise<void> {
    await this.kill();
    this.#origin?.closeAllConnections();
    this.#origin?.close();
    this.directory.remove();
  }

  #withOwnPorts(file: string): string {
    const own = new Map(
      Object.values(SAMPLE_PORTS).map((port, i) => [String(port), String(Object.values(this.ports)[i])]),
    );
    return readFileSync(file, 'utf8').replaceAll(/\b84\d\d\b/g, (port) => own.get(port) ?? port);
  }
}
