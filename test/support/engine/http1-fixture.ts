import { TrustedProxies } from '../../../src/engine/pipeline/exchange/client-address/trusted-proxies.js';
import { ConnectionContext } from '../../../src/engine/pipeline/exchange/downstream/connection-context.js';
import type { ResponseCache } from '../../../src/engine/pipeline/exchange/caching/response-cache.js';
import { NO_ROUTE } from '../../../src/engine/pipeline/exchange/route/route-status.js';
import type { Router } from '../../../src/engine/pipeline/exchange/route/router.js';
import type {
  ExchangeObserver,
  ExchangeRecord,
  Termination,
} from '../../../src/engine/pipeline/exchange/exchange-record.js';
import type { ExchangeServices } from '../../../src/engine/pipeline/exchange/exchange-services.js';
import type { BackendEntry, RouteEntry, RuleEntry } from '../../../src/engine/pipeline/exchange/exchange.js';
import { HttpExchangeRunner } from '../../../src/engine/pipeline/exchange/http-exchange-runner.js';
import { Http1Connector } from '../../../src/engine/protocols/http1/http1-connector.js';
import { Http1Server, type Http1ServerOptions } from '../../../src/engine/protocols/http1/http1-server.js';
import { Http1UpstreamWorker } from '../../../src/engine/protocols/http1/http1-upstream-worker.js';
import {
  DEFAULT_DOWNSTREAM_TIMEOUTS,
  type DownstreamTimeouts,
} from '../../../src/engine/protocols/http1/http1-worker.js';
import { TimerWheel } from '../../../src/engine/base/time/timer-wheel.js';
import { BufferPool } from '../../../src/engine/transport/buffer-pool.js';
import { transportFactories } from '../../../src/engine/transport/select-transport.js';
import { SecureContexts } from '../../../src/engine/transport/tls/secure-contexts.js';
import type { Acceptor, Transport } from '../../../src/engine/transport/transport.js';
import type { EndpointConnector } from '../../../src/engine/pipeline/exchange/backend/upstream.js';
import { UpstreamRegistry } from '../../../src/engine/backends/upstream/upstream-registry.js';
import { WeightedBackends } from '../../../src/engine/backends/upstream/weighted-backends.js';
import { DEFAULT_LISTENER_SETTINGS, type ListenerSettings } from '../../../src/shared/ir/listener.js';
import type { Upstream } from '../../../src/shared/ir/upstream.js';
import { COUNTERS_LENGTH } from '../../../src/shared/telemetry/engine-counters.js';
import { TRANSPORT_NAMES } from '../transports.js';
import { RawClient } from './raw-client.js';

/** All transports; the engine must not notice which it has. */
export const TRANSPORTS: readonly {
  readonly name: string;
  readonly make: (report: (fault: unknown) => void) => Transport;
}[] = TRANSPORT_NAMES.map((name) => ({ name, make: transportFactories()[name] }));

/** What of a record outlives it. */
export interface KeptRecord {
  readonly path: string;
  readonly status: number;
  readonly termination: Termination;
  readonly detail: string;
  readonly attempts: number;
  readonly requestBytes: number;
  readonly responseBytes: number;
}

export interface FixtureOptions {
  readonly transport: Transport;
  readonly settings?: Partial<ListenerSettings>;
  readonly timeouts?: Partial<DownstreamTimeouts>;
  readonly http2?: Http1ServerOptions['http2'];
  readonly cache?: ResponseCache;
}

/** A worker's HTTP/1.1 engine with a router that knows prefixes only. */
export class Http1Fixture {
  readonly records: KeptRecord[] = [];
  readonly refused: { status: number; problem: string }[] = [];
  readonly counters = new Float64Array(COUNTERS_LENGTH);
  #skippedMs = 0;
  readonly wheel = new TimerWheel(5, () => performance.now() + this.#skippedMs);
  readonly server: Http1Server;
  readonly registry: UpstreamRegistry;
  readonly runner: HttpExchangeRunner;
  readonly #rules: { prefix: string; entry: RouteEntry }[] = [];
  readonly #upstreams: Upstream[] = [];
  #acceptor: Acceptor | undefined;

  private constructor(options: FixtureOptions) {
    const { transport, wheel, counters } = {
      transport: options.transport,
      wheel: this.wheel,
      counters: this.counters,
    };
    const buffers = new BufferPool();
    const services: ExchangeServices = {
      router: this.#router(),
      cache: options.cache,
      observer: this.#observer(),
      counters,
      wheel,
    };
    this.runner = new HttpExchangeRunner(services);
    this.server = new Http1Server({
      runner: this.runner,
      wheel,
      buffers,
      timeouts: { ...DEFAULT_DOWNSTREAM_TIMEOUTS, ...options.timeouts },
      ...(options.http2 && { http2: options.http2 }),
    });
    const upstreamWorker = new Http1UpstreamWorker({ transport, wheel, counters, buffers });
    this.registry = new UpstreamRegistry<EndpointConnector>(
      new SecureContexts(),
      (upstream, endpoint, tls) =>
        new Http1Connector(upstreamWorker, {
          endpoint,
          connectTimeoutMs: upstream.connectTimeoutMs,
          ...(tls && { tls }),
        }),
    );
  }

  static async start(options: FixtureOptions): Promise<Http1Fixture> {
    const fixture = new Http1Fixture(options);
    fixture.wheel.start();
    const settings = { ...DEFAULT_LISTENER_SETTINGS, ...options.settings };
    const trusted = new TrustedProxies(settings.trustedProxies);
    fixture.#acceptor = await options.transport.listen({
      address: '127.0.0.1',
      port: 0,
      backlog: 128,
      reusePort: false,
      accept: (connection) => {
        const context = new ConnectionContext({
          listener: 'tcp/127.0.0.1:80',
          settings,
          secure: false,
          sniServer: undefined,
          remoteAddress: connection.remoteAddress,
          remotePort: connection.remotePort,
          localAddress: connection.localAddress,
          publicPort: connection.localPort,
          trusted: trusted.has(connection.remoteAddress),
        });
        fixture.server.serve(connection, context);
      },
    });
    return fixture;
  }

  get port(): number {
    return this.#acceptor?.port ?? 0;
  }

  client(): Promise<RawClient> {
    return RawClient.open(this.port);
  }

  /** Requests whose path begins with `prefix` go to these ports. */
  route(prefix: string, ports: readonly number[], rule: Partial<RuleEntry> = {}): void {
    const key = `Service/test/${prefix}/80`;
    this.upstream({
      key,
      protocol: 'http',
      endpoints: ports.map((port) => ({ address: '127.0.0.1', port })),
      connectTimeoutMs: 2000,
    });
    this.rule(prefix, { ...rule, backends: new WeightedBackends([this.backend(key)]) });
  }

  backend(key: string, extra: Partial<BackendEntry> = {}): BackendEntry {
    return {
      weight: 1,
      upstream: this.registry.get(key),
      refusal: undefined,
      requestSteps: [],
      responseSteps: [],
      policy: undefined,
      ...extra,
    };
  }

  upstream(upstream: Upstream): void {
    const at = this.#upstreams.findIndex(({ key }) => key === upstream.key);
    if (at >= 0) this.#upstreams[at] = upstream;
    else this.#upstreams.push(upstream);
    this.registry.apply(this.#upstreams, new Map());
  }

  rule(prefix: string, rule: Partial<RuleEntry>): void {
    this.#rules.push({
      prefix,
      entry: {
        rule: {
          route: 'HTTPRoute/test/route@Gateway/test/gateway',
          namespace: 'test',
          index: this.#rules.length,
          name: undefined,
          refusal: undefined,
          requestSteps: [],
          responseSteps: [],
          backends: new WeightedBackends([]),
          requestMs: 0,
          backendRequestMs: 0,
          awaitHeadMs: 0,
          retry: undefined,
          affinity: undefined,
          ...rule,
        },
        matchedPrefix: prefix,
      },
    });
  }

  /** Everything that is due within `ms` expires now. */
  skip(ms: number): void {
    this.#skippedMs += ms;
    this.wheel.advance();
  }

  async stop(): Promise<void> {
    await this.#acceptor?.close();
    this.server.close();
    this.registry.close();
    this.wheel.stop();
  }

  #router(): Router {
    return {
      route: (_context, head) =>
        this.#rules.findLast(({ prefix }) => head.path.startsWith(prefix))?.entry ?? NO_ROUTE,
    };
  }

  #observer(): ExchangeObserver {
    return {
      onExchangeEnd: (record: ExchangeRecord) => {
        const {
          originalPath: path,
          status,
          termination,
          detail,
          attempts,
          requestBytes,
          responseBytes,
        } = record;
        this.records.push({ path, status, termination, detail, attempts, requestBytes, responseBytes });
      },
      onRequestRefused: (_context, status, problem) => {
        this.refused.push({ status, problem });
      },
    };
  }
}
