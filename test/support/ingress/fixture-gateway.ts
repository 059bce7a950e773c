import { randomUUID } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { GatewayProcess } from '../../../src/app/gateway-process.js';
import { configurationDelta } from '../../../src/engine/runtime/data-plane/configuration-delta.js';
import { DataPlane } from '../../../src/engine/runtime/data-plane/data-plane.js';
import type { DataPlaneInit } from '../../../src/engine/runtime/data-plane/data-plane-init.js';
import { BusNode } from '../../../src/engine/base/threads/message-bus.js';
import { transportFactories } from '../../../src/engine/transport/select-transport.js';
import type { Options } from '../../../src/options/options.js';
import { dataPlaneOptions } from '../../../src/options/run-options.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { TrafficCounters } from '../../../src/shared/telemetry/traffic-counters.js';
import { TRANSPORT_NAMES } from '../transports.js';
import type { PlannedEvent } from '../../../src/control-plane/planning/events.js';
import { freePorts } from '../free-ports.js';
import { until } from '../until.js';
import { CACHE_EFFECTS } from '../../../src/controls/definitions.js';
import { CONTROL_REGISTRY } from '../../../src/controls/steps.js';
import { createGateway, startUntilReady, testOptions } from '../app/standalone-gateway.js';

export interface GatewayPorts {
  readonly http: number;
  readonly https: number;
}

interface Served {
  readonly options: Options;
  events: readonly PlannedEvent[];
  configuration: ProxyConfiguration;
  namespaces?: ReadonlyMap<string, unknown>;
}

/** A running gateway that serves objects given as YAML. */
export class FixtureGateway {
  readonly ports: GatewayPorts & { readonly mgmt?: number; readonly metrics?: number };
  readonly #directory: string;
  readonly #process: GatewayProcess;
  readonly #served: Served;
  #dataPlane: DataPlane | undefined;

  private constructor(
    ports: FixtureGateway['ports'],
    directory: string,
    process: GatewayProcess,
    served: Served,
  ) {
    this.ports = ports;
    this.#directory = directory;
    this.#process = process;
    this.#served = served;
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
    const options = testOptions({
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
      ...configuration,
    });
    const served: Served = { options, events: [], configuration: EMPTY_CONFIGURATION };
    const process = await createGateway(directory, options, (outcome) => {
      served.namespaces = outcome.cluster.Namespace;
      served.events = outcome.events;
      served.configuration = outcome.configuration;
    });
    const gateway = new FixtureGateway(ports, directory, process, served);
    try {
      await startUntilReady(process);
    } catch (error) {
      await gateway.stop();
      throw error;
    }
    return gateway;
  }

  /** Replaces all objects. The gateway serves them a little later. */
  replace(manifests: string): void {
    writeFileSync(join(this.#directory, 'all.part'), manifests);
    renameSync(join(this.#directory, 'all.part'), join(this.#directory, 'all.yaml'));
  }

  /** Replaces all objects, and resolves when they are served. A Namespace with a new name marks that revision. */
  async serve(manifests: string): Promise<void> {
    const name = randomUUID();
    this.replace(`{apiVersion: v1, kind: Namespace, metadata: {name: ${name}}}\n---\n${manifests}`);
    await until(() => this.#served.namespaces?.has(name) === true);
  }

  get hasCachePolicies(): boolean {
    return this.#served.configuration.policies.some(({ handler }) => handler === 'proxycache');
  }

  get events(): readonly PlannedEvent[] {
    return this.#served.events;
  }

  /** Replaces the process with a data plane in this thread, whose state a test can read and change. */
  async moveToThisThread(init: Partial<DataPlaneInit> = {}): Promise<DataPlane> {
    await until(() => this.#served.configuration !== EMPTY_CONFIGURATION);
    const { options, configuration } = this.#served;
    await this.#process.stop(AbortSignal.abort());
    const [transport = 'net'] = TRANSPORT_NAMES;
    const dataPlane = new DataPlane({
      controls: CONTROL_REGISTRY,
      cacheEffects: CACHE_EFFECTS,
      transport: transportFactories()[transport]((fault) => {
        throw new Error('the transport failed', { cause: fault });
      }),
      options: dataPlaneOptions(options),
      counters: new TrafficCounters(),
      logger: createLogger('silent'),
      bus: new BusNode(),
      ...init,
    });
    this.#dataPlane = dataPlane;
    await dataPlane.prepare(1, [configurationDelta(EMPTY_CONFIGURATION, configuration)], []);
    await dataPlane.commit(1);
    return dataPlane;
  }

  async stop(): Promise<void> {
    await (this.#dataPlane?.close() ?? this.#process.stop(AbortSignal.abort()));
    rmSync(this.#directory, { recursive: true });
  }
}
