/** The built gateway, with everything in which an operator looks for a cause: `tail`, the access log and the metrics. */
import { stringify } from 'yaml';

import type { TailEntry } from '../../../src/shared/ir/tail.js';
import { tailLines } from '../../../src/operations/management/api/tail.js';
import { BASIC_OBJECTS } from '../basic-objects.js';
import { freePorts } from '../free-ports.js';
import { type GatewayProcess, launchGateway } from '../launch-gateway.js';
import { NO_LOAD_SHEDDING } from '../no-load-shedding.js';
import { TemporaryDirectory } from '../temporary-directory.js';

export class ObservedGateway {
  readonly directory = new TemporaryDirectory();
  readonly tail: TailEntry[] = [];
  /** The file with the objects, and the configuration file. */
  files = { source: '', config: '' };
  mgmt = '';
  #metrics = '';
  #process: GatewayProcess | undefined;

  async start(objects: readonly object[], sections: object = {}): Promise<void> {
    const [management = 0, metrics] = await freePorts(2);
    const yaml = [...BASIC_OBJECTS, ...objects].map((object) => stringify(object)).join('---\n');
    const options = {
      kubernetes: { defaults: { addressing: 'pool' } },
      engine: { workers: 1, ...NO_LOAD_SHEDDING },
      mgmt: { listen_port: management },
      metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      access_log: { enabled: true, format: 'json' },
      ...sections,
    };
    const source = this.directory.write('objects.yaml', yaml);
    const config = this.directory.write('config.yaml', stringify(options));
    this.files = { source, config };
    this.mgmt = `http://127.0.0.1:${management}`;
    this.#metrics = `http://127.0.0.1:${metrics}/metrics`;
    this.#process = await launchGateway(['run', '--config', config, '--source', source], management);
    const { body } = await fetch(`${this.mgmt}/trickster/tail`);
    // The stream fails when the gateway is stopped.
    void this.#follow(body!).catch(() => undefined);
  }

  async #follow(body: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const line of tailLines(body)) if ('status' in line) this.tail.push(line);
  }

  /** The complete lines of the access log and the process log. */
  get log(): readonly Readonly<Record<string, unknown>>[] {
    const lines = (this.#process?.output ?? '').split('\n').slice(0, -1);
    return lines
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line) as Record<string, unknown>);
  }

  get accessLog(): readonly Readonly<Record<string, unknown>>[] {
    return this.log.filter((line) => 'termination' in line);
  }

  async scrape(): Promise<string> {
    return (await fetch(this.#metrics)).text();
  }

  /** The sum of the series of a metric that have all these labels. */
  async count(metric: string, labels: Readonly<Record<string, string>>): Promise<number> {
    const wanted = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
    return (await this.scrape())
      .split('\n')
      .filter((line) => line.startsWith(`${metric}{`) && wanted.every((label) => line.includes(label)))
      .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }

  async stop(): Promise<void> {
    await this.#process?.stop();
    this.directory.remove();
  }
}

export const GATEWAY_API = 'gateway.networking.k8s.io/v1';
export const TRICKSTER_API = 'trickstercache.org/v1alpha1';

export function objectOf(apiVersion: string, kind: string, name: string, spec: object): object {
  return { apiVersion, kind, metadata: { name, namespace: 'shop' }, spec };
}

/** A Service with one endpoint on loopback, or with none. */
export function serviceOf(name: string, port?: number, appProtocol?: string): object {
  const annotations = port === undefined ? {} : { 'trickstercache.org/endpoint': `127.0.0.1:${port}` };
  return {
    ...objectOf('v1', 'Service', name, { ports: [{ port: 80, appProtocol }] }),
    metadata: { name, namespace: 'shop', annotations },
  };
}
