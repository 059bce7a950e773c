import { type Container, ContainerModule } from 'inversify';
import type { BehaviorSubject } from 'rxjs';

import type { Options } from '../../options/schema.js';
import type { SpanConsumer } from '../../shared/telemetry/tracing/pass-spans.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { PrometheusMetrics } from '../../shared/telemetry/metrics.js';
import { standardOutput } from '../../shared/telemetry/standard-output.js';
import { Tracing } from '../../shared/telemetry/tracing/tracing.js';
import { TOKENS } from '../../control-plane/tokens.js';

/** The tracers of the configuration file. */
export function tracingModule(version: string, options$: BehaviorSubject<Options>): ContainerModule {
  return new ContainerModule(({ bind }) => {
    bind(TOKENS.Tracing)
      .toResolvedValue(
        (logger: Logger, metrics: PrometheusMetrics) => {
          const tracing = new Tracing({
            version,
            logger: logger.child({ component: 'tracing' }),
            print: (line) => {
              standardOutput().write('spans', line);
            },
            count: (signal, result, items) => {
              metrics.increment(signal === 'span' ? 'tracingSpans' : 'tracingLogRecords', { result }, items);
            },
          });
          options$.subscribe({
            next: (options) => {
              tracing.setTracers(options.tracing);
            },
            error: (error: unknown) => {
              logger.fatal(
                { err: error },
                'tracing stopped receiving configuration changes; this is a bug, please report it',
              );
            },
          });
          return tracing;
        },
        [TOKENS.Logger, TOKENS.Metrics],
      )
      .inSingletonScope();
  });
}

/** The gateway's own spans go to the tracer that `kubernetes.defaults` names. */
export function spanConsumer(container: Container, options$: BehaviorSubject<Options>): SpanConsumer {
  return () => {
    const { tracingName } = options$.value.classDefaults;
    if (tracingName === undefined) return undefined;
    return (spans) => {
      container.get(TOKENS.Tracing).add(tracingName, spans);
    };
  };
}
