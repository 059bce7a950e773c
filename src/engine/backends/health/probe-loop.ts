import type { HealthCheck } from '../../../shared/ir/upstream.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { Probe } from './probes.js';

/** The first probes of many endpoints are spread over this time, in ms. */
const SPREAD_MS = 1_000;

export interface ProbeResult {
  readonly ms: number;
  /** Undefined if the endpoint is healthy. */
  readonly problem: string | undefined;
}

/** The state of an endpoint, after enough equal results. */
export type Verdict = Pick<ProbeResult, 'problem'>;

export interface ProbeLoopInit {
  readonly check: HealthCheck;
  /** What the same probe has found so far, under earlier settings of the backend. */
  readonly verdict?: Verdict | undefined;
  /** Creates a new probe each time, because the way to reach an endpoint may change. */
  readonly probe: () => Probe;
  readonly onResult: (result: ProbeResult) => void;
  /** Called with the problem when the endpoint becomes unhealthy, and with undefined when it recovers. */
  readonly onVerdict: (problem: string | undefined) => void;
}

/**
 * Probes one endpoint periodically. Its state changes after the configured number of consecutive equal
 * results.
 */
export class ProbeLoop {
  readonly #init: ProbeLoopInit;
  #timer: NodeJS.Timeout;
  #stopped = false;
  /** Undefined before the first response. */
  #verdict: Verdict | undefined;
  /** The consecutive results that contradict the current state. */
  #contrary = 0;

  constructor(init: ProbeLoopInit) {
    this.#init = init;
    this.#verdict = init.verdict;
    this.#timer = this.#in(Math.random() * Math.min(SPREAD_MS, init.check.intervalMs));
  }

  get verdict(): Verdict | undefined {
    return this.#verdict;
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  #in(ms: number): NodeJS.Timeout {
    return setTimeout(() => void this.#callService(), ms).unref();
  }

  async #callService(): Promise<void> {
    const { check, probe, onResult } = this.#init;
    const startedAt = performance.now();
    const problem = await problemOf(probe);
    if (this.#stopped) return;
    const ms = performance.now() - startedAt;
    onResult({ ms, problem });
    this.#evaluate(problem);
    this.#timer = this.#in(Math.max(0, check.intervalMs - ms));
  }

  #evaluate(problem: string | undefined): void {
    const { check, onVerdict } = this.#init;
    const isBad = problem !== undefined;
    if (this.#verdict && isBad === (this.#verdict.problem !== undefined)) {
      this.#contrary = 0;
      return;
    }
    this.#contrary++;
    const needed = isBad ? check.failureThreshold : check.recoveryThreshold;
    if (this.#verdict && this.#contrary < needed) return;
    this.#verdict = { problem };
    this.#contrary = 0;
    onVerdict(problem);
  }
}

async function problemOf(probe: () => Probe): Promise<string | undefined> {
  try {
    await probe()();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
