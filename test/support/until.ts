import { setTimeout as wait } from 'node:timers/promises';

/** Polls until a condition holds, and fails after a deadline with the condition's source code. */
export async function until(
  condition: () => boolean | Promise<boolean>,
  everyMs = 5,
  deadlineMs = 45_000,
): Promise<void> {
  const end = performance.now() + deadlineMs;
  while (!(await condition())) {
    if (performance.now() > end)
      throw new Error(`waited ${deadlineMs} ms for ${String(condition).replaceAll(/\s+/g, ' ')}`);
    await wait(everyMs);
  }
}
