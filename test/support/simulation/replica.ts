import { Container } from 'inversify';
import { BehaviorSubject, Subscription } from 'rxjs';

import { connectCluster } from '../../../src/app/environment/connect-cluster.js';
import type { Environment } from '../../../src/app/environment/environment.js';
import { pipelineModule } from '../../../src/app/modules/pipeline-module.js';
import { createLibraries } from '../../../src/app/translation/libraries.js';
import type { PassOutcome } from '../../../src/control-plane/aggregation/control-pass.js';
import { describeGaps, type SourceGap } from '../../../src/control-plane/apis/source-gaps.js';
import { ServedCertificates } from '../../../src/control-plane/secrets/served-certificates.js';
import { TOKENS } from '../../../src/control-plane/tokens.js';
import type { Options } from '../../../src/options/schema.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import type { ApplyResult, ProxyEngine } from '../../../src/shared/ir/proxy-engine.js';
import type { Logger } from '../../../src/shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../../src/shared/telemetry/metrics.js';
import { systemClock as clock } from '../../../src/shared/util/async/clock.js';
import { Readiness } from '../../../src/operations/management/readiness.js';
import type { FaultyClient } from './faulty-client.js';

export interface ReplicaParts {
  readonly client: FaultyClient;
  readonly options: Options;
  /** Provides the namespace of the process. */
  readonly kubeconfig: string;
  readonly logger: Logger;
  readonly onServe: (configuration: ProxyConfiguration, before: ProxyConfiguration) => void;
}

const APPLY_MS = 3;

/** One process: the product's whole control plane, with an engine that only records what it is to serve. */
export class Replica {
  readonly client: FaultyClient;
  readonly readiness: Readiness;
  readonly metrics = new PrometheusMetrics();
  served = EMPTY_CONFIGURATION;
  isLeading = false;
  passes = 0;
  problems: readonly string[] = [];
  readonly #environment: Environment;
  readonly #subscriptions = new Subscription();
  #outcome: PassOutcome | undefined;
  #gaps: readonly SourceGap[] = [];
  #revision = 0;

  constructor({ client, options, kubeconfig, logger, onServe }: ReplicaParts) {
    this.client = client;
    const [metrics, spanConsumer] = [this.metrics, () => undefined];
    const input = { type: 'cluster', kubeconfig } as const;
    const environment = connectCluster(
      { input, options: options.kubernetes, version: 'test', clock, logger, metrics, spanConsumer },
      client,
    );
    const { sources, writers } = environment;
    this.#environment = environment;
    this.readiness = new Readiness(
      () => (this.#outcome ? environment.findMissing(this.#outcome, this.isLeading) : []),
      () => describeGaps(this.#gaps),
    );

    const container = new Container();
    container.bind(TOKENS.Clock).toConstantValue(clock);
    container.bind(TOKENS.Logger).toConstantValue(logger);
    container.bind(TOKENS.Metrics).toConstantValue(metrics);
    container
      .bind<Pick<ProxyEngine, 'apply'>>(TOKENS.Engine)
      .toConstantValue({ apply: (configuration) => this.#apply(configuration, onServe) });
    const certificates = new ServedCertificates();
    const options$ = new BehaviorSubject(options);
    container.load(
      pipelineModule({
        options$,
        input: 'cluster',
        sources,
        libraries: createLibraries(Date.now, (secret) => certificates.lastGood(secret)),
        logger,
        spanConsumer,
      }),
    );

    const error = (problem: unknown): void => {
      logger.fatal({ err: problem }, 'a stream failed');
    };
    this.#subscriptions.add(
      sources.problems$.subscribe({ next: (all) => (this.problems = all.map(({ cause }) => cause)), error }),
    );
    this.#subscriptions.add(sources.gaps$.subscribe({ next: (gaps) => (this.#gaps = gaps), error }));
    this.#subscriptions.add(
      writers.leadership$.subscribe({ next: ({ leading }) => (this.isLeading = leading), error }),
    );
    this.#subscriptions.add(
      container.get(TOKENS.Aggregator).outcomes$.subscribe({
        next: (outcome) => {
          this.#outcome = outcome;
          this.passes++;
          certificates.update(outcome.configuration.certificates, Date.now());
          this.readiness.programmed();
          writers.publish(outcome);
        },
        error,
      }),
    );
    writers.start();
  }

  /** A process that crashes sends nothing more, and keeps the Lease until it expires. */
  async stop(how: 'graceful' | 'crash'): Promise<void> {
    if (how === 'crash') void this.client.close();
    this.#subscriptions.unsubscribe();
    await this.#environment.writers.stop();
    await this.#environment.close();
  }

  async #apply(configuration: ProxyConfiguration, onServe: ReplicaParts['onServe']): Promise<ApplyResult> {
    await clock.sleep(APPLY_MS);
    if (!this.#subscriptions.closed) onServe(configuration, this.served);
    this.served = configuration;
    const listeners = new Map(configuration.listeners.map(({ key }) => [key, { state: 'serving' } as const]));
    return { revision: ++this.#revision, listeners };
  }
}
