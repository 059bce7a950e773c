import type { Container } from 'inversify';

import type { PassOutcome } from '../control-plane/aggregation/control-pass.js';
import { preferredCodings } from '../engine/pipeline/exchange/message/content-codings.js';
import { BackendFailures } from '../operations/diagnostics/backend-failures.js';
import { cacheReport, EMPTY_SURVEY } from '../operations/diagnostics/cache-report.js';
import { DenialHistory } from '../operations/diagnostics/denial-history.js';
import { Diagnostics } from '../operations/diagnostics/diagnostics.js';
import { historyHandler } from '../operations/management/history-handler.js';
import { RecentTraffic } from '../operations/diagnostics/recent-traffic.js';
import { TailHistory } from '../operations/diagnostics/tail-history.js';
import { TailHub } from '../operations/diagnostics/tail-hub.js';
import { TrafficHistory } from '../operations/diagnostics/traffic-history.js';
import { trafficReport, trafficTotals } from '../operations/diagnostics/traffic-report.js';
import { WafHistory } from '../operations/diagnostics/waf-history.js';
import { WafObservations } from '../operations/diagnostics/waf-observations.js';
import { TokenGate, type TokenReviewer } from '../operations/management/action-gate.js';
import { labelOf } from '../operations/management/api/format.js';
import type { Problem } from '../operations/management/api/overview.js';
import { cacheHandler, type CacheView } from '../operations/management/cache-handler.js';
import { dashboardFiles } from '../operations/management/dashboard-files.js';
import { dashboardHandlers } from '../operations/management/dashboard-handlers.js';
import {
  managementHandlers,
  type ManagementView,
  probeHandlers,
  type ProbeView,
} from '../operations/management/management-handlers.js';
import { compactJson, type Handler, ManagementServer } from '../operations/management/management-server.js';
import { purgeAction } from '../operations/management/purge-action.js';
import { tailHandler } from '../operations/management/tail-handler.js';
import { NamespaceResponder } from '../operations/namespace-view/namespace-responder.js';
import type { ConfigMap } from '../control-plane/apis/core/config-map.js';
import type { QueryResponder } from '../control-plane/queries/query-responder.js';
import type { Options } from '../options/schema.js';
import type { ManagementOptions } from '../options/sections/management.js';
import type { MetricsOptions } from '../options/sections/metrics.js';
import { TOKENS } from '../control-plane/tokens.js';
import { productVersion } from '../shared/util/version.js';
import { Advisor } from '../operations/advice/advisor.js';
import { certificateInventory } from '../operations/diagnostics/certificate-inventory.js';
import { DRY_RUN_CONTROLS } from '../controls/dry-run-controls.js';
import { RecentResponses } from '../operations/diagnostics/error-shares.js';
import { routeResponses } from '../shared/telemetry/route-responses.js';
import { routeId, routeKeyPrefixes } from '../operations/diagnostics/object-ids.js';
import { adviceHandlers } from '../operations/management/advice-handlers.js';
import { defaultCacheBytes } from '../options/default-sizes.js';
import { processLimits } from '../shared/util/process/process-limits.js';
import type { Environment } from './environment/environment.js';
import type { CachePurger } from '../shared/ir/purge-request.js';
import { openThreadedPort } from './management-thread/open-threaded-port.js';
import { uncountedProblems } from '../operations/diagnostics/uncounted-traffic.js';
import { trafficText } from '../shared/telemetry/traffic-text.js';
import type { NginxMetrics } from './nginx-metrics/nginx-metrics.js';
import { writeScrape } from './scrape.js';
import { PurgeRelay, RELAY_PATH } from './purge-relay.js';
import type { OutageSink } from '../control-plane/status/sinks.js';
import { OutageEvents } from '../operations/diagnostics/outage-events.js';
import { RouteFailovers } from '../operations/diagnostics/route-failovers.js';
import { RuleFailures } from '../operations/diagnostics/rule-failures.js';
import { replicaName } from './environment/replica-name.js';

/** The state of the process that the management port shows. */
export interface ProcessState extends Pick<ProbeView, 'readiness'>, Pick<ManagementView, 'statuses'> {
  readonly isStandalone: boolean;
  readonly isProxy: boolean;
  readonly isPortMovable: boolean;
  readonly isLeader: () => boolean;
  readonly outcome: () => PassOutcome | undefined;
  readonly configurationProblems: () => readonly Problem[];
  /** Of the files, or of the connection to the API server. */
  readonly sourceProblems: () => readonly Problem[];
  /** The request headers that `access_log.fields` names. */
  readonly loggedHeaders: () => readonly string[];
  readonly nginxConfigMap: () => ConfigMap | undefined;
  readonly options: () => Options;
  readonly purger: CachePurger;
  readonly outages: OutageSink;
  readonly tokens: TokenReviewer | undefined;
  readonly replicas: Environment['replicas'];
  readonly sessionKeys: () => readonly string[];
}

/** Rejects with ERR_ENVIRONMENT if the port cannot be opened. */
export async function openManagementPort(
  container: Container,
  options: ManagementOptions,
  state: ProcessState,
): Promise<
  Pick<ManagementServer, 'port' | 'close'> & {
    readonly responder: QueryResponder;
    readonly denials: DenialHistory;
  }
> {
  const engine = container.get(TOKENS.Engine);
  const clock = container.get(TOKENS.Clock);
  const firewall = new WafHistory(engine.bus, container.get(TOKENS.Metrics));
  const observations = new WafObservations(engine.bus, state.outcome);
  const responses = new RecentResponses(() => routeResponses(engine), clock);
  const diagnostics = createDiagnostics(container, state, firewall, responses);
  const history = new TrafficHistory(() => trafficTotals(engine), clock);
  const name = replicaName();
  const top = new RecentTraffic(name, () => routeResponses(engine), clock);
  const cache = cacheViewOf(container);
  const tail = new TailHub(engine.bus, state.loggedHeaders);
  const tailHistory = new TailHistory(engine.bus, {
    replica: name,
    isStandalone: state.isStandalone,
    maxBytes: options.historyBytes,
    roundTrip: () => engine.misses(),
    now: () => clock.now(),
  });
  const advisor = createAdvisor(container, name, state);
  const denials = new DenialHistory(engine.bus, container.get(TOKENS.Metrics), state.outcome);
  const version = productVersion();
  const startedAtMs = clock.now();
  const server = await ManagementServer.listen({
    address: options.address,
    port: options.port,
    fallsBackIfInUse: state.isPortMovable,
    advice: portAdvice('mgmt'),
    open: (address, responder) => openThreadedPort(address, responder, container.get(TOKENS.Logger)),
    publicHandlers: {
      ...probeHandlers({ readiness: state.readiness, livenessProblem: () => engine.livenessProblem }),
      ...dashboardFiles(),
    },
    handlers: {
      ...managementHandlers({
        statuses: state.statuses,
        configuration: () => state.outcome()?.configuration,
        certificates: (configuration) =>
          certificateInventory(configuration, state.outcome()?.cluster.Ingress.values()),
        problems: () => diagnostics.problems().flatMap(problemText),
        explain: (request) => diagnostics.explain(request),
      }),
      ...dashboardHandlers({
        identity: () => ({
          scope: state.isStandalone ? 'standalone' : 'replica',
          replicas: [
            {
              name,
              version,
              isLeader: state.isLeader(),
              startedAtMs,
              ...(!state.outcome() && { isStarting: true }),
            },
          ],
          revision: `${startedAtMs}.${state.outcome()?.result?.revision ?? 0}`,
          atMs: clock.now(),
          hasFirewall:
            state.outcome()?.configuration.accessControls.some(({ type }) => type === 'waf') ?? false,
        }),
        problems: () => diagnostics.problems(),
        samples: (sinceMs) => history.since(sinceMs),
        traffic: () => ({
          ...trafficReport(engine, engine.queues.states(), clock.now()),
          series: `${name} ${startedAtMs}`,
        }),
        routes: () => diagnostics.routes(),
        route: (id) => diagnostics.route(id),
        objects: () => diagnostics.objects(),
      }),
      '/trickster/cache': cacheHandler(cache),
      '/trickster/tail': tailHandler(tail, name, state.isStandalone),
      '/trickster/history': historyHandler(tailHistory, tail),
      '/trickster/top': () => compactJson([top.report()]),
      '/trickster/waf': firewall.handler,
      '/trickster/waf-observations': observations.handler,
      '/trickster/detections': () => compactJson(denials.all()),
      ...adviceHandlers(advisor, () => state.outcome()?.configuration.routes ?? []),
    },
    actions: { '/trickster/purge': purgeAction(state.purger, container.get(TOKENS.Logger)) },
    signedActions: relayActions(container, { ...state, name, port: options.port }),
    gate: new TokenGate({
      tokenFile: options.tokenFile,
      reviewer: options.kubernetesTokens ? state.tokens : undefined,
    }),
  });
  const outages = new OutageEvents(() => diagnostics.outages(), state.outages, clock);
  const sources = { diagnostics, cache, tail, advisor, statuses: state.statuses, served: state.outcome };
  return {
    ...withSampling(server, [history, responses, top, outages]),
    denials,
    responder: new NamespaceResponder({
      ...sources,
      history: tailHistory,
      top,
      denials,
      options: state.options,
      nginxConfigMap: state.nginxConfigMap,
      now: () => clock.now(),
    }),
  };
}

/** Rejects with ERR_ENVIRONMENT if the port cannot be opened. */
export function openMetricsPort(
  container: Container,
  { address, port }: MetricsOptions,
  fallsBackIfInUse: boolean,
  nginx: NginxMetrics | undefined,
): Promise<ManagementServer> {
  const metrics = container.get(TOKENS.Metrics);
  const { contentType } = metrics.registry;
  const scrape: Handler = async (_url, { acceptEncoding = '' }) => {
    const parts = [
      [await metrics.text()],
      trafficText(container.get(TOKENS.Engine)),
      ...((await nginx?.texts()) ?? []),
    ];
    const isCompressed = preferredCodings(acceptEncoding, ['gzip']).length > 0;
    return {
      status: 200,
      contentType,
      headers: isCompressed ? { 'content-encoding': 'gzip' } : {},
      body: '',
      stream: writeScrape.bind(undefined, parts, isCompressed),
    };
  };
  return ManagementServer.listen({
    address,
    port,
    fallsBackIfInUse,
    advice: portAdvice('metrics'),
    handlers: {},
    publicHandlers: { '/metrics': scrape },
  });
}

function portAdvice(section: 'mgmt' | 'metrics'): string {
  return `Set ${section}.listen_port or ${section}.listen_address in the configuration file, or --${section}-port of the proxy command.`;
}

function cacheViewOf(container: Container): CacheView {
  const engine = container.get(TOKENS.Engine);
  return {
    inspect: (url, namespace) => engine.inspect(url, namespace),
    report: async (request) => {
      const survey = request.onlyMisses ? EMPTY_SURVEY : await engine.survey(request);
      const { savedRequests: requests, savedBytes: bytes } = trafficTotals(engine);
      const report = cacheReport(
        survey,
        await engine.misses(request.namespace),
        engine.caches(),
        await engine.queries(),
      );
      return { ...report, saved: { requests, bytes } };
    },
  };
}

/** Samples the traffic for as long as the port is open. */
function withSampling(
  server: ManagementServer,
  samplers: readonly { run(signal: AbortSignal): Promise<void> }[],
): Pick<ManagementServer, 'port' | 'close'> {
  const sampling = new AbortController();
  for (const sampler of samplers) void sampler.run(sampling.signal);
  return {
    port: server.port,
    close: () => {
      sampling.abort();
      return server.close();
    },
  };
}

/** In a cluster, starts passing PURGE and BAN requests between replicas. */
function relayActions(
  container: Container,
  {
    replicas,
    sessionKeys: keys,
    name,
    port,
  }: ProcessState & { readonly name: string; readonly port: number },
): Readonly<Record<string, PurgeRelay['receive']>> {
  if (!replicas) return {};
  const engine = container.get(TOKENS.Engine);
  const relay = new PurgeRelay({ self: name, replicas, portOf: () => port, keys, purger: engine });
  relay.serve(engine.bus);
  return { [RELAY_PATH]: (parameters) => relay.receive(parameters) };
}

function createAdvisor(container: Container, replica: string, state: ProcessState): Advisor {
  const engine = container.get(TOKENS.Engine);
  const cacheBytes = (): number =>
    engine.caches().find(({ cache, provider }) => cache === 'default' && provider === 'memory')?.usage
      .maxBytes ?? defaultCacheBytes(processLimits());
  return new Advisor(engine.bus, {
    replica,
    cacheBytes,
    roundTrip: () => engine.misses(),
    routeOf: routeId,
    routePrefixes: routeKeyPrefixes,
    served: () => (state.isProxy ? 'proxy' : state.outcome()),
  });
}

function createDiagnostics(
  container: Container,
  state: ProcessState,
  firewall: WafHistory,
  responses: RecentResponses,
): Diagnostics {
  const engine = container.get(TOKENS.Engine);
  const clock = container.get(TOKENS.Clock);
  const failures = new BackendFailures(engine.bus, container.get(TOKENS.Logger));
  const failovers = new RouteFailovers(
    engine.bus,
    container.get(TOKENS.Logger),
    container.get(TOKENS.Metrics),
  );
  const rules = new RuleFailures(
    engine.bus,
    container.get(TOKENS.Logger),
    () => state.outcome()?.configuration,
  );
  return new Diagnostics({
    isStandalone: state.isStandalone,
    served: state.outcome,
    inputProblems: () => [
      ...state.configurationProblems(),
      ...firewall.problems(),
      ...rules.problems(),
      ...uncountedProblems(engine),
      ...state.sourceProblems(),
    ],
    failures: () => failures.current(),
    impaired: () => engine.endpoints.impaired,
    replaced: () => failovers.replaced(),
    responses: () => responses.current(),
    tiers: () => engine.caches(),
    storing: () => container.get(TOKENS.StoringReport).states,
    now: () => clock.now(),
    controls: DRY_RUN_CONTROLS,
  });
}

/** `/trickster/problems` lists what `/trickster/status` does not. */
function problemText({ subject, cause, isCondition }: Problem): readonly string[] {
  return isCondition ? [] : [`${labelOf(subject)}: ${cause}`];
}
