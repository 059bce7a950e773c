import { pino } from 'pino';

type Output = ReturnType<typeof pino.destination>;

const lost = new AbortController();

/** Aborted once standard output has no reader any more. */
export const standardOutputLost = lost.signal;

/** What is written to `process.stdout` without a reader is lost, and no bug. */
export function tolerateLostOutput(): void {
  process.stdout.on('error', () => {
    lost.abort();
  });
}

/**
 * Standard output for log lines. If it has no reader any more (a closed terminal, `| head`), lines are
 * dropped without an error.
 */
export function standardOutput(options: { readonly sync: boolean; readonly minLength?: number }): Output {
  const output = pino.destination({
    fd: 1,
    ...options,
    ...(options.minLength !== undefined && { periodicFlush: 250 }),
  });
  output.on('error', () => {
    lost.abort();
  });
  return output;
}

/** How long a reader that is slow may delay the end, in ms. */
const ENDING_MS = 1_000;

/** Resolves when all output is flushed or the reader is gone. Nothing can be written afterwards. */
export async function endOutput(output: Output): Promise<void> {
  if (lost.signal.aborted) return;
  await new Promise<void>((resolve) => {
    const late = setTimeout(resolve, ENDING_MS);
    const end = (): void => {
      clearTimeout(late);
      resolve();
    };
    output.once('close', end).once('error', end);
    output.end();
  });
}
