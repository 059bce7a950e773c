import { createServer, type RequestListener, type Server } from 'node:http';
import type { TierOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import { WorkerHandle } from '../../../src/engine/runtime/workers/worker-handle.js';
import { WorkerPool } from '../../../src/engine/runtime/workers/worker-pool.js';
import type { AccessControl } from '../../../src/shared/ir/access-control.js';
import type { CachePolicy } from '../../../src/shared/ir/cache-policy.js';
import type { Compression } from '../../../src/shared/ir/http.js';
import type { Certificate } from '../../../src/shared/ir/tls.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../../src/shared/telemetry/metrics.js';
import { freePort } from '../free-port.js';
import { CACHING_POLICY } from './cache-harness.js';
import { simpleConfiguration } from './simple-configuration.js';
import { ruleControls } from './rule-controls.js';
import { WORKER_COMPOSITION } from '../../../src/app/workers/worker-composition.js';
import { sendRequest, type TestRequest, type TestResponse } from '../send-request.js';
import { once } from '../until.js';
import { hasReusePort } from '../../../src/shared/util/process/reuse-port.js';

/** `port` is that of another gateway. */
type PoolRequest = TestRequest & { readonly port?: number };

interface CachingPoolOptions {
  readonly workers: number;
  readonly origin: RequestListener;
  readonly policy?: Partial<CachePolicy>;
  readonly maxSizeBytes?: number;
  readonly maxObjectSizeBytes?: number;
  readonly compression?: Compression;
  readonly transport?: 'epoll' | 'handle' | 'net';
  /** The second tier. */
  readonly tier?: TierOptions;
  /** Before every request. */
  readonly accessControls?: readonly AccessControl[];
  /** Makes the listener terminate TLS. `sendRequest` cannot be used then. */
  readonly certificate?: Certificate;
}

/** The engine on worker threads with a cache between clients and one origin. */
export class CachingPool {
  readonly pool: WorkerPool;
  readonly handles: WorkerHandle[] = [];
  readonly #origin: Server;
  readonly #options: CachingPoolOptions;
  /** Of its clients, once it has started. */
  port = 0;

  constructor(options: CachingPoolOptions) {
    this.#options = options;
    this.#origin = createServer(options.origin).listen(0, '127.0.0.1', 4096);
    this.pool = new WorkerPool({
      composition: WORKER_COMPOSITION,
      workers: hasReusePort() ? options.workers : 1,
      dataPlane: {
        transport: options.transport ?? 'auto',
        logLevel: 'silent',
        reusePort: hasReusePort(),
        caches: {
          default: {
            maxSizeBytes: options.maxSizeBytes ?? 16 * 1024 * 1024,
            maxObjectSizeBytes: options.maxObjectSizeBytes ?? 1024 * 1024,
            ...(options.tier && { tier: options.tier }),
          },
        },
        negativeCaches: {},
        tracers: {},
        accessLog: { enabled: false, format: 'json', sampleRate: 1 },
      },
      logger: createLogger('silent'),
      metrics: new PrometheusMetrics(),
      spawn: (start, onLost) => {
        const handle = new WorkerHandle(start, onLost);
        this.handles.push(handle);
        return handle;
      },
    });
  }

  async start(): Promise<void> {
    if (!this.#origin.listening) await once(this.#origin, 'listening');
    const address = this.#origin.address();
    if (typeof address !== 'object' || !address) throw new Error('the origin has no port');
    this.port = await freePort();
    const configuration = simpleConfiguration({ port: this.port, origins: [address] });
    const policy = { ...CACHING_POLICY, ...this.#options.policy };
    const { accessControls = [], compression, certificate } = this.#options;
    await this.pool.apply({
      ...configuration,
      ...(certificate && {
        certificates: [certificate],
        listeners: configuration.listeners.map((listener) => ({
          ...listener,
          protocol: 'tls',
          servers: listener.servers.map((server) => ({
            ...server,
            tls: { certificates: [certificate.key] },
          })),
        })),
      }),
      policies: [policy],
      accessControls,
      routes: configuration.routes.map((route) => ({
        ...route,
        rules: route.rules.map((rule) => ({
          ...rule,
          ...(compression && { compression }),
          ...ruleControls(rule, accessControls),
          backends: rule.backends.map((backend) => ({ ...backend, policy: policy.key })),
        })),
      })),
    });
  }

  async close(): Promise<void> {
    await this.pool.close();
    this.#origin.closeAllConnections();
    this.#origin.close();
  }

  /** On a connection of its own, so that the kernel chooses the worker anew. */
  sendRequest(path: string, { port = this.port, ...request }: PoolRequest = {}): Promise<TestResponse> {
    return sendRequest(port, { host: 'a.test', path, ...request });
  }

  /** Many at the same time. */
  requestAll(count: number, path: string, sending?: PoolRequest): Promise<TestResponse[]> {
    return Promise.all(Array.from({ length: count }, () => this.sendRequest(path, sending)));
  }
}
