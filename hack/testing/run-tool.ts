import { spawn } from 'node:child_process';

export interface Tool {
  readonly name: string;
  readonly command: readonly string[];
}

export const TYPES: Tool = {
  name: 'types',
  command: ['node', 'node_modules/typescript-native/bin/tsc', '--noEmit', '-p', 'tsconfig.json'],
};

/** Runs a program of the project's packages and prints one line with its result. Resolves to true if it succeeded. */
export async function runTool(
  { name, command }: Tool,
  environment: NodeJS.ProcessEnv = {},
): Promise<boolean> {
  const started = performance.now();
  const child = spawn('npx', ['--no-install', '--', ...command], {
    stdio: 'inherit',
    env: { ...process.env, ...environment },
  });
  const ok = await new Promise<boolean>((resolve) => {
    child.once('error', () => {
      resolve(false);
    });
    child.once('close', (status) => {
      resolve(status === 0);
    });
  });
  console.log(`${ok ? 'ok  ' : 'FAIL'} ${name} (${((performance.now() - started) / 1000).toFixed(1)} s)`);
  return ok;
}

/** Runs the tools, two at a time, in the given order. */
export async function runTools(tools: readonly Tool[]): Promise<readonly boolean[]> {
  const queue = tools.values();
  const results: boolean[] = [];
  const work = async (): Promise<void> => {
    for (const tool of queue) results.push(await runTool(tool));
  };
  await Promise.all([work(), work()]);
  return results;
}
