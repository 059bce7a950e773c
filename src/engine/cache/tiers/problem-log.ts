import type { Logger } from '../../../telemetry/logger.js';

/** Says once what is wrong for longer, and once that it is over. */
export class ProblemLog {
  readonly #logger: Logger;
  #problem: string | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  report(problem: string, reason: string): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    this.#logger.warn({ reason }, problem);
  }

  settle(message: string): void {
    if (this.#problem === undefined) return;
    this.#problem = undefined;
    this.#logger.info(message);
  }
}
