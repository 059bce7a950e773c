import { setImmediate } from 'node:timers/promises';

/** Long-running work that may pause between its steps. It returns its result after the last step. */
export type Steps<T> = Generator<undefined, T>;

/** Runs all steps synchronously. */
export function doAtOnce<T>(steps: Steps<T>): T {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
}

/** Yields to the event loop between steps. Work with a single step completes without yielding. */
export async function doInBatches<T>(steps: Steps<T>): Promise<T> {
  let step = steps.next();
  while (step.done !== true) {
    await setImmediate();
    step = steps.next();
  }
  return step.value;
}
