import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { stringify } from 'yaml';

import { GatewayProcess } from '../../../src/app/gateway-process.js';
import { parseOptions } from '../../../src/options/parse-options.js';
import type { PlannedEvent } from '../../../src/control-plane/planning/events.js';
import { freePorts } from '../free-ports.js';
import { until } from '../until.js';
import type { GatewayPorts } from './send-request.js';

/** A running gateway that serves objects given as YAML. */
export class FixtureGateway {
  readonly ports: GatewayPorts & { readonly mgmt?: number; readonly metrics?: number };
  readonly #directory: string;
  readonly #process: GatewayProcess;
  readonly #events: { latest: readonly PlannedEvent[] };

  private constructor(
    ports: FixtureGateway['ports'],
    directory: string,
    process: GatewayProcess,
    events: { latest: readonly PlannedEvent[] },
  ) {
    this.ports = ports;
    this.#directory = directory;
    this.#process = process;
    this.#events = events;
  }

  /** Resolves when everything is served; `manifests` gets the ports of which its listeners are to be. */
  static async start(
    manifests: (ports: GatewayPorts) => string | Promise<string>,
    {
      ingress = {},
      defaults = {},
      kubernetes,
      ...configuration
    }: {
      readonly ingress?: object;
      readonly defaults?: object;
      readonly kubernetes?: object;
      readonly [key: string]: unknown;
    },
  ): Promise<FixtureGateway> {
    const [http = 0, https = 0, mgmt = 0, metrics = 0] = await freePorts(4);
    const ports = { http, https, mgmt, metrics };
    const directory = mkdtempSync(join(tmpdir(), 'ingress-lab-'));
    writeFileSync(join(directory, 'all.yaml'), await manifests(ports));
    const options = parseOptions(
      stringify({
        kubernetes: {
          ...kubernetes,
          defaults: { addressing: 'pool', ...defaults },
          ingress: {
            controllers: ['k8s.io/ingress-nginx'],
            http_port: http,
            https_port: https,
            ...ingress,
          },
        },
        mgmt: { listen_port: mgmt },
        metrics: { listen_address: '127.0.0.1', listen_port: metrics },
        logging: { log_level: 'silent' },
        engine: { workers: 1 },
        ...configuration,
      }),
      'test',
    );
    const events: { latest: readonly PlannedEvent[] } = { latest: [] };
    const input = { type: 'files', directory } as const;
    const process = await GatewayProcess.create({ input, options, version: '1.2.3' }, (outcome) => {
      events.latest = outcome.events;
    });
    const gateway = new FixtureGateway(ports, directory, process, events);
    try {
      await process.start();
      await until(
        async () => (await fetch(`http://127.0.0.1:${String(mgmt)}/trickster/ready`)).ok,
        20,
        50_000,
      );
    } catch (error) {
      await gateway.stop();
      throw error;
    }
    return gateway;
  }

  get events(): readonly PlannedEvent[] {
    return this.#events.latest;
  }

  async stop(): Promise<void> {
    await this.#process.stop(AbortSignal.abort());
    rmSync(this.#directory, { recursive: true });
  }
}
