import { ContainerModule, type ServiceIdentifier } from 'inversify';
import type { Observable } from 'rxjs';

import { RECONCILERS } from '../../../controllers/reconcilers.js';
import { Aggregator, type AggregatorInputs } from '../../control-plane/aggregation/aggregator.js';
import {
  ControlPass,
  type Translate,
  type ControlPassDependencies,
} from '../../control-plane/aggregation/control-pass.js';
import { TracedPass } from '../../control-plane/aggregation/traced-pass.js';
import type { SpanConsumer } from '../../shared/telemetry/tracing/pass-spans.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import type { ProxyEngine } from '../../shared/ir/proxy-engine.js';
import type { ResourceSource } from '../../control-plane/kube/watch/resource-source.js';
import { StatusStore } from '../../control-plane/status/status-store.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { TOKENS } from '../../control-plane/tokens.js';
import type { TranslationSettings } from '../../control-plane/translation/translate.js';
import type { Clock } from '../../shared/util/async/clock.js';
import type { ObjectSources } from '../environment/environment.js';
import type { Libraries } from '../../control-plane/graph/libraries.js';

interface PipelineParts {
  readonly controllerName: string;
  readonly settings$: Observable<TranslationSettings>;
  readonly accessControls$: AggregatorInputs['accessControls$'];
  readonly libraries: Libraries;
  readonly translate: Translate;
  readonly readSecrets: NonNullable<ControlPassDependencies['readSecrets']>;
  readonly sources: ObjectSources;
  readonly spanConsumer: SpanConsumer;
}

/** The sources, the reconcilers, and the aggregator that turns their snapshots into a configuration. */
export function pipelineModule({
  controllerName,
  settings$,
  accessControls$,
  libraries,
  translate,
  readSecrets,
  sources: input,
  spanConsumer: consumer,
}: PipelineParts): ContainerModule {
  return new ContainerModule(({ bind }) => {
    for (const { kind } of KINDS) {
      // The consumer that injects a source by the token of a kind knows the type of its objects.
      const token = TOKENS.sources[kind] as ServiceIdentifier<ResourceSource>;
      bind(token).toConstantValue(input.sourceOf(kind));
    }
    bind(TOKENS.Libraries).toConstantValue(libraries);
    for (const reconciler of Object.values(RECONCILERS)) {
      bind<ResourceSource>(TOKENS.Reconciler).to(reconciler).inSingletonScope();
    }
    bind(TOKENS.StatusStore)
      .toResolvedValue((clock: Clock) => new StatusStore(controllerName, clock), [TOKENS.Clock])
      .inSingletonScope();
    bind(TOKENS.Aggregator)
      .toResolvedValue(
        (sources: ResourceSource[], engine: ProxyEngine, { logger, metrics, clock }: Tools) =>
          new Aggregator(
            {
              sources,
              installedKinds$: input.installedKinds$,
              foreignPolicies$: input.foreignPolicies$,
              gaps$: input.gaps$,
              settings$,
              accessControls$,
            },
            new TracedPass(
              { translate, engine },
              { clock, consumer },
              (parts) => new ControlPass({ ...parts, readSecrets, logger, metrics, clock }),
            ),
            { debounceMs: input.debounceMs },
          ),
        [{ serviceIdentifier: TOKENS.Reconciler, isMultiple: true }, TOKENS.Engine, TOOLS],
      )
      .inSingletonScope();
    bind(TOOLS)
      .toResolvedValue(
        (logger: Logger, metrics: Metrics, clock: Clock): Tools => ({
          logger: logger.child({ component: 'control-pass' }),
          metrics,
          clock,
        }),
        [TOKENS.Logger, TOKENS.Metrics, TOKENS.Clock],
      )
      .inSingletonScope();
  });
}

interface Tools {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly clock: Clock;
}

const TOOLS = Symbol('PipelineTools');
