import type { Certificate } from '../../../shared/ir/tls.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import type { Steps } from '../../../shared/util/async/steps.js';
import { AccessControls } from '../../pipeline/access/access-controls.js';
import type { ControlSlots } from '../../pipeline/access/control-slot.js';
import type { ResponseCache } from '../../pipeline/exchange/caching/response-cache.js';
import type { Throttle } from '../../pipeline/exchange/throttle.js';
import type { ExchangeServices } from '../../pipeline/exchange/exchange-services.js';
import type { RuleEntry } from '../../pipeline/exchange/exchange.js';
import { LoadShedder } from '../../pipeline/exchange/load-shedder.js';
import { HttpExchangeRunner } from '../../pipeline/exchange/http-exchange-runner.js';
import { hostnameOf } from '../../pipeline/exchange/message/heads.js';
import { BackendQueues } from '../../pipeline/exchange/queue/backend-queues.js';
import { authorizationService } from '../../pipeline/filters/external-auth/external-auth.js';
import { MirrorClient } from '../../pipeline/filters/mirror-client.js';
import { SessionTokens } from '../../pipeline/filters/session-token.js';
import type { AcceptorServices, ConnectionCounts } from '../listeners/connection-acceptor.js';
import { RoutingCompiler } from '../../pipeline/routing/routing-compiler.js';
import { RoutingTables } from '../../pipeline/routing/routing-tables.js';
import { TableRouter } from '../../pipeline/routing/table-router.js';
import { TrafficSampler } from '../../observability/sampling/traffic-sampler.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { CollectorServices } from '../../observability/tracing/policy-collector.js';
import type { RequestTracing } from '../../observability/tracing/request-tracing.js';
import type { BufferPool } from '../../transport/buffer-pool.js';
import type { SecureContexts } from '../../transport/tls/secure-contexts.js';
import type { EndpointStates } from '../../backends/upstream/endpoint-states.js';
import { SessionTable } from '../../backends/upstream/session-table.js';
import { type UpstreamChanges, UpstreamRegistry } from '../../backends/upstream/upstream-registry.js';
import { ACME_CHALLENGES, SESSION_KEYS, DENIAL_BATCHES } from './topics.js';
import { ConfigurationTables } from './configuration-tables.js';
import type { ControlRuntime, DataPlaneInit } from './data-plane-init.js';
import { httpConnectors } from './http-connectors.js';
import { ProtocolServer } from './protocol-server.js';
import { guardMerger } from './guard-merger.js';
import { RuleCompiler, type RuleServices } from './rule-compiler.js';
import type { ThreadCaches } from './thread-caches.js';
import type { TrafficObserver } from './traffic-observer.js';
import { compileSteps } from '../../pipeline/access/compile-steps.js';
import { CacheOwners } from './cache-owners.js';
import { InlineEncoders } from '../../pipeline/exchange/compression/inline-encoders.js';

interface HttpPlaneServices {
  readonly wheel: TimerWheel;
  readonly buffers: BufferPool;
  readonly contexts: SecureContexts;
  readonly endpoints: EndpointStates;
  readonly caches: ThreadCaches;
  readonly observer: TrafficObserver;
  readonly tracing: RequestTracing;
  readonly counts: ConnectionCounts;
  readonly runtime: AcceptorServices['runtime'];
  /** This worker's part of the descriptor limit. */
  readonly descriptors: number;
}

/** The HTTP data path, from client connections through the rules to the upstreams. */
export class HttpPlane {
  readonly protocols: ProtocolServer;
  readonly #services: HttpPlaneServices;
  readonly #router: TableRouter;
  readonly #controlRuntime: ControlRuntime;
  readonly #tokens = new SessionTokens();
  #exchangeServices: ExchangeServices | undefined;
  readonly #mirror: MirrorClient;
  readonly #controls: AccessControls;
  readonly #upstreams: UpstreamRegistry;
  readonly #queues: BackendQueues;
  readonly #routing: RoutingCompiler<RuleEntry>;
  readonly #cacheOwners: CacheOwners;
  /** The tables that rules are compiled against. */
  #compiling = new ConfigurationTables(undefined, {});

  constructor(init: DataPlaneInit, services: HttpPlaneServices) {
    this.#services = services;
    const { transport, counters } = init;
    const { wheel, buffers, contexts, endpoints } = services;
    this.#mirror = new MirrorClient({
      counters,
      wheel,
      signer: this.#tokens,
      descriptors: services.descriptors,
    });
    this.#cacheOwners = new CacheOwners(init.cacheEffects);
    this.#controlRuntime = init.controls.start(init);
    this.#controls = this.#createControls(init);
    this.#upstreams = new UpstreamRegistry(
      contexts,
      httpConnectors({ transport, wheel, counters: counters.cells, buffers }),
      endpoints,
    );
    this.#queues = new BackendQueues(wheel, init.share?.thread ?? 0, (key) => this.#upstreams.get(key));
    const ruleServices = this.#ruleServices(init);
    const rules = new RuleCompiler(ruleServices);
    this.#router = new TableRouter(new RoutingTables(new Map()), guardMerger(this.#controls, ruleServices));
    this.#routing = new RoutingCompiler((rule, route) => rules.compile(rule, route));
    this.protocols = new ProtocolServer({ runner: this.#createRunner(init), wheel, buffers }, services);
  }

  get controlSlots(): ControlSlots {
    return this.#controls.slotsFor();
  }

  /** The only namespace that serves a hostname on a socket, if there is one. */
  ownerOf(listener: string, hostname: string): string | undefined {
    return this.#router.ownerOf(listener, hostname);
  }

  /** Compiles the rules of the tables. Their upstreams must already exist. */
  compile(tables: ConfigurationTables): Steps<RoutingTables<RuleEntry>> {
    this.#compiling = tables;
    return this.#routing.compileInSteps(tables);
  }

  /** Requests that begin from now on follow these rules. */
  serve({ accessControls, upstreams }: ConfigurationTables, routing: RoutingTables<RuleEntry>): void {
    this.#controls.apply(accessControls);
    this.#cacheOwners.serve((key) => accessControls.get(key));
    this.#router.swap(routing);
    this.#queues.serve(upstreams);
  }

  /** Ignores the upstreams of TCP, TLS and UDP routes. */
  apply(upstreams: readonly Upstream[], certificates: ReadonlyMap<string, Certificate>): void {
    this.#upstreams.apply(upstreams.filter(isHttp), certificates);
  }

  /** Like `apply`, but leaves all other upstreams unchanged. */
  update({ upserts, removals }: UpstreamChanges, certificates: ReadonlyMap<string, Certificate>): void {
    this.#upstreams.update({ upserts: upserts.filter(isHttp), removals }, certificates);
  }

  /** New requests of the throttled namespaces get 503, until the next call. */
  throttle(throttle: Throttle | undefined): void {
    if (this.#exchangeServices) this.#exchangeServices.throttle = throttle;
  }

  async close(): Promise<void> {
    this.protocols.close();
    await this.#services.tracing.close();
    this.#upstreams.close();
    this.#controls.close();
    await this.#controlRuntime.close();
  }

  #createControls({ bus, controls, logger }: DataPlaneInit): AccessControls {
    return new AccessControls(controls, {
      ...this.#controlRuntime.services,
      upstream: (key) => this.#upstreams.get(key),
      wheel: this.#services.wheel,
      signer: this.#tokens,
      mirror: this.#mirror,
      onDenials: (batch) => {
        bus.publish(DENIAL_BATCHES, batch);
      },
      onFault: (control, problem) => {
        logger.error({ control, problem }, 'access control is invalid, failing closed');
      },
      onWarning: (control, problem) => {
        logger.warn({ control, problem }, 'access control reported a problem');
      },
    });
  }

  #ruleServices({ sessions, bus, logger }: DataPlaneInit): RuleServices {
    const { tracing, wheel } = this.#services;
    const tokens = this.#tokens;
    bus.subscribe(SESSION_KEYS, ([current, ...earlier]) => {
      tokens.setKeys([Buffer.from(current, 'hex'), ...earlier.map((key) => Buffer.from(key, 'hex'))]);
    });
    const collectors: CollectorServices = {
      upstream: (key) => this.#upstreams.get(key),
      wheel,
      onFailure: (tracer, problem) => {
        logger.warn({ tracer, problem }, 'cannot export spans');
      },
    };
    const services: RuleServices = {
      upstream: (key) => this.#upstreams.get(key),
      policy: (key) => this.#compiling.policies.get(key),
      steps: (rule) => compileSteps(rule, this.#controls.slotsFor(this.#compiling.accessControls), services),
      cacheOwner: (cached) => this.#cacheOwners.of(cached, (key) => this.#compiling.accessControls.get(key)),
      mirror: this.#mirror,
      trace: (filter) =>
        filter.policy
          ? tracing.policyStepOf(filter, filter.policy, collectors)
          : tracing.stepOf(filter.tracer, filter.isRoot),
      authorize: (filter, upstream) => authorizationService(filter, upstream, wheel),
      sessions: tokens,
      sessionTable: new SessionTable(sessions),
    };
    return services;
  }

  #createRunner({ counters, bus, overload, transport, logger }: DataPlaneInit): HttpExchangeRunner {
    const { observer, wheel, caches } = this.#services;
    const services = {
      router: this.#router,
      controls: this.#controls,
      shedder: overload && new LoadShedder(overload, counters.cells),
      // The cache uses the runner for background fetches, and the runner uses the cache, so one is assigned
      // late.
      cache: undefined as ResponseCache | undefined,
      // The `net` transport stands for a Node.js whose internals cannot be used.
      encoders: transport.name === 'net' ? undefined : new InlineEncoders(logger),
      sampler: new TrafficSampler(bus),
      queues: this.#queues,
      challenges: undefined as ExchangeServices['challenges'],
      observer,
      counters: counters.cells,
      wheel,
    };
    const runner = new HttpExchangeRunner(services);
    services.cache = caches.responses(runner, wheel, ({ context, originalAuthority }) =>
      this.#router.entryPointOf(context, hostnameOf(originalAuthority)),
    );
    bus.subscribe(ACME_CHALLENGES, (challenges) => {
      services.challenges = challenges.size > 0 ? challenges : undefined;
    });
    this.#exchangeServices = services;
    return runner;
  }
}

function isHttp({ protocol }: Upstream): boolean {
  return protocol !== 'stream';
}
