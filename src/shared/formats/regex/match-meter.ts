/**
 * Limits the CPU time that the patterns of one request may take.
 *
 * Matching is linear in the text, but also in the size of the patterns, and the product can reach seconds. Typical
 * patterns never come near that worst case, so the time is measured instead of predicted.
 */

/** Worst-case steps between two looks at the clock: about a millisecond. */
const CHECK_STEPS = 50_000;
/** Reading the CPU time is a system call, so it begins only after this much time has passed. */
const FREE_MS = 5;
const MAX_CPU_MS = 50;

export class MatchTimeout extends Error {
  constructor() {
    super('matching regular expressions took too long');
  }
}

class MatchMeter {
  /** Negative while no request is being metered. */
  #steps = -1;
  #startedAt: number | undefined = undefined;
  #cpuStartMs: number | undefined = undefined;

  /** Until `stop`, matching may throw {@link MatchTimeout}. */
  start(): void {
    this.#steps = 0;
    this.#startedAt = this.#cpuStartMs = undefined;
  }

  stop(): void {
    this.#steps = -1;
  }

  /** Returns what to hand to a matcher of `size` instructions in place of `text`. It must read by `charCodeAt`. */
  metered(text: string, size: number): string {
    if (this.#steps < 0) return text;
    // re2js has no way to interrupt a match, except through the text that it reads.
    if (size * text.length >= CHECK_STEPS) return meteredText(text, size);
    this.charge(size * text.length);
    return text;
  }

  charge(steps: number): void {
    if (this.#steps < 0 || (this.#steps += steps) < CHECK_STEPS) return;
    this.#steps = 0;
    const now = performance.now();
    if (now - (this.#startedAt ??= now) < FREE_MS) return;
    // CPU time, not wall time: a throttled container must not fail requests.
    const { user, system } = process.threadCpuUsage();
    const cpuMs = (user + system) / 1000;
    if (cpuMs - (this.#cpuStartMs ??= cpuMs) > MAX_CPU_MS) throw new MatchTimeout();
  }
}

/** The meter of this thread. Matching is synchronous, so one request uses it at a time. */
export const matchMeter = new MatchMeter();

/** Not a subclass of String: that makes V8 keep `String.prototype` as a dictionary, which slows every string method. */
function meteredText(text: string, size: number): string {
  const charCodeAt = (index: number): number => {
    matchMeter.charge(size);
    return text.charCodeAt(index);
  };
  return Object.assign(new String(text), { charCodeAt }) as unknown as string;
}
