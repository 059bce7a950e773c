import { setImmediate } from 'node:timers/promises';

/** Long work that may pause between its steps. What it answers is there when all are done. */
export type Steps<T> = Generator<undefined, T>;

/** Does all at once. */
export function doAtOnce<T>(steps: Steps<T>): T {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
}

/** Others have their turn between two steps. What has one step only is done without waiting for anybody. */
export async function doInTurns<T>(steps: Steps<T>): Promise<T> {
  let step = steps.next();
  while (step.done !== true) {
    await setImmediate();
    step = steps.next();
  }
  return step.value;
}
