/** Shows on a terminal what a long command is doing. The command blocks its own thread, so another one draws the line. */
import { Worker } from 'node:worker_threads';

const ENTRY = new URL(
  import.meta.url.endsWith('.ts') ? './progress-thread.ts' : './progress-thread.js',
  import.meta.url,
);

/** A shorter command shows nothing. */
const DELAY_MS = 2000;
const ERASE_LINE = '\r\u001B[K';

export interface ProgressData {
  readonly descriptor: number;
  readonly startedAtMs: number;
  readonly delayMs: number;
  readonly eraseLine: string;
  /** The thread sets it to 1 before it draws. */
  readonly hasDrawn: Int32Array;
}

interface Terminal {
  readonly isTTY: boolean;
  readonly fd: number;
  write(text: string): unknown;
}

let thread: Worker | undefined;

/** Runs a command that prints nothing itself. The line is erased before its result or its error is passed on. */
export async function withProgress<T>(
  command: () => T | Promise<T>,
  terminal: Terminal = process.stderr,
  delayMs = DELAY_MS,
): Promise<T> {
  if (!terminal.isTTY || process.env['TERM'] === 'dumb') return command();
  const hasDrawn = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const workerData: ProgressData = {
    descriptor: terminal.fd,
    startedAtMs: Date.now(),
    delayMs,
    eraseLine: ERASE_LINE,
    hasDrawn,
  };
  // A command works without its progress, for example after the terminal has closed.
  thread = new Worker(ENTRY, { workerData }).on('error', () => undefined);
  reportProgress('reading files');
  try {
    return await command();
  } finally {
    await thread.terminate();
    thread = undefined;
    if (Atomics.load(hasDrawn, 0) === 1) terminal.write(ERASE_LINE);
  }
}

/** Names the stage that begins now. Outside of {@link withProgress}, it does nothing. */
export function reportProgress(stage: string): void {
  thread?.postMessage(stage);
}
