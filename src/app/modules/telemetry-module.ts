import { ContainerModule } from 'inversify';
import type { BehaviorSubject } from 'rxjs';

import type { Options } from '../../options/schema.js';
import { reportDroppedLines } from '../../shared/telemetry/dropped-lines.js';
import { createLog } from '../../shared/telemetry/logger.js';
import { PrometheusMetrics } from '../../shared/telemetry/metrics.js';
import { TOKENS } from '../../control-plane/tokens.js';
import { systemClock } from '../../shared/util/async/clock.js';

/** Clock, log and metrics. */
export function telemetryModule(version: string, options$: BehaviorSubject<Options>): ContainerModule {
  const log = createLog(options$.value.logging.level);
  options$.subscribe({
    next: ({ logging }) => {
      log.setLevel(logging.level);
    },
    error: (error: unknown) => {
      log.logger.fatal(
        { err: error },
        'the logger stopped receiving configuration changes; this is a bug, please report it',
      );
    },
  });
  return new ContainerModule(({ bind }) => {
    bind(TOKENS.Clock).toConstantValue(systemClock);
    bind(TOKENS.Logger).toConstantValue(log.logger);
    bind(TOKENS.Metrics)
      .toDynamicValue(() => {
        const metrics = new PrometheusMetrics();
        metrics.set('buildInfo', 1, {
          version,
          nodeversion: process.version,
          opensslversion: process.versions.openssl,
        });
        reportDroppedLines(metrics.registry, log.logger);
        return metrics;
      })
      .inSingletonScope();
  });
}
