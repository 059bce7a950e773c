import { setImmediate as nextTurn } from 'node:timers/promises';
import { TimerWheel } from '../../../src/engine/base/time/timer-wheel.js';

/** A timer wheel whose time passes only when a test says so. */
export function manualWheel(): {
  readonly wheel: TimerWheel;
  /** Calls `each` before every second, and lets the writes of that second leave. */
  readonly pass: (seconds: number, each?: () => void) => Promise<void>;
} {
  let now = 0;
  const wheel = new TimerWheel(20, () => now);
  const pass = async (seconds: number, each?: () => void): Promise<void> => {
    for (const end = now + seconds * 1000; now < end;) {
      each?.();
      now += 1000;
      wheel.advance();
      await nextTurn();
    }
  };
  return { wheel, pass };
}
