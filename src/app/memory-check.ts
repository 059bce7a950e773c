import type { Container } from 'inversify';

import { TOKENS } from '../control-plane/tokens.js';
import type { WorkerPool } from '../engine/runtime/workers/worker-pool.js';
import {
  ConfigurationMeter,
  estimateMemory,
  findMemoryShortage,
  inspectorsOf,
  type MemoryDemand,
  type MemoryShortage,
  workersToStart,
} from '../options/memory-estimate.js';
import type { Options } from '../options/schema.js';
import type { ProxyConfiguration } from '../shared/ir/proxy-configuration.js';
import type { Logger } from '../shared/telemetry/logger.js';
import { processLimits } from '../shared/util/process/process-limits.js';
import type { Problem } from '../operations/management/api/overview.js';

interface MemoryCheckParts {
  readonly options: Options;
  readonly limitBytes: number;
  readonly pool: () => Pick<WorkerPool, 'workers' | 'restartWith'>;
  readonly logger: Pick<Logger, 'debug' | 'warn'>;
}

/** Compares each configuration with the memory limit before the workers get it, so that a warning precedes an OOM kill. */
export class MemoryCheck {
  readonly #parts: MemoryCheckParts;
  readonly #meter = new ConfigurationMeter();
  #isFirst = true;
  /** Their number stays if the pod starts fewer workers. */
  #inspectors: MemoryDemand['inspectors'] | undefined;
  #shortage: MemoryShortage | undefined;

  constructor(parts: MemoryCheckParts) {
    this.#parts = parts;
  }

  get problems(): readonly Problem[] {
    if (!this.#shortage) return [];
    const { cause, fix } = this.#shortage;
    return [{ severity: 'warning', subject: 'Memory', cause, fix }];
  }

  readonly beforeApply = async (configuration: ProxyConfiguration): Promise<void> => {
    const { options, limitBytes, pool, logger } = this.#parts;
    const size = this.#meter.measure(configuration);
    const inspectors = (this.#inspectors ??= inspectorsOf(
      options.engine,
      { memoryBytes: limitBytes },
      pool().workers,
    ));
    const demand = (): MemoryDemand => ({
      size,
      caches: options.caches,
      historyBytes: options.management.historyBytes,
      workers: pool().workers,
      inspectors,
    });
    if (this.#isFirst) await this.#chooseWorkers(demand());
    const shortage = findMemoryShortage(demand(), limitBytes);
    // The cause changes with almost every route, and the fix only in steps.
    if (shortage && shortage.fix !== this.#shortage?.fix)
      logger.warn({ problem: shortage.cause, fix: shortage.fix }, 'the gateway may run out of memory');
    this.#shortage = shortage;
  };

  async #chooseWorkers(demand: MemoryDemand): Promise<void> {
    const { options, limitBytes, pool, logger } = this.#parts;
    this.#isFirst = false;
    const workers = workersToStart(demand, limitBytes, options.engine);
    logger.debug(
      { ...demand.size, workers, mebibytes: estimateMemory({ ...demand, workers }) },
      'memory estimated',
    );
    if (workers === demand.workers) return;
    const { cause, fix } = findMemoryShortage(demand, limitBytes) ?? {};
    logger.warn({ workers, problem: cause, fix }, 'starting fewer workers to fit the memory limit');
    await pool().restartWith(workers);
  }
}

export function createMemoryCheck(container: Container, options: Options): MemoryCheck {
  return new MemoryCheck({
    options,
    limitBytes: processLimits().memoryBytes,
    pool: () => container.get(TOKENS.Engine),
    logger: container.get(TOKENS.Logger),
  });
}
