import { once } from 'node:events';

import { Container } from 'inversify';
import { auditTime, BehaviorSubject, EMPTY, NEVER, type Observable, Subject, Subscription } from 'rxjs';

import type { PassOutcome } from '../control-plane/aggregation/control-pass.js';
import { registerGaps, registerOutcome } from '../control-plane/aggregation/outcome-metrics.js';
import { describeGaps, isReported, type SourceGap } from '../control-plane/apis/source-gaps.js';
import { overlayFilterFailures, overlayFirewallProblems } from '../control-plane/status/overlay-problems.js';
import type { ManagementServer } from '../operations/management/management-server.js';
import { overlayStoring } from '../control-plane/status/overlay-storing.js';
import { RolloutEvents } from '../control-plane/status/rollout-events.js';
import { Readiness } from '../operations/management/readiness.js';
import { readUsableControls } from '../options/access-controls/configured-controls.js';
import type { Options } from '../options/schema.js';
import { loadClientOf } from './environment/client-library.js';
import type { Logger } from '../shared/telemetry/logger.js';
import { SHUTDOWN_BEGUN } from '../engine/runtime/data-plane/handover.js';
import { TOKENS } from '../control-plane/tokens.js';
import { ClassSessionKeys, sessionKeyOf } from '../control-plane/secrets/class-session-keys.js';
import { connectFiles } from './environment/connect-files.js';
import { readDefaultCertificate } from '../control-plane/secrets/default-certificate.js';
import { replicaName } from './environment/replica-name.js';
import { awaitShutdownDelay, usesHostNetwork } from './shutdown-delay.js';
import type { DenialHistory } from '../operations/diagnostics/denial-history.js';
import { DemoOrigin } from './demo-origin.js';
import { openManagementPort, openMetricsPort } from './management-port.js';
import { createMemoryCheck, type MemoryCheck } from './memory-check.js';
import { NginxMetrics } from './nginx-metrics/nginx-metrics.js';
import { engineModule } from './modules/engine-module.js';
import { createLibraries } from './translation/libraries.js';
import type { OptionsState } from '../options/options-file.js';
import { pipelineModule } from './modules/pipeline-module.js';
import { publishKeys } from '../control-plane/secrets/publish-keys.js';
import { FirewallCheck } from '../controls/waf/firewall-check.js';
import { ListenerReport } from '../operations/diagnostics/listener-report.js';
import { EndpointLog } from '../operations/diagnostics/report-endpoints.js';
import { controlProblems, ReloadReport } from '../operations/diagnostics/reload-report.js';
import type { RunOptions } from '../options/run-options.js';
import { apiProblem, type Environment } from './environment/environment.js';
import { CachePurges } from '../control-plane/purges/cache-purges.js';
import type { QueryResponder } from '../control-plane/queries/query-responder.js';
import { QueryRunner } from '../control-plane/queries/query-runner.js';
import { DiskCatchUp } from '../control-plane/purges/disk-catch-up.js';
import { SeenPurges } from '../control-plane/purges/seen-purges.js';
import { telemetryModule } from './modules/telemetry-module.js';
import { spanConsumer, tracingModule } from './modules/tracing-module.js';
import { ServedCertificates } from '../control-plane/secrets/served-certificates.js';
import { AutomaticCertificates } from './automatic-certificates.js';
import { GeoDatabases } from './geo-databases.js';
import { warmUpWorkers } from './warm-up/warm-up-workers.js';
import type { Problem } from '../operations/management/api/overview.js';
import { fieldHeadersOf } from '../engine/observability/access-log/access-log-format.js';
import { GrantAuthority } from './external-names/grant-authority.js';

/** After a start, every cached rule reports its first stored response. Publishing all statuses for each is quadratic. */
const STORING_DELAY_MS = 250;

/** The ports that were bound, which differ from the options if those say 0. */
export interface OperatorPorts {
  readonly management: number;
  readonly metrics: number;
}

interface Parts {
  readonly container: Container;
  readonly options$: BehaviorSubject<Options>;
  readonly environment: Environment;
  readonly onApplied: (outcome: PassOutcome) => void;
}

async function connect(
  { input, options, version }: RunOptions,
  container: Container,
  options$: BehaviorSubject<Options>,
): Promise<Environment> {
  const clock = container.get(TOKENS.Clock);
  const logger = container.get(TOKENS.Logger);
  if (input.type === 'files') return connectFiles({ ...input, options, clock, logger });
  const { connectCluster } = await loadClientOf(() => import('./environment/connect-cluster.js'));
  return connectCluster({
    input,
    options: options.kubernetes,
    version,
    clock,
    logger,
    metrics: container.get(TOKENS.Metrics),
    spanConsumer: spanConsumer(container, options$),
  });
}

/** A running gateway. */
export class GatewayProcess {
  /** Set by `start`. */
  ports: OperatorPorts = { management: 0, metrics: 0 };
  /** Reports on one namespace. Set by `start`. */
  responder: QueryResponder | undefined;
  readonly #isStandalone: boolean;
  readonly #movablePorts: RunOptions['movablePorts'];
  /** The current options. Completes with the process. */
  readonly #options$: BehaviorSubject<Options>;
  readonly #reloads$: Observable<OptionsState>;
  readonly #reloadReport: ReloadReport;
  readonly #listenerReport: ListenerReport;
  readonly #firewallCheck: FirewallCheck;
  readonly #memoryCheck: MemoryCheck;
  readonly #classKeys: ClassSessionKeys;
  readonly #purges: CachePurges;
  readonly #rollouts = new RolloutEvents();
  readonly #container: Container;
  readonly #diskCatchUp: DiskCatchUp;
  readonly #geoDatabases: GeoDatabases;
  readonly #acme: AutomaticCertificates | undefined;
  readonly #environment: Environment;
  readonly #logger: Logger;
  readonly #readiness = new Readiness(
    () => this.#findMissing(),
    () => describeGaps(this.#gaps),
  );
  readonly #certificates = new ServedCertificates();
  readonly #libraries = createLibraries(Date.now, (secret) => this.#certificates.lastGood(secret));
  #isLeading = false;
  #sessionKeys: readonly string[] = [];
  readonly #subscriptions = new Subscription();
  readonly #onApplied: (outcome: PassOutcome) => void;
  readonly #endpoints: Pick<ManagementServer, 'close'>[] = [];
  #origin: DemoOrigin | undefined;
  #nginx: NginxMetrics | undefined;
  #outcome: PassOutcome | undefined;
  #denials: DenialHistory | undefined;
  #problems: readonly Problem[] = [];
  #gaps: readonly SourceGap[] = [];

  /**
   * Rejects with ERR_CONFIG_INVALID or ERR_ENVIRONMENT. `onApplied` is called for each configuration that was put into
   * service.
   */
  static async create(
    run: RunOptions,
    onApplied: (outcome: PassOutcome) => void = () => undefined,
  ): Promise<GatewayProcess> {
    readUsableControls(run.options);
    readDefaultCertificate(run.options.tls.defaultCertificate);
    const container = new Container();
    const options$ = new BehaviorSubject(run.options);
    container.load(telemetryModule(run.version, options$), tracingModule(run.version, options$));
    const environment = await connect(run, container, options$);
    return new GatewayProcess(run, { container, environment, options$, onApplied });
  }

  private constructor(run: RunOptions, { container, environment, options$, onApplied }: Parts) {
    const isStandalone = run.input.type === 'files';
    this.#isStandalone = isStandalone;
    this.#movablePorts = run.movablePorts;
    this.#options$ = options$;
    this.#reloads$ = run.reloads$ ?? NEVER;
    this.#onApplied = onApplied;
    this.#container = container;
    this.#environment = environment;
    this.#acme = isStandalone ? new AutomaticCertificates(options$.value.acme, container) : undefined;
    this.#memoryCheck = createMemoryCheck(container, options$.value);
    const grants = new GrantAuthority();
    container.load(
      engineModule(options$),
      pipelineModule({
        options$,
        input: run.input.type,
        sources: grants.watching(environment.sources),
        libraries: this.#libraries,
        beforeApply: this.#memoryCheck.beforeApply,
        issued$: this.#acme?.certificates$,
        logger: container.get(TOKENS.Logger),
        spanConsumer: spanConsumer(container, options$),
      }),
    );
    this.#logger = container.get(TOKENS.Logger);
    this.#listenerReport = new ListenerReport(this.#logger);
    this.#firewallCheck = new FirewallCheck(
      options$.value.engine.waf,
      this.#logger,
      container.get(TOKENS.Metrics),
    );
    this.#classKeys = new ClassSessionKeys(this.#logger);
    this.#purges = new CachePurges({
      purger: { purge: (request) => this.#diskCatchUp.purge(request) },
      reports: environment.writers.purges,
      clock: container.get(TOKENS.Clock),
      logger: this.#logger,
    });
    const { caches, kubernetes, geoip } = options$.value;
    grants.serve(container.get(TOKENS.Engine).bus, () => options$.value.kubernetes.sharedServices);
    this.#geoDatabases = new GeoDatabases(geoip, container.get(TOKENS.Engine).bus, this.#logger);
    const disks = Object.entries(caches).flatMap(([name, { tier }]) =>
      tier?.provider === 'filesystem' ? [{ name, folder: tier.folder }] : [],
    );
    this.#diskCatchUp = new DiskCatchUp({
      diskCaches: disks.map(({ name }) => name),
      seen: new SeenPurges(disks),
      clock: container.get(TOKENS.Clock),
      hasReplicas: !isStandalone && kubernetes.publishedService !== undefined,
      cachePurges: this.#purges,
      times: environment.purgeTimes,
      purger: container.get(TOKENS.Engine),
      logger: this.#logger,
    });
    this.#reloadReport = new ReloadReport({
      logger: this.#logger,
      metrics: container.get(TOKENS.Metrics),
      clock: container.get(TOKENS.Clock),
    });
  }

  /** Resolves when the management ports are open. Rejects with ERR_ENVIRONMENT or ERR_CONFIG_INVALID. */
  async start(): Promise<void> {
    await this.#openEndpoints();
    const { demoOrigin: demo } = this.#options$.value;
    if (demo) this.#origin = await DemoOrigin.listen(demo.address, demo.ports);
    const error = (problem: unknown): void => {
      this.#logger.fatal({ err: problem }, 'a control plane stream failed; this is a bug, please report it');
    };
    this.#subscriptions.add(
      this.#environment.sources.problems$.subscribe({
        next: (problems) => {
          this.#reportProblems(problems);
        },
        error,
      }),
    );
    this.#subscriptions.add(
      this.#reloads$.subscribe({
        next: (state) => {
          if (state.options !== this.#options$.value) this.#options$.next(state.options);
          this.#reloadReport.add(state);
        },
        error,
      }),
    );
    this.#subscriptions.add(
      this.#environment.sources.gaps$.subscribe({ next: (gaps) => (this.#gaps = gaps), error }),
    );
    await this.#environment.checkInput?.();
    await this.#acme?.load();
    this.#subscriptions.add(this.#watchLeadership(error));
    this.#subscriptions.add(this.#publishKeys(error));
    this.#subscriptions.add(await this.#geoDatabases.watch(error));
    this.#subscriptions.add(
      this.#container.get(TOKENS.Aggregator).outcomes$.subscribe({
        next: (outcome) => {
          this.#publish(outcome);
        },
        error,
      }),
    );
    for (const report of [this.#container.get(TOKENS.FilterFailures), this.#firewallCheck])
      report.onChange = this.#publishStatuses;
    this.#subscriptions.add(this.#watchStoring(error));
    this.#watchEndpoints();
    this.#environment.writers.start();
  }

  /** Readiness waits for the warm-up, but the listeners do not. Call it when the first configuration is served. */
  async warmUp(): Promise<void> {
    const { warmUpMs } = this.#options$.value.engine;
    if (warmUpMs === 0) return;
    const pool = this.#container.get(TOKENS.Engine);
    await this.#readiness.waitFor('warming up', warmUpWorkers(pool, warmUpMs, this.#logger));
  }

  /** Hands clients over, turns readiness off, drains, then shuts down. Aborting `immediately` closes everything at once. */
  async stop(immediately: AbortSignal): Promise<void> {
    const { shutdownDelayMs, drainTimeoutMs } = this.#options$.value.management;
    const engine = this.#container.get(TOKENS.Engine);
    const staysReady = !this.#isStandalone && !usesHostNetwork() && this.#readiness.ready;
    this.#diskCatchUp.stop();
    const acmeStopped = this.#acme?.stop();
    this.#logger.info({}, 'draining');
    await awaitShutdownDelay(
      {
        delayMs: shutdownDelayMs,
        clock: this.#container.get(TOKENS.Clock),
        self: replicaName(),
        replicas: this.#environment.replicas,
        staysReady,
        turnUnready: () => {
          this.#readiness.draining();
        },
        handOver: (delayMs) => {
          engine.bus.publish(SHUTDOWN_BEGUN, { delayMs });
        },
      },
      immediately,
    );
    if (!immediately.aborted) {
      await Promise.race([engine.drain(drainTimeoutMs), once(immediately, 'abort')]);
    }
    await engine.close();
    this.#subscriptions.unsubscribe();
    this.#options$.complete();
    this.#firewallCheck.close();
    this.#purges.stop();
    this.#nginx?.close();
    await Promise.all([this.#environment.writers.stop(), acmeStopped]);
    await this.#environment.close();
    await this.#origin?.close();
    await Promise.all(this.#endpoints.map((endpoint) => endpoint.close()));
    await this.#container.get(TOKENS.Tracing).close();
    this.#logger.info({}, 'stopped');
  }

  async #openEndpoints(): Promise<void> {
    const { management, metrics, kubernetes } = this.#options$.value;
    const registry = this.#container.get(TOKENS.Metrics);
    registerOutcome(registry.registry, () => this.#outcome);
    registerGaps(registry.registry, () => this.#gaps);
    const statuses = this.#container.get(TOKENS.StatusStore);
    const managementPort = await openManagementPort(this.#container, management, {
      isStandalone: this.#isStandalone,
      // Only the `proxy` command sets `movablePorts`.
      isProxy: this.#movablePorts !== undefined,
      isPortMovable: this.#movablePorts?.management === true,
      isLeader: () => this.#isLeading,
      readiness: this.#readiness,
      outcome: () => this.#outcome,
      statuses: () => [...statuses.list(), ...this.#purges.statuses()],
      configurationProblems: () => [
        ...this.#reloadReport.problems,
        ...controlProblems(this.#options$.value),
        ...this.#geoDatabases.problems,
        ...this.#memoryCheck.problems,
        ...(this.#acme?.problems ?? []),
      ],
      sourceProblems: () => [
        ...this.#problems,
        ...describeGaps(this.#gaps.filter(isReported)).map(apiProblem),
        ...this.#readiness.problems,
      ],
      loggedHeaders: () => fieldHeadersOf(this.#options$.value.accessLog),
      nginxConfigMap: () =>
        this.#outcome?.cluster.ConfigMap.get(this.#options$.value.kubernetes.ingress.nginxConfigMap ?? ''),
      options: () => this.#options$.value,
      purger: this.#diskCatchUp,
      outages: this.#environment.writers.outages,
      tokens: this.#environment.tokens,
      replicas: this.#environment.replicas,
      sessionKeys: () => this.#sessionKeys,
    });
    this.#endpoints.push(managementPort);
    this.#denials = managementPort.denials;
    this.#runQueries(managementPort.responder);
    const { ingress } = kubernetes;
    // As in ingress-nginx, only the leader reports certificates. Standalone and read-only replicas have no leader.
    const reportsCertificates = (): boolean => this.#isLeading || kubernetes.isReadOnly || this.#isStandalone;
    if (ingress.nginxMetrics)
      this.#nginx = new NginxMetrics(
        this.#container.get(TOKENS.Engine),
        registry,
        ingress,
        reportsCertificates,
      );
    const fallsBackIfInUse = this.#movablePorts?.metrics === true;
    const metricsPort = await openMetricsPort(this.#container, metrics, fallsBackIfInUse, this.#nginx);
    this.#endpoints.push(metricsPort);
    this.ports = { management: managementPort.port, metrics: metricsPort.port };
  }

  #runQueries(responder: QueryResponder): void {
    const { queries } = this.#environment;
    this.responder = responder;
    if (!queries) return;
    const runner = new QueryRunner({
      ...queries,
      responder,
      isLeader: () => this.#isLeading,
      clock: this.#container.get(TOKENS.Clock),
      logger: this.#logger.child({ component: 'queries' }),
    });
    void runner.run(this.#container.get(TOKENS.QueryReconciler).snapshots$);
    this.#subscriptions.add(() => {
      runner.stop();
    });
  }

  #publishKeys(onError: (problem: unknown) => void): Subscription {
    const { stickySecretFile: file } = this.#options$.value.kubernetes;
    return publishKeys(this.#container.get(TOKENS.Engine).bus, {
      sessionKey: sessionKeyOf(file),
      // With a key file, the operator is responsible for sharing it between the replicas.
      sharedKeys$: file === undefined ? this.#environment.sharedKeys$ : EMPTY,
      classKeys$: this.#classKeys.keys$,
      onSessionKeys: (keys) => (this.#sessionKeys = keys),
      onError,
    });
  }

  #watchEndpoints(): void {
    const { endpoints } = this.#container.get(TOKENS.Engine);
    const log = new EndpointLog(this.#logger);
    endpoints.onChange = () => {
      log.update(endpoints.impaired);
    };
  }

  #watchStoring(error: (problem: unknown) => void): Subscription {
    const changes$ = new Subject<void>();
    this.#container.get(TOKENS.StoringReport).onChange = () => {
      changes$.next();
    };
    return changes$.pipe(auditTime(STORING_DELAY_MS)).subscribe({ next: this.#publishStatuses, error });
  }

  #watchLeadership(error: (problem: unknown) => void): Subscription {
    const metrics = this.#container.get(TOKENS.Metrics);
    return this.#environment.writers.leadership$.subscribe({
      next: ({ leading }) => {
        this.#isLeading = leading;
        metrics.set('leader', leading ? 1 : 0);
      },
      error,
    });
  }

  #reportProblems(problems: readonly Problem[]): void {
    const known = new Set(this.#problems.map(({ cause }) => cause));
    const now = new Set(problems.map(({ cause }) => cause));
    for (const problem of now) if (!known.has(problem)) this.#logger.warn({ problem }, 'invalid input');
    for (const problem of known) if (!now.has(problem)) this.#logger.info({ problem }, 'invalid input fixed');
    this.#problems = problems;
  }

  #publish(outcome: PassOutcome): void {
    const { kubernetes } = this.#options$.value;
    this.#outcome = outcome;
    this.#denials?.follow();
    this.#certificates.update(outcome.configuration.certificates, this.#container.get(TOKENS.Clock).now());
    if (outcome.result) {
      this.#readiness.programmed();
      this.#listenerReport.add(outcome.result);
      this.#purges.publish(outcome);
      this.#diskCatchUp.publish(outcome.configuration);
    }
    this.#firewallCheck.update(outcome.configuration);
    this.#acme?.update(outcome);
    this.#publishStatuses();
    this.#classKeys.update(outcome.cluster, kubernetes.controllerName);

    if (outcome.result) this.#onApplied(outcome);
  }

  #findMissing(): readonly string[] {
    const { result } = this.#outcome ?? {};
    const opened = [...(result?.listeners.values() ?? [])];
    if (opened.length > 0 && opened.every(({ state }) => state === 'failed'))
      return ['no listener port can be opened; see /trickster/status'];
    if (!this.#diskCatchUp.isDone) return ['the disk cache is catching up with purges'];
    const ofFirewall = this.#firewallCheck.findMissing();
    if (ofFirewall.length > 0) return ofFirewall;
    return this.#outcome ? this.#environment.findMissing(this.#outcome, this.#isLeading) : [];
  }

  /** Also called when traffic has revealed something that a status should report. */
  readonly #publishStatuses = (): void => {
    const outcome = this.#outcome;
    if (!outcome) return;
    const { states } = this.#container.get(TOKENS.StoringReport);
    const { failures } = this.#container.get(TOKENS.FilterFailures);
    const statuses = overlayFirewallProblems(
      overlayFilterFailures(overlayStoring(outcome.statuses, states), failures),
      this.#firewallCheck.problems,
    );
    this.#container.get(TOKENS.StatusStore).publish(statuses);
    const { cluster, configuration } = outcome;
    const events = outcome.events.concat(
      this.#rollouts.of(configuration.upstreams, cluster, this.#container.get(TOKENS.Clock).now()),
    );
    this.#environment.writers.publish({ ...outcome, statuses, events });
  };
}
