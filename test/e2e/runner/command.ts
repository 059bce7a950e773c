import { spawn, type ChildProcess } from 'node:child_process';

/** What a finished command left behind. A command ended by a signal has code 128. */
export interface Output {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly input?: string;
  /** Milliseconds after which the command and its descendants are killed, which is noted in its `stderr`. */
  readonly timeout?: number;
  /** Called with each chunk of output, from both streams. */
  readonly onOutput?: (text: string) => void;
}

const running = new Set<ChildProcess>();

/** Signals the child's process group, or only the child if it leads none. */
function kill(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, signal);
  } catch {
    child.kill(signal);
  }
}

/** Ends every process that {@link launch} started. SIGTERM lets a nested runner end its own commands. */
export function endAll(): void {
  for (const child of running) kill(child, 'SIGTERM');
}

process.on('exit', endAll);
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => process.exit(130));
}

/** Starts a process that does not outlive this one. */
export function launch(argv: readonly string[], options: CommandOptions = {}): ChildProcess {
  const [program = '', ...args] = argv;
  // A timeout kills the whole process group: a surviving descendant would keep the output pipes open.
  const detached = options.timeout !== undefined;
  const child = spawn(program, args, { cwd: options.cwd, env: options.env, stdio: 'pipe', detached });
  running.add(child);
  child.once('close', () => running.delete(child));
  return child;
}

/** Runs a command to its end. Only a command that cannot be started rejects. */
export function run(argv: readonly string[], options: CommandOptions = {}): Promise<Output> {
  return new Promise((resolve, reject) => {
    const child = launch(argv, options);
    let stdout = '';
    let stderr = '';
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      stdout += text;
      options.onOutput?.(text);
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr += text;
      options.onOutput?.(text);
    });
    const onTimeout = (): void => {
      kill(child, 'SIGKILL');
      stderr += `\ntimed out after ${options.timeout} ms\n`;
    };
    const timer = options.timeout === undefined ? undefined : setTimeout(onTimeout, options.timeout);
    child.once('error', reject);
    child.once('close', (code) => {
      clearTimeout(timer);
      resolve({ code: code ?? 128, stdout, stderr });
    });
    child.stdin?.on('error', () => undefined); // the command may end before it has read everything
    child.stdin?.end(options.input);
  });
}

/** Runs a command and returns its standard output; rejects when it fails. */
export async function mustRun(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
  const output = await run(argv, options);
  if (output.code !== 0) throw new Error(`${argv.join(' ')} ended with ${output.code}\n${output.stderr}`);
  return output.stdout;
}

/**
 * Repeats an attempt until it succeeds. Rejects with the error of the first attempt that starts after `timeout`
 * milliseconds: a slow attempt that started earlier does not show the state at the deadline.
 */
export async function eventually<T>(attempt: () => Promise<T>, timeout: number, pause = 250): Promise<T> {
  for (const deadline = Date.now() + timeout; ;) {
    const isLast = Date.now() > deadline;
    try {
      return await attempt();
    } catch (error) {
      if (isLast) throw error;
      await sleep(pause);
    }
  }
}

export function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
