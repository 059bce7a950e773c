/**
 * The engine of one thread: everything between its sockets and its upstreams.
 *
 * It receives configuration revisions as deltas. It serves traffic, reports the outcome of each listener, and
 * counts in shared memory. It must not depend on Kubernetes, other workers or the source of the revisions.
 */
import { getHeapStatistics } from 'node:v8';

import { watchCauses } from '../../../shared/causes/report-cause.js';
import { CauseLog } from '../../../shared/telemetry/cause-log.js';
import type { ListenerOutcome } from '../../../shared/ir/proxy-engine.js';
import type { TrafficCounters } from '../../../shared/telemetry/traffic-counters.js';
import { doInBatches } from '../../../shared/util/async/steps.js';
import { sum } from '../../../shared/util/collections/collections.js';
import { fieldHeadersOf } from '../../observability/access-log/access-log-format.js';
import { AccessLogWriter } from '../../observability/access-log/access-log-writer.js';
import { LogForwarder } from '../../observability/access-log/log-forwarder.js';
import type { CacheAdministration } from '../../cache/admin/cache-administration.js';
import type { TierConnection } from '../../cache/tiers/tier-protocol.js';
import { useGeoContents } from '../../pipeline/exchange/client-address/client-location.js';
import type { Throttle } from '../../pipeline/exchange/throttle.js';
import type { StreamCounts } from '../../protocols/l4/relay-services.js';
import { ConnectionAcceptor, type ConnectionCounts } from '../listeners/connection-acceptor.js';
import { ListenerManager } from '../listeners/listener-manager.js';
import { evictIdle } from '../../base/time/idle-connections.js';
import { TimerWheel } from '../../base/time/timer-wheel.js';
import type { ConnectionStates } from '../../observability/nginx/connection-states.js';
import { NginxRecorder } from '../../observability/nginx/nginx-recorder.js';
import { TailObserver } from '../../observability/tail/tail-observer.js';
import { RequestTracing } from '../../observability/tracing/request-tracing.js';
import { BufferPool } from '../../transport/buffer-pool.js';
import { GEO_CONTENTS, TICKET_KEYS, UNHEALTHY_ADDRESSES } from './topics.js';
import { hostDialer } from '../../transport/host-dialer.js';
import { GuardedTransport } from '../../transport/guarded-transport.js';
import { HandshakeGate } from '../../transport/tls/handshake-gate.js';
import { SecureContexts } from '../../transport/tls/secure-contexts.js';
import { EndpointStates } from '../../backends/upstream/endpoint-states.js';
import { BackendWatch } from './backend-watch.js';
import type { ConfigurationDelta } from './configuration-delta.js';
import type { DataPlaneInit } from './data-plane-init.js';
import type { LiveOptions } from './data-plane-options.js';
import { DescriptorGuard } from './descriptor-guard.js';
import { FailoverWatch } from './failover-watch.js';
import { SHUTDOWN_BEGUN } from './handover.js';
import { HttpPlane } from './http-plane.js';
import { Http3Plane } from './http3-plane.js';
import { HTTP3_UNAVAILABLE } from './http3-problems.js';
import { ListenerRuntimes } from './listener-runtimes.js';
import { MemoryGuard, type NamespaceTest } from './memory-guard.js';
import { Revisions } from './revisions.js';
import { StreamPlane } from './stream-plane.js';
import { ThreadCaches } from './thread-caches.js';
import { type CounterRow, TrafficObserver } from './traffic-observer.js';
import { RuleWatch } from './rule-watch.js';

/** How often a draining worker checks whether all clients have disconnected, in ms. */
const DRAIN_CHECK_MS = 20;
/** How often the gauges of caches and heap are published, in ms. */
const LEVELS_MS = 1_000;

export class DataPlane {
  readonly nginxRecorder: NginxRecorder | undefined;
  readonly #init: DataPlaneInit;
  readonly #wheel = new TimerWheel();
  readonly #tracing: RequestTracing;
  readonly #tail: TailObserver;
  readonly #observer: TrafficObserver;
  readonly #caches: ThreadCaches;
  readonly #http: HttpPlane;
  readonly #http3: Http3Plane;
  readonly #streams: StreamPlane;
  readonly #listeners: ListenerManager;
  readonly #revisions: Revisions;
  readonly #levels: NodeJS.Timeout;
  readonly #unwatchCauses: () => void;
  readonly #memoryGuard: MemoryGuard;
  #logForwarder: LogForwarder | undefined;
  #guard: DescriptorGuard | undefined;
  #shortOfFiles: ReadonlySet<string> = new Set();
  #isShortOfMemory: NamespaceTest | undefined;

  constructor(given: DataPlaneInit) {
    const init = this.#guardDescriptors(given);
    this.#init = init;
    const { transport, options, counters, logger, bus } = init;
    this.#tracing = new RequestTracing(bus);
    const backends = new BackendWatch(bus);
    this.nginxRecorder = options.nginxMetrics === true ? new NginxRecorder() : undefined;
    const failovers = new FailoverWatch(bus);
    const watches = { backends, failovers, rules: new RuleWatch(bus), nginx: this.nginxRecorder };
    this.#tail = new TailObserver(bus, (listener, hostname) => this.#http.ownerOf(listener, hostname));
    this.#observer = new TrafficObserver(counters, watches, this.#tracing, this.#tail);
    this.#unwatchCauses = recordCauses(this.#observer, new CauseLog(logger));
    this.#caches = new ThreadCaches(init, () => this.#revisions.policies());
    this.adjust(options);

    const contexts = new SecureContexts((server) => transport.createServerContext(server));
    bus.subscribe(TICKET_KEYS, (keys) => {
      contexts.setTicketKeys(Buffer.from(keys, 'hex'));
    });
    bus.subscribe(GEO_CONTENTS, useGeoContents);
    bus.subscribe(UNHEALTHY_ADDRESSES, hostDialer.avoid.bind(hostDialer));
    const shared = {
      wheel: this.#wheel,
      buffers: new BufferPool(),
      contexts,
      runtime: (listener: string) => this.#revisions.runtimeOf(listener),
      endpoints: new EndpointStates(init.endpoints),
      counts: connectionCounts([counters, ...(init.peers ?? [])], this.#observer),
    };
    this.#http = new HttpPlane(init, {
      ...shared,
      caches: this.#caches,
      observer: this.#observer,
      tracing: this.#tracing,
      descriptors: (init.descriptorLimit ?? Infinity) / workersOf(init),
    });
    this.#streams = new StreamPlane({
      ...shared,
      observer: this.#observer,
      backends,
      failovers,
      transport,
      counters: counters.cells,
      reusePort: options.reusePort,
      onFault: (listener, error) => {
        logger.warn({ listener, err: error }, 'UDP socket failed');
      },
    });
    this.#http3 = this.#createHttp3(shared.counts);
    this.#listeners = this.#createListeners(shared.counts);
    this.#revisions = this.#createRevisions(contexts);
    this.#memoryGuard = this.#guardMemory(init);
    bus.subscribe(SHUTDOWN_BEGUN, this.handOver.bind(this));
    this.#wheel.start();
    this.#levels = setInterval(() => {
      this.#publishLevels();
    }, LEVELS_MS).unref();
  }

  get administration(): CacheAdministration {
    return this.#caches.administration;
  }

  /** The number of open client connections and UDP sessions. */
  get connections(): number {
    return this.#http.protocols.size + this.#http3.size + this.#streams.relays.size;
  }

  connectionStates(): ConnectionStates {
    const states = { reading: 0, writing: 0, waiting: 0 };
    this.#http.protocols.countStates(states);
    this.#http3.countStates(states);
    return states;
  }

  /** Applies to everything that starts from now on. */
  adjust({ accessLog, negativeCaches, tracers }: LiveOptions): void {
    this.#tracing.setTracers(tracers);
    this.#logForwarder?.flush();
    this.#logForwarder =
      accessLog.tracer === undefined ? undefined : new LogForwarder(this.#init.bus, accessLog.tracer);
    const sink = this.#init.accessLogSink ?? this.#logForwarder;
    this.#observer.setAccessLog(accessLog.enabled ? new AccessLogWriter(accessLog, sink) : undefined);
    this.#tail.history.headers = fieldHeadersOf(accessLog);
    this.#caches.adjust(negativeCaches);
  }

  /** Rejects the new requests and connections of these namespaces, until the next call. */
  throttle(namespaces: ReadonlySet<string>): void {
    this.#shortOfFiles = namespaces;
    this.#applyThrottle();
  }

  #applyThrottle(): void {
    const files = this.#shortOfFiles;
    const isShortOfMemory = this.#isShortOfMemory;
    const shortageOf: Throttle = (namespace) => {
      if (isShortOfMemory?.(namespace)) return 'memory';
      return files.has(namespace) ? 'open-files' : undefined;
    };
    const throttle = isShortOfMemory || files.size > 0 ? shortageOf : undefined;
    this.#http.throttle(throttle);
    this.#streams.relays.throttle = throttle;
  }

  connectTier(cache: string, connection: TierConnection): void {
    this.#caches.connectTier(cache, connection);
  }

  /**
   * Compiles a revision, yielding to requests in between. The served revision is unchanged. Rejects if the new one
   * cannot be served.
   *
   * @param parts the parts of the delta, see `splitDelta`.
   * @param rows the counter rows for new listeners, routes and upstreams.
   */
  prepare(number: number, parts: readonly ConfigurationDelta[], rows: readonly CounterRow[]): Promise<void> {
    this.#observer.follow(parts, rows);
    return doInBatches(this.#revisions.prepare(number, parts));
  }

  /** Serves the prepared revision: requests that begin from now on see it, and only it. */
  commit(number: number): Promise<readonly (readonly [string, ListenerOutcome])[]> {
    return this.#revisions.commit(number);
  }

  discard(): void {
    this.#revisions.discard();
  }

  /** Asks the HTTP clients in turn to reconnect. The listeners stay open. */
  handOver({ delayMs }: { readonly delayMs: number }): void {
    this.#http.protocols.handOver(delayMs);
    this.#http3.handOver(delayMs);
  }

  /**
   * Stops accepting. Resolves when every connection has ended, or after `timeoutMs`, when the rest are closed by force.
   */
  async drain(timeoutMs: number): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    this.#http.protocols.drain();
    this.#http3.drain();
    await this.#listeners.acceptBacklog(deadline);
    await this.#listeners.close();
    while (this.connections > 0 && performance.now() < deadline) {
      await new Promise((resolve) => setTimeout(resolve, DRAIN_CHECK_MS));
    }
    await this.close();
  }

  async close(): Promise<void> {
    clearInterval(this.#levels);
    this.#guard?.close();
    this.#memoryGuard.close();
    await this.#listeners.close();
    this.#http3.close();
    this.#streams.close();
    await this.#http.close();
    this.#logForwarder?.flush();
    this.#wheel.stop();
    this.#unwatchCauses();
  }

  /** Returns `init` with a transport that stays below the descriptor limit. */
  #guardDescriptors(init: DataPlaneInit): DataPlaneInit {
    const { descriptorLimit: limit = Infinity, transport, counters, bus, logger } = init;
    if (limit === Infinity) return init;
    const guard = new DescriptorGuard({
      limit,
      workers: workersOf(init),
      bus,
      logger,
      counters,
      holders: {
        closeIdle: (count) => evictIdle(this.#wheel, count),
        heldByNamespace: () => this.#heldByNamespace(),
        abortRequests: (namespace, count) => {
          this.#http.protocols.abortRequests(namespace, count);
        },
        throttle: (namespaces) => {
          this.throttle(namespaces);
        },
      },
    });
    this.#guard = guard;
    return { ...init, transport: new GuardedTransport(transport, (descriptor) => guard.admits(descriptor)) };
  }

  #guardMemory({ readMemory: read = () => undefined }: DataPlaneInit): MemoryGuard {
    return new MemoryGuard({
      read,
      heldByNamespace: () => this.#heldByNamespace(),
      refuse: (refusalTest) => {
        this.#isShortOfMemory = refusalTest;
        this.#applyThrottle();
      },
    });
  }

  #heldByNamespace(): ReadonlyMap<string, number> {
    const held = this.#http.protocols.descriptorsByNamespace();
    this.#streams.relays.countDescriptors(held);
    return held;
  }

  #createRevisions(contexts: SecureContexts): Revisions {
    const runtimes = new ListenerRuntimes({
      contexts,
      transport: this.#init.transport.name,
      slotOf: this.#http.controlSlots.slotOf,
      onFault: (server, problem) => {
        this.#init.logger.warn({ server, problem }, 'certificates cannot be used');
      },
    });
    return new Revisions({
      http: this.#http,
      streams: this.#streams,
      runtimes,
      listeners: { update: (listeners) => this.#http3.update(listeners, this.#listeners) },
    });
  }

  #createHttp3(counts: ConnectionCounts): Http3Plane {
    const { transport, options, logger, bus } = this.#init;
    return new Http3Plane({
      transport,
      bus,
      reusePort: options.reusePort,
      runner: this.#http.protocols.runner,
      runtime: (listener) => this.#revisions.runtimeOf(listener),
      counts,
      logger,
      report: (listener, problem) => {
        bus.publish(HTTP3_UNAVAILABLE, { listener, problem });
      },
    });
  }

  #createListeners(counts: ConnectionCounts): ListenerManager {
    const { transport, options } = this.#init;
    const acceptor = new ConnectionAcceptor({
      runtime: (listener) => this.#revisions.runtimeOf(listener),
      servers: this.#http.protocols,
      streams: this.#streams.relays,
      counts,
      handshakes: new HandshakeGate(transport, undefined, this.#init.overload),
      offersHttp3: (listener) => this.#http3.isOffered(listener),
      wheel: this.#wheel,
    });
    return new ListenerManager({
      transport,
      reusePort: options.reusePort,
      accept: (listener, connection) => {
        acceptor.accept(listener, connection);
      },
      openDatagrams: (listener) => this.#streams.openDatagrams(listener),
    });
  }

  #publishLevels(): void {
    this.#caches.publishUsage();
    const { counters } = this.#init;
    const heap = getHeapStatistics();
    counters.set('heapUsedBytes', heap.used_heap_size);
    counters.set('heapBytes', heap.total_heap_size);
    const delay = this.#wheel.takeDelayMs() / 1_000;
    if (delay > counters.read('delaySeconds')) counters.set('delaySeconds', delay);
  }
}

/** Returns the function that ends the recording. */
function recordCauses(observer: TrafficObserver, log: CauseLog): () => void {
  return watchCauses((cause, peer, detail) => {
    observer.onCause(cause, peer, detail);
    log.write(cause, peer, detail);
  });
}

function workersOf({ peers = [] }: DataPlaneInit): number {
  return peers.length + 1;
}

/**
 * Counts connections of listeners in shared memory.
 *
 * @param all counters of every worker, this one's first.
 */
function connectionCounts(
  all: readonly [TrafficCounters, ...TrafficCounters[]],
  observer: TrafficObserver,
): ConnectionCounts & StreamCounts {
  const [counters] = all;
  return {
    bytes: (listener: string) => counters.byteCells(observer.rowOf(listener)),
    active: (listener: string) => {
      const row = observer.rowOf(listener);
      return sum(all.map((each) => each.openConnections(row)));
    },
    opened: (listener: string) => {
      const row = observer.rowOf(listener);
      counters.countConnection(row, 'connectionsAccepted', 1);
      counters.count('connectionsAccepted', 1);
      counters.addOpenConnections(row, 1);
    },
    passedOn: (listener: string) => {
      counters.addOpenConnections(observer.rowOf(listener), 1);
    },
    closed: (listener: string) => {
      counters.addOpenConnections(observer.rowOf(listener), -1);
    },
    refused: (listener: string) => {
      counters.countConnection(observer.rowOf(listener), 'connectionsRefused', 1);
      counters.count('connectionsRefused', 1);
    },
    handshakeFailed: (listener: string) => {
      counters.countConnection(observer.rowOf(listener), 'handshakesFailed', 1);
    },
  };
}
