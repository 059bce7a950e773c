import { performance } from 'node:perf_hooks';

/** `performance.now()` counts from the start of its thread; what threads note for each other counts from the same point. */
const OFFSET_MS = Number(process.hrtime.bigint() / 1_000n) / 1_000 - performance.now();

/** In ms; the same in all threads, and no change of the clock touches it. */
export function monotonicMs(): number {
  return performance.now() + OFFSET_MS;
}
