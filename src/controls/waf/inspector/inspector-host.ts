import { once } from 'node:events';
import { getPriority } from 'node:os';
import { Worker } from 'node:worker_threads';

import type { MessageBus } from '../../../engine/base/threads/message-bus.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import type { InspectorOptions } from './inspectors.js';
import { POOL_LOST, POOL_WANTED } from './pool-protocol.js';

const ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './pool-thread.ts' : './pool-thread.js',
  import.meta.url,
);

/** Runs on the main thread, and starts the thread of the inspectors when a worker needs it. */
export class InspectorHost {
  #thread: Worker | undefined;
  #isClosed = false;

  /** Create it before the main thread lowers its priority. */
  constructor(bus: MessageBus, options: InspectorOptions, logger: Logger) {
    const workerData: InspectorOptions = { ...options, workerPriority: getPriority() };
    const start = (): Worker => {
      const thread = new Worker(ENTRY, { workerData, resourceLimits: { maxYoungGenerationSizeMb: 4 } });
      thread.on('error', (error) => {
        logger.error({ err: error }, "the thread of the firewall's inspectors failed");
      });
      thread.on('exit', () => {
        this.#thread = undefined;
        bus.publish(POOL_LOST, undefined);
      });
      return thread;
    };
    bus.subscribe(POOL_WANTED, (connection) => {
      if (!this.#isClosed) (this.#thread ??= start()).postMessage(connection);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    if (!this.#thread) return;
    this.#thread.postMessage('close');
    // An error is logged where it happens.
    await once(this.#thread, 'exit').catch(() => undefined);
  }
}
