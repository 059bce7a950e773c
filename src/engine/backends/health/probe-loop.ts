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
  readonly probe: Probe;
  readonly onResult: (result: ProbeResult) => void;
  /** Called with the problem when the endpoint becomes unhealthy, and with undefined when it recovers. */
  readonly onVerdict: (problem: string | undefined) => void;
}

/** The first result decides alone. After that, the state changes with the configured number of consecutive equal results. */
export class ProbedState {
  /** The consecutive results that contradict the current state. */
  #contrary = 0;

  /** `verdict` is undefined before the first result. */
  constructor(public verdict?: Verdict) {}

  /** Returns true if the verdict has changed. */
  record(problem: string | undefined, check: HealthCheck): boolean {
    const isBad = problem !== undefined;
    if (this.verdict && isBad === (this.verdict.problem !== undefined)) {
      this.#contrary = 0;
      return false;
    }
    this.#contrary++;
    const needed = isBad ? check.failureThreshold : check.recoveryThreshold;
    if (this.verdict && this.#contrary < needed) return false;
    this.verdict = { problem };
    this.#contrary = 0;
    return true;
  }
}

/** Probes one endpoint periodically. */
export class ProbeLoop {
  readonly #init: ProbeLoopInit;
  #timer: NodeJS.Timeout;
  #stopped = false;
  readonly #state: ProbedState;

  constructor(init: ProbeLoopInit) {
    this.#init = init;
    this.#state = new ProbedState(init.verdict);
    this.#timer = this.#in(Math.random() * Math.min(SPREAD_MS, init.check.intervalMs));
  }

  get verdict(): Verdict | undefined {
    return this.#state.verdict;
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  #in(ms: number): NodeJS.Timeout {
    return setTimeout(() => void this.#callService(), ms).unref();
  }

  async #callService(): Promise<void> {
    const { check, probe, onResult, onVerdict } = this.#init;
    const startedAt = performance.now();
    const problem = await problemOf(probe);
    if (this.#stopped) return;
    const ms = performance.now() - startedAt;
    onResult({ ms, problem });
    if (this.#state.record(problem, check)) onVerdict(problem);
    this.#timer = this.#in(Math.max(0, check.intervalMs - ms));
  }
}

export async function problemOf(probe: Probe): Promise<string | undefined> {
  try {
    await probe();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
