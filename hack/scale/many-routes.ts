import { setTimeout as wait } from 'node:timers/promises';
import type { ScaleInput } from './inputs.js';

/** Requests to the API server at a time, where there are many to make. */
const WRITERS = 16;

/** False where nobody tells routes that they are accepted. */
export async function untilAccepted(input: ScaleInput, last: number): Promise<boolean> {
  for (;;) {
    const is = input.areAccepted(last);
    if (is !== false) return is === true;
    await wait(20);
  }
}

/** The work for each number below `count`, some at a time. */
export async function inParallel(count: number, work: (nth: number) => Promise<void>): Promise<void> {
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
}
