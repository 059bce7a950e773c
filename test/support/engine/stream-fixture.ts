import { expect } from 'chai';
import { DataPlane } from '../../../src/engine/runtime/data-plane/data-plane.js';
import { configurationDelta } from '../../../src/engine/runtime/data-plane/configuration-delta.js';
import type { DataPlaneOptions } from '../../../src/engine/runtime/data-plane/data-plane-options.js';
import type { WeightedBackend } from '../../../src/shared/ir/http.js';
import { DEFAULT_LISTENER_SETTINGS, type Listener, type Server } from '../../../src/shared/ir/listener.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import type { Certificate } from '../../../src/shared/ir/tls.js';
import type { UpstreamEndpoint, Upstream } from '../../../src/shared/ir/upstream.js';
import { BusNode } from '../../../src/engine/base/threads/message-bus.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import {
  type ListenerCounts,
  TrafficCounters,
  type WorkerField,
} from '../../../src/shared/telemetry/traffic-counters.js';
import { SecretBytes } from '../../../src/shared/util/secret-bytes.js';
import type { IssuedCertificate } from '../certificates.js';
import { TRANSPORTS } from './http1-fixture.js';
import type { Transport } from '../../../src/engine/transport/transport.js';
import { CACHE_EFFECTS } from '../../../src/controls/definitions.js';
import { CONTROL_REGISTRY } from '../../../src/controls/steps.js';

export const STREAM_OPTIONS: DataPlaneOptions = {
  transport: 'auto',
  logLevel: 'silent',
  reusePort: false,
  caches: {},
  negativeCaches: {},
  tracers: {},
  accessLog: { enabled: false, format: 'json', sampleRate: 1 },
};

interface ListenerParts {
  readonly protocol: 'tcp' | 'tls' | 'udp';
  readonly port: number;
  readonly servers: readonly Server[];
}

export function streamListener({ protocol, port, servers }: ListenerParts): Listener {
  const transport = protocol === 'udp' ? 'udp' : 'tcp';
  const address = '127.0.0.1';
  return {
    key: `${transport}/${address}:${String(port)}`,
    address,
    port,
    transport,
    protocol,
    servers,
    settings: { ...DEFAULT_LISTENER_SETTINGS, readHeaderTimeoutMs: 300 },
  };
}

interface ServerParts {
  readonly hostname?: string;
  /** Key of the certificate that ends TLS here. */
  readonly certificate?: string;
}

export function streamServer(
  backends: readonly (string | Partial<WeightedBackend>)[],
  { hostname = '', certificate }: ServerParts = {},
): Server {
  return {
    hostname,
    listeners: ['Gateway/ns/gw/stream'],
    ...(certificate !== undefined && { tls: { certificates: [certificate] } }),
    application: {
      type: 'stream',
      backends: backends.map((backend) => ({
        weight: 1,
        filters: [],
        ...(typeof backend === 'string' ? { upstream: backend } : backend),
      })),
    },
  };
}

export function streamUpstream(
  key: string,
  endpoints: readonly (UpstreamEndpoint | number)[],
  extra: Partial<Upstream> = {},
): Upstream {
  return {
    key,
    protocol: 'stream',
    endpoints: endpoints.map((one) => (typeof one === 'number' ? { address: '127.0.0.1', port: one } : one)),
    connectTimeoutMs: 1_000,
    ...extra,
  };
}

export function toCertificate(key: string, issued: IssuedCertificate): Certificate {
  return { key, chain: issued.certificate, privateKey: new SecretBytes(issued.privateKey) };
}

/** A whole data plane in this thread. */
export class StreamFixture {
  readonly dataPlane: DataPlane;
  readonly counters = new TrafficCounters();
  readonly bus = new BusNode();
  /** The access log, once `dataPlane.adjust` has enabled it. */
  readonly logLines: string[] = [];
  readonly #rows = new Map<string, number>();
  #serving: ProxyConfiguration = EMPTY_CONFIGURATION;
  #revision = 0;

  constructor(baseTransport: Transport) {
    this.dataPlane = new DataPlane({
      controls: CONTROL_REGISTRY,
      cacheEffects: CACHE_EFFECTS,
      transport: baseTransport,
      options: STREAM_OPTIONS,
      counters: this.counters,
      logger: createLogger('silent'),
      bus: this.bus,
      accessLogSink: { write: (line) => this.logLines.push(line) },
    });
  }

  /** Replaces the sections that are given; every listener must be served then. */
  async serve(sections: Partial<ProxyConfiguration>): Promise<void> {
    const next = { ...this.#serving, ...sections };
    const rows: [string, number][] = [];
    for (const { key } of next.listeners) {
      if (this.#rows.has(key)) continue;
      rows.push([key, this.#rows.size]);
      this.#rows.set(key, this.#rows.size);
    }
    await this.dataPlane.prepare(++this.#revision, [configurationDelta(this.#serving, next)], rows);
    this.#serving = next;
    for (const [key, outcome] of await this.dataPlane.commit(this.#revision)) {
      expect(outcome, key).to.include({ state: 'serving' });
    }
  }

  counts({ key }: Listener): ListenerCounts {
    return this.counters.readListener(this.#rows.get(key) ?? 0);
  }

  read(field: WorkerField): number {
    return this.counters.read(field);
  }
}

/** Declares the suite once for each transport; `cleanUp` runs behind each test, the last one given first. */
export function streamSuite(
  title: string,
  define: (suite: {
    readonly transport: string;
    readonly fixture: () => StreamFixture;
    readonly cleanUp: (task: () => unknown) => void;
  }) => void,
): void {
  for (const { name, make } of TRANSPORTS) {
    describe(`${title} over the ${name} transport`, () => {
      let fixture: StreamFixture;
      const tasks: (() => unknown)[] = [];
      const faults: unknown[] = [];

      beforeEach(() => {
        fixture = new StreamFixture(make((fault) => faults.push(fault)));
      });

      afterEach(async () => {
        for (const task of tasks.splice(0).reverse()) await task();
        await fixture.dataPlane.close();
        expect(faults.splice(0)).to.deep.equal([]);
      });

      define({ transport: name, fixture: () => fixture, cleanUp: (task) => tasks.push(task) });
    });
  }
}
