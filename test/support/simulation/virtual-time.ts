import { setImmediate } from 'node:timers/promises';

import { seededRandom } from '../seeded-random.js';

const START_MS = Date.UTC(2030, 0, 1);

class VirtualTimer {
  constructor(
    public dueMs: number,
    readonly callback: () => void,
    readonly periodMs: number | undefined,
  ) {}

  unref(): this {
    return this;
  }
}

function earliest(timers: Iterable<VirtualTimer>): VirtualTimer {
  let next: VirtualTimer | undefined;
  for (const timer of timers) if (!next || timer.dueMs < next.dueMs) next = timer;
  if (!next) throw new Error('the scenario waits, but no timer is left');
  return next;
}

/**
 * Runs `scenario` with virtual timers, a virtual `Date.now` and a seeded `Math.random`. Time jumps to the next timer
 * whenever nothing else can run, so the scenario must perform no I/O. Timers that are left at the end never fire.
 */
export async function inVirtualTime<T>(seed: number, scenario: () => Promise<T>): Promise<T> {
  const timers = new Set<VirtualTimer>();
  let nowMs = START_MS;
  const start =
    (repeats: boolean) =>
    (callback: () => void, ms = 0) => {
      const timer = new VirtualTimer(
        nowMs + Math.max(ms, 0),
        callback,
        repeats ? Math.max(ms, 1) : undefined,
      );
      timers.add(timer);
      return timer;
    };
  const { setTimeout, setInterval, clearTimeout, clearInterval } = globalThis;
  const [now, random] = [Date.now.bind(Date), Math.random.bind(Math)];
  const clear = (timer: VirtualTimer | NodeJS.Timeout | undefined): void => {
    if (timer instanceof VirtualTimer) timers.delete(timer);
    else clearTimeout(timer);
  };
  Object.assign(globalThis, {
    setTimeout: start(false),
    setInterval: start(true),
    clearTimeout: clear,
    clearInterval: clear,
  });
  Date.now = () => nowMs;
  Math.random = seededRandom(seed);
  try {
    const run = { hasEnded: false };
    const result = scenario().finally(() => (run.hasEnded = true));
    result.catch(() => undefined);
    await setImmediate();
    while (!run.hasEnded) {
      const next = earliest(timers);
      nowMs = next.dueMs;
      if (next.periodMs === undefined) timers.delete(next);
      else next.dueMs += next.periodMs;
      next.callback();
      await setImmediate();
    }
    return await result;
  } finally {
    Object.assign(globalThis, { setTimeout, setInterval, clearTimeout, clearInterval });
    Date.now = now;
    Math.random = random;
  }
}
