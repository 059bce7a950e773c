import { ContainerModule } from 'inversify';
import { type BehaviorSubject, skip } from 'rxjs';

import { StoringReport } from '../../engine/cache/admin/storing-report.js';
import { WorkerPool } from '../../engine/runtime/workers/worker-pool.js';
import type { Options } from '../../options/schema.js';
import { registerCaches } from '../../shared/telemetry/cache-metrics.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { PrometheusMetrics } from '../../shared/telemetry/metrics.js';
import { registerTraffic } from '../../shared/telemetry/traffic-metrics.js';
import type { Tracing } from '../../shared/telemetry/tracing/tracing.js';
import { LOG_RECORDS } from '../../engine/observability/access-log/log-forwarder.js';
import { SPANS } from '../../engine/observability/tracing/request-tracing.js';
import { TOKENS } from '../../control-plane/tokens.js';
import { servedLabels } from '../../operations/diagnostics/served-labels.js';
import { registerQueues } from '../../operations/diagnostics/report-queues.js';
import { registerEndpoints } from '../../operations/diagnostics/report-endpoints.js';
import { dataPlaneOptions, inspectorOptions, liveOptions, workersOf } from '../../options/run-options.js';
import { memoryBudget } from '../../shared/util/memory-budget.js';
import { registerMemoryBudget } from '../../shared/telemetry/memory-metrics.js';
import { FailureReport } from '../../engine/scripting/sandbox/failure-report.js';
import { InspectorHost } from '../../controls/waf/inspector/inspector-host.js';
import { WORKER_COMPOSITION } from '../workers/worker-composition.js';

/** The data plane on its worker threads, with its counters among the metrics. */
export function engineModule(options$: BehaviorSubject<Options>): ContainerModule {
  return new ContainerModule(({ bind }) => {
    bind(TOKENS.Engine)
      .toResolvedValue(
        (logger: Logger, metrics: PrometheusMetrics, tracing: Tracing) => {
          const options = options$.value;
          const workers = workersOf(options);
          if (workers < options.engine.workers)
            logger.warn(
              { platform: process.platform },
              'engine.workers is ignored: this platform supports one worker',
            );
          memoryBudget.setLimit(options.engine.memoryBudgetBytes);
          registerMemoryBudget(metrics.registry, memoryBudget);
          const pool = new WorkerPool({
            composition: WORKER_COMPOSITION,
            workers,
            dataPlane: dataPlaneOptions(options),
            logger: logger.child({ component: 'engine' }),
            metrics,
          });
          const inspectors = new InspectorHost(pool.bus, inspectorOptions(options), logger);
          options$.pipe(skip(1)).subscribe({
            complete: () => void inspectors.close(),
            next: (changed) => void pool.adjust(liveOptions(changed)),
            error: (error: unknown) => {
              logger.fatal(
                { err: error },
                'the engine stopped receiving configuration changes; this is a bug, please report it',
              );
            },
          });
          // A counter that first appears at 1 has no increase for Prometheus.
          metrics.increment('workerRestarts', {}, 0);
          metrics.declareCounter('routeFailovers');
          metrics.followObjects((label, value) => servedLabels(pool.configuration)[label]().has(value));
          registerTraffic(metrics.registry, pool);
          registerCaches(metrics.registry, () => pool.caches());
          registerEndpoints(metrics.registry, pool.endpoints);
          registerQueues(metrics.registry, () => pool.queues.states());
          pool.bus.subscribe(SPANS, ({ tracer, batch }) => {
            tracing.addBatch(tracer, batch);
          });
          pool.bus.subscribe(LOG_RECORDS, ({ tracer, records }) => {
            tracing.addLogs(tracer, records);
          });
          return pool;
        },
        [TOKENS.Logger, TOKENS.Metrics, TOKENS.Tracing],
      )
      .inSingletonScope();
    bind(TOKENS.FilterFailures)
      .toResolvedValue((engine: Pick<WorkerPool, 'bus'>) => new FailureReport(engine.bus), [TOKENS.Engine])
      .inSingletonScope();
    bind(TOKENS.StoringReport)
      .toResolvedValue((engine: Pick<WorkerPool, 'bus'>) => new StoringReport(engine.bus), [TOKENS.Engine])
      .inSingletonScope();
  });
}
