/**
 * Limits the CPU time that patterns and programs of users may take for one exchange.
 *
 * The exchange activates the meter in every phase, and the code that does the work calls {@link CpuMeter.charge}. Typical
 * work never comes near its worst case, so a charge only decides when the clock is read. The time itself is measured.
 */
import { threadCpuMs } from './process/thread-cpu.js';

export const MAX_CPU_MS = 50;
/** Worst-case steps between two readings of the wall clock: about a millisecond. */
export const CHECK_STEPS = 50_000;
/** Reading the CPU time is a system call, so it happens at most once in this time. */
const SAMPLE_MS = 1;
/** The most that one sample adds. A longer one is garbage collection or compilation, which the request did not cause. */
const MAX_SAMPLE_MS = 10;

export const CPU_LIMIT_EXCEEDED = `the request took more than ${MAX_CPU_MS} ms of CPU time`;

export class CpuLimitExceeded extends Error {
  constructor() {
    super(CPU_LIMIT_EXCEEDED);
  }
}

/** What the time is charged to. An exchange is one. */
export interface CpuAccount {
  cpuMs: number;
}

class CpuMeter {
  #account: CpuAccount | undefined = undefined;
  #steps = 0;
  /** Wall time and CPU time of the last sample; negative until there is one. */
  #sampledAt = -1;
  #sampledCpuMs = -1;

  get isActive(): boolean {
    return this.#account !== undefined;
  }

  /** Runs synchronous work for an account. Throws {@link CpuLimitExceeded} if the work uses up the account. */
  run<T>(account: CpuAccount, work: () => T): T {
    const outer = this.switchTo(account);
    try {
      return work();
    } finally {
      this.switchTo(outer);
    }
  }

  /** {@link run} without a closure, for the path of every request. Switch back to the result in `finally`. */
  switchTo(account: CpuAccount | undefined): CpuAccount | undefined {
    const outer = this.#account;
    if (account === outer) return outer;
    this.#account = account;
    this.#steps = 0;
    this.#sampledAt = this.#sampledCpuMs = -1;
    return outer;
  }

  /** Announces work of at most this many steps of about 20 ns. Throws {@link CpuLimitExceeded} if the account is used up. */
  charge(steps: number): void {
    const account = this.#account;
    if (!account || (this.#steps += steps) < CHECK_STEPS) return;
    this.#steps = 0;
    this.#sample(account);
    if (account.cpuMs > MAX_CPU_MS) throw new CpuLimitExceeded();
  }

  #sample(account: CpuAccount): void {
    const now = performance.now();
    if (this.#sampledAt < 0) this.#sampledAt = now;
    if (now - this.#sampledAt < SAMPLE_MS) return;
    this.#sampledAt = now;
    // CPU time, not wall time: a throttled container must not fail requests.
    const cpuMs = threadCpuMs();
    account.cpuMs += this.#sampledCpuMs < 0 ? SAMPLE_MS : Math.min(cpuMs - this.#sampledCpuMs, MAX_SAMPLE_MS);
    this.#sampledCpuMs = cpuMs;
  }
}

/** The meter of this thread. Metered work is synchronous, so one exchange uses it at a time. */
export const cpuMeter = new CpuMeter();

/** Work on a body must keep up with 4 MB/s. */
const BYTES_PER_MS = 4_096;

/** Gives time back for a part of a body, so that a stream may be endless while no part of it blocks the thread for long. */
export function creditBodyBytes(account: CpuAccount, bytes: number): void {
  if (account.cpuMs > 0) account.cpuMs = Math.max(account.cpuMs - SAMPLE_MS - bytes / BYTES_PER_MS, 0);
}
