import type { ApplyResult } from '../../shared/ir/proxy-engine.js';
import type { Logger } from '../../shared/telemetry/logger.js';

/** Says once when a port cannot be opened, and once when it could be after all. */
export class ListenerReport {
  readonly #logger: Logger;
  #failed: ReadonlyMap<string, string> = new Map();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  add({ listeners }: ApplyResult): void {
    const failed = new Map<string, string>();
    for (const [listener, outcome] of listeners) {
      const before = this.#failed.get(listener);
      if (outcome.state === 'failed') {
        failed.set(listener, outcome.message);
        if (before !== outcome.message)
          this.#logger.warn({ listener, problem: outcome.message }, 'cannot open listener port, retrying');
      } else if (before !== undefined) this.#logger.info({ listener }, 'listener port opened');
    }
    this.#failed = failed;
  }
}
