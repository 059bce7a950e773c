import type { Logger } from '../../../shared/telemetry/logger.js';

/** Logs a lasting problem once when it begins and once when it ends. */
export class ProblemLog {
  readonly #logger: Logger;
  #current: { readonly problem: string; readonly reason: string; readonly atMs: number } | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** The current problem with its latest cause; undefined when there is none. */
  get problem(): string | undefined {
    return this.#current && `${this.#current.problem}: ${this.#current.reason}`;
  }

  is(problem: string): boolean {
    return this.#current?.problem === problem;
  }

  report(problem: string, reason: string): void {
    if (!this.is(problem)) this.#logger.warn({ reason }, problem);
    this.#current = { problem, reason, atMs: performance.now() };
  }

  /** @param quietMs the problem is over only if it was not reported for this long, so one that comes and goes is logged once. */
  settle(message: string, quietMs = 0): void {
    if (!this.#current || performance.now() - this.#current.atMs < quietMs) return;
    this.#current = undefined;
    this.#logger.info(message);
  }
}
