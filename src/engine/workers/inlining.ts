import { setFlagsFromString } from 'node:v8';

/**
 * A request runs through about sixty small methods. With V8's default limits (920 bytes of bytecode in total, 460 for
 * one function), the compiler stops inlining halfway. These limits make the JavaScript part of a request 5 to 9 %
 * cheaper (`make bench-engine`).
 */
export const INLINING_LIMITS = [
  '--max-inlined-bytecode-size-cumulative=3000',
  '--max-inlined-bytecode-size=1000',
];

/** Raises V8's inlining limits for all threads. */
export function inlineMore(): void {
  for (const flag of INLINING_LIMITS) setFlagsFromString(flag);
}
