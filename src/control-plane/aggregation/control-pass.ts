import { setImmediate } from 'node:timers/promises';

import { type ClusterSnapshot, EMPTY_CLUSTER } from '../apis/cluster-snapshot.js';
import { approach } from './approach-cluster.js';
import { describeChanges } from './describe-changes.js';
import type { Kind } from '../apis/kinds.js';
import { EMPTY_CONFIGURATION, type ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import type { ApplyResult, ProxyEngine } from '../../shared/ir/proxy-engine.js';
import { overlayApplyResult, overlayRejection } from '../status/overlay-apply-result.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import type { TranslationInput, TranslationSettings } from '../translation/translate.js';
import type { Translation } from '../translation/translation.js';
import { warning, type PlannedEvent } from '../planning/events.js';
import type { StatusPlan, PlannedService } from '../planning/status-plan.js';
import { messageOf } from '../../shared/util/errors.js';
import type { Clock } from '../../shared/util/async/clock.js';

/** Everything that a pass reads. */
export interface PassInput {
  readonly cluster: ClusterSnapshot;
  /** Kinds whose objects can exist. */
  readonly installedKinds: ReadonlySet<Kind>;
  readonly settings: TranslationSettings;
  readonly accessControls: TranslationInput['accessControls'];
}

/**
 * Translates the cluster state into a configuration and statuses. Pure, except that it caches unchanged
 * parts.
 */
export type Translate = (input: PassInput) => Translation;

/** The outcome of a pass. `statuses` describe what is served, not what was requested. */
export interface PassOutcome {
  /** The snapshot that the pass translated. */
  readonly cluster: ClusterSnapshot;
  readonly configuration: ProxyConfiguration;
  readonly statuses: StatusPlan;
  readonly events: readonly PlannedEvent[];
  readonly infrastructure: readonly PlannedService[];
  readonly obsoleteServices: readonly string[];
  /** Undefined if the engine rejected the configuration. The last good one then stays in service. */
  readonly result: ApplyResult | undefined;
}

export interface ControlPassDependencies {
  readonly translate: Translate;
  readonly engine: Pick<ProxyEngine, 'apply'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly clock: Clock;
}

/** One run of the pipeline: translate, apply, and overlay the engine's result on the planned statuses. */
export class ControlPass {
  readonly #dependencies: ControlPassDependencies;
  #served = EMPTY_CONFIGURATION;
  #revision = 0;
  #cluster: ClusterSnapshot | undefined;
  #translated: PassInput | undefined;

  constructor(dependencies: ControlPassDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Never rejects. Resolves with undefined if translation failed, which is a bug. The previous configuration
   * then stays in service.
   */
  async run(input: PassInput): Promise<PassOutcome | undefined> {
    const { metrics, logger, clock } = this.#dependencies;
    const started = clock.now();
    const { cluster } = input;
    const translation = await this.#translate(input);
    if (!translation) return undefined;
    const { configuration, statuses, events, infrastructure, obsoleteServices } = translation;
    try {
      const result = await this.#apply(configuration);
      const seconds = (clock.now() - started) / 1000;
      const changed = result.revision !== this.#revision;
      this.#revision = result.revision;
      this.#served = configuration;
      metrics.increment('reconciles', { result: changed ? 'applied' : 'unchanged' });
      metrics.observe('reconcileDuration', seconds);
      metrics.set('lastReconcileSuccessful', 1);
      metrics.set('lastSync', Math.floor(clock.now() / 1000));
      if (changed) {
        this.#countObjects(configuration);
        const changes = this.#cluster ? describeChanges(this.#cluster, cluster) : [];
        logger.info(
          { revision: result.revision, seconds, ...(changes.length > 0 && { changes }) },
          'configuration applied',
        );
      }
      this.#cluster = cluster;
      return {
        cluster,
        configuration,
        statuses: overlayApplyResult(statuses, result),
        events,
        infrastructure,
        obsoleteServices,
        result,
      };
    } catch (error) {
      metrics.increment('reconciles', { result: 'error' });
      metrics.set('lastReconcileSuccessful', 0);
      metrics.increment('reconcileErrors', { stage: 'apply' });
      logger.error({ err: error }, 'configuration rejected, still serving the last valid one');
      const problem = messageOf(error);
      return {
        cluster,
        configuration: this.#served,
        statuses: overlayRejection(statuses, problem),
        events: [...events, ...rejections(statuses, problem)],
        infrastructure,
        obsoleteServices,
        result: undefined,
      };
    }
  }

  async #translate(input: PassInput): Promise<Translation | undefined> {
    const { translate, metrics, logger, clock } = this.#dependencies;
    const started = clock.now();
    try {
      // After a change of the settings, translation starts without cached results.
      const known = this.#translated?.settings === input.settings ? this.#translated.cluster : EMPTY_CLUSTER;
      for (const cluster of approach(known, input.cluster)) {
        translate({ ...input, cluster });
        // Yield to the event loop, so that pending requests such as probes are served.
        await setImmediate();
      }
      this.#translated = input;
      return translate(input);
    } catch (error) {
      metrics.increment('reconciles', { result: 'error' });
      metrics.set('lastReconcileSuccessful', 0);
      metrics.increment('reconcileErrors', { stage: 'compile' });
      logger.error({ err: error }, 'translation failed, still serving the last valid configuration');
      return undefined;
    } finally {
      metrics.observe('translateDuration', (clock.now() - started) / 1000);
    }
  }

  async #apply(configuration: ProxyConfiguration): Promise<ApplyResult> {
    const { engine, metrics, clock } = this.#dependencies;
    const started = clock.now();
    const result = await engine.apply(configuration);
    metrics.observe('applyDuration', (clock.now() - started) / 1000);
    return result;
  }

  #countObjects({ listeners, routes, upstreams, certificates, policies }: ProxyConfiguration): void {
    const { metrics } = this.#dependencies;
    metrics.set('generatedObjects', listeners.length, { kind: 'listeners' });
    metrics.set('generatedObjects', routes.length, { kind: 'routes' });
    metrics.set('generatedObjects', upstreams.length, { kind: 'backends' });
    metrics.set('generatedObjects', certificates.length, { kind: 'certificates' });
    metrics.set('generatedObjects', policies.length, { kind: 'policies' });
  }
}

/** Invariant 3: a failed apply is reported on every Gateway. */
function rejections(statuses: StatusPlan, problem: string): PlannedEvent[] {
  return statuses.flatMap(({ object }) =>
    object.kind === 'Gateway'
      ? [
          warning(
            object,
            'Rejected',
            `The configuration was rejected, and the last valid one is still served: ${problem}`,
          ),
        ]
      : [],
  );
}
