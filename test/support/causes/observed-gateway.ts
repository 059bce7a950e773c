/** The built gateway, with everything in which an operator looks for a cause: `tail`, the access log and the metrics. */

import type { TailEntry } from '../../../src/shared/ir/tail.js';
import { tailLines } from '../../../src/operations/management/api/tail.js';
import { BASIC_OBJECTS } from '../basic-objects.js';
import * as k8s from '../manifests.js';
import { TestGateway } from '../start-gateway.js';

export class ObservedGateway extends TestGateway {
  readonly tail: TailEntry[] = [];

  async serve(objects: readonly object[], sections: object = {}): Promise<void> {
    const config = { access_log: { enabled: true, format: 'json' }, ...sections };
    await this.start({ objects: [...BASIC_OBJECTS, ...objects], config, child: {} });
    const { body } = await fetch(`${this.mgmt}/trickster/tail`);
    // The stream fails when the gateway is stopped.
    void this.#follow(body!).catch(() => undefined);
  }

  async #follow(body: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const line of tailLines(body)) if ('status' in line) this.tail.push(line);
  }

  /** The complete lines of the access log and the process log. */
  get log(): readonly Readonly<Record<string, unknown>>[] {
    const lines = (this.child?.output ?? '').split('\n').slice(0, -1);
    return lines
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line) as Record<string, unknown>);
  }

  get accessLog(): readonly Readonly<Record<string, unknown>>[] {
    return this.log.filter((line) => 'termination' in line);
  }

  async scrape(): Promise<string> {
    return (await fetch(`${this.metrics}/metrics`)).text();
  }

  /** The sum of the series of a metric that have all these labels. */
  async count(metric: string, labels: Readonly<Record<string, string>>): Promise<number> {
    const wanted = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
    return (await this.scrape())
      .split('\n')
      .filter((line) => line.startsWith(`${metric}{`) && wanted.every((label) => line.includes(label)))
      .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }
}

/** A Service with one endpoint on loopback, or with none. */
export function serviceOf(name: string, port?: number, appProtocol?: string): object {
  const annotations = port === undefined ? {} : { 'trickstercache.org/endpoint': `127.0.0.1:${port}` };
  return k8s.service(`shop/${name}`, [{ port: 80, appProtocol }], { annotations });
}
