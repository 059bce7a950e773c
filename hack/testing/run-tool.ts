import { spawn } from 'node:child_process';
import path from 'node:path';

export interface Tool {
  readonly name: string;
  readonly command: readonly string[];
  readonly isShown?: boolean;
}

export interface Outcome {
  readonly passed: number;
  /** The name of each failed test or tool. */
  readonly failures: readonly string[];
  /** The name of each skipped test, which says what it needs. */
  readonly skipped?: readonly string[];
}

const TSC = ['node', 'node_modules/typescript-native/bin/tsc'];
export const TYPES: readonly Tool[] = [
  { name: 'types', command: [...TSC, '--noEmit', '-p', 'tsconfig.json'] },
  { name: 'types of the dashboard', command: [...TSC, '-p', 'dashboard'] },
];

/**
 * Runs a program of the project's packages, and prints one line with its result. The program's own output is printed if it
 * fails or `isShown` is set. The program counts as one test.
 */
export async function runTool(
  { name, command: [program = '', ...words], isShown }: Tool,
  environment: NodeJS.ProcessEnv = {},
): Promise<Outcome> {
  const started = performance.now();
  const env = {
    ...process.env,
    ...environment,
    PATH: [path.resolve('node_modules/.bin'), process.env['PATH']].join(path.delimiter),
  };
  const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'pipe'], env });
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => output.push(chunk));
  const ok = await new Promise<boolean>((resolve) => {
    child.once('error', ({ message }) => output.push(Buffer.from(`${message}\n`)));
    // A process that the program has left behind keeps the pipes open.
    child.once('exit', () => {
      for (const stream of [child.stdout, child.stderr]) setTimeout(() => stream.destroy(), 5000).unref();
    });
    child.once('close', (status) => {
      resolve(status === 0);
    });
  });
  if (!ok || isShown) process.stdout.write(Buffer.concat(output));
  console.log(`${ok ? 'ok  ' : 'FAIL'} ${name} (${((performance.now() - started) / 1000).toFixed(1)} s)`);
  return ok ? { passed: 1, failures: [] } : { passed: 0, failures: [name] };
}

export function runTools(tools: readonly Tool[]): Promise<readonly Outcome[]> {
  return inParallel(tools, 2, (tool) => runTool(tool));
}

/** Starts the items in their order, at most `jobs` at a time. */
export async function inParallel<T, R>(
  items: readonly T[],
  jobs: number,
  run: (item: T) => Promise<R>,
): Promise<readonly R[]> {
  const queue = items.values();
  const results: R[] = [];
  const work = async (): Promise<void> => {
    for (const item of queue) results.push(await run(item));
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return results;
}
