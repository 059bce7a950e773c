import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { type BehaviorSubject, type Observable, switchMap } from 'rxjs';

import { RECONCILERS } from '../../../controllers/reconcilers.js';
import { Aggregator } from '../../control-plane/aggregation/aggregator.js';
import { CheckedSecretScope } from '../../control-plane/secrets/secret-scope.js';
import {
  ControlPass,
  type ControlPassDependencies,
  type Translate,
} from '../../control-plane/aggregation/control-pass.js';
import { CompiledFilters } from '../../control-plane/aggregation/compiled-filters.js';
import { FilterCompiler } from '../../engine/scripting/sandbox/filter-compiler.js';
import { TracedPass } from '../../control-plane/aggregation/traced-pass.js';
import type { Options } from '../../options/schema.js';
import type { SpanConsumer } from '../../shared/telemetry/tracing/pass-spans.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import type { ProxyEngine } from '../../shared/ir/proxy-engine.js';
import type { ResourceSource } from '../../control-plane/kube/watch/resource-source.js';
import { StatusStore } from '../../control-plane/status/status-store.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';
import { TOKENS } from '../../control-plane/tokens.js';
import {
  createTranslator,
  type TranslationSettings,
  type Translator,
} from '../../control-plane/translation/translate.js';
import type { Clock } from '../../shared/util/async/clock.js';
import type { ObjectSources } from '../environment/environment.js';
import type { Libraries } from '../../control-plane/graph/libraries.js';
import { secretsOf } from '../../control-plane/secrets/default-certificate.js';
import { NamedSecrets } from '../../control-plane/secrets/named-secrets.js';
import { watchControls } from '../../options/access-controls/watch-controls.js';
import type { Input } from '../../options/run-options.js';
import { resolvingExternalNames } from '../external-names/with-external-names.js';
import { ExpiryTimer } from '../translation/expiry-timer.js';
import { publishedService } from '../translation/published-service.js';
import { type AcmeCertificates, translationSettings$ } from '../translation/translation-settings.js';

interface PipelineParts extends Pick<ControlPassDependencies, 'beforeApply'> {
  readonly options$: BehaviorSubject<Options>;
  readonly input: Input['type'];
  readonly sources: ObjectSources;
  readonly libraries: Libraries;
  /** Absent in a cluster. */
  readonly issued$?: Observable<AcmeCertificates> | undefined;
  readonly logger: Logger;
  readonly spanConsumer: SpanConsumer;
}

/** The sources, the reconcilers, and the aggregator that turns their snapshots into a configuration. */
export function pipelineModule(parts: PipelineParts): ContainerModule {
  const { options$, libraries, spanConsumer: consumer } = parts;
  const { kubernetes } = options$.value;
  const { controllerName } = kubernetes;
  const input = resolvingExternalNames(parts.sources, kubernetes, parts.input, parts.logger);
  const expiries = new ExpiryTimer();
  const settings$ = translationSettings$(options$, parts.logger, parts.input, parts.issued$).pipe(
    switchMap((settings) => expiries.renewing(settings)),
  );
  const accessControls$ = watchControls(options$, parts.logger);
  const translate = createTranslate(parts, expiries);
  const steps = createAsyncSteps(parts);
  return new ContainerModule(({ bind }) => {
    for (const { kind } of KINDS) {
      // The consumer that injects a source by the token of a kind knows the type of its objects.
      const token = TOKENS.sources[kind] as ServiceIdentifier<ResourceSource>;
      bind(token).toConstantValue(input.sourceOf(kind));
    }
    bind(TOKENS.Libraries).toConstantValue(libraries);
    // Queries bypass the aggregator, so that they start no pass.
    const { TricksterQuery, ...aggregated } = RECONCILERS;
    bind(TOKENS.QueryReconciler).to(TricksterQuery).inSingletonScope();
    for (const reconciler of Object.values(aggregated)) {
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
              usage: input.usage && { ...input.usage, options: () => options$.value },
              hostRecordIn: input.hostRecordIn,
            },
            new TracedPass(
              { translate, engine },
              { clock, consumer },
              (traced) => new ControlPass({ ...traced, ...steps, logger, metrics, clock }),
            ),
            {
              debounceMs: input.debounceMs,
              settleMs: kubernetes.settleMs,
              onStillSynced: syncRecorder(metrics, clock),
            },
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

function syncRecorder(metrics: Metrics, clock: Clock): () => void {
  return () => {
    metrics.set('lastSync', Math.floor(clock.now() / 1000));
  };
}

/** A translator, and what its caches depend on besides the objects. */
interface CurrentTranslator {
  readonly translator: Translator;
  readonly settings: TranslationSettings;
  readonly secrets: CheckedSecretScope;
}

function createTranslate(
  { options$, libraries, sources }: PipelineParts,
  { hasExpired }: ExpiryTimer,
): Translate {
  const { publishedService: published } = options$.value.kubernetes;
  let current: CurrentTranslator | undefined;
  let passedChecks: readonly string[] = [];
  return (input) => {
    const { settings } = input;
    if (current?.settings !== settings || current.secrets.isOutdated()) {
      const secrets = new CheckedSecretScope(() => sources.secretNamespaces?.());
      const { isSecretRead } = secrets;
      const translator = createTranslator(settings, { ...libraries, hasExpired, isSecretRead });
      current = { settings, secrets, translator };
    }
    const translation = current.translator({
      ...input,
      passedChecks,
      ...publishedService(input.cluster, published),
      ...(sources.hostRecordIn && { hostRecord: sources.hostRecordIn(input.cluster) }),
    });
    passedChecks = translation.classChecks.passed;
    return translation;
  };
}

function createAsyncSteps(
  parts: PipelineParts,
): Pick<ControlPassDependencies, 'readSecrets' | 'filters' | 'beforeApply'> {
  const compiler = new FilterCompiler();
  return {
    readSecrets: createSecretReader(parts),
    beforeApply: parts.beforeApply,
    filters: new CompiledFilters((programs) => compiler.compileAll(programs)),
  };
}

function createSecretReader({
  options$,
  sources,
}: PipelineParts): NonNullable<ControlPassDependencies['readSecrets']> {
  const named = new NamedSecrets();
  return async (translated) => {
    const { kubernetes, tls } = options$.value;
    const keys = named.of(translated, kubernetes.controllerName, secretsOf(tls.defaultCertificate));
    const secrets = await sources.requestSecrets(keys);
    const known = translated.cluster.Secret;
    return secrets !== known && [...keys].some((key) => secrets.has(key) && !known.has(key))
      ? secrets
      : undefined;
  };
}

interface Tools {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly clock: Clock;
}

const TOOLS = Symbol('PipelineTools');
