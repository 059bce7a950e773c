/** `performance.now()` counts from the start of its thread. This offset gives all threads a common origin. */
const OFFSET_MS = Number(process.hrtime.bigint() / 1_000n) / 1_000 - performance.now();

/** Returns a time in ms that is the same in all threads and unaffected by clock changes. */
export function monotonicMs(): number {
  return performance.now() + OFFSET_MS;
}
