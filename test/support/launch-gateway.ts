/** Runs the built gateway with any command line. To serve objects, use `startGateway`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';

import { builtFile } from './current-build.js';
import { once, waitFor } from './until.js';

const ROOT = path.resolve(import.meta.dirname, '../..');
const START_MS = 120_000;

export interface CommandOptions {
  /** The `dist` directory of another build. */
  readonly dist?: string | undefined;
  /** Node.js and its flags, after any program that starts it, such as `taskset`. */
  readonly node?: readonly [string, ...string[]];
}

export interface LaunchOptions extends CommandOptions {
  /** Added to the environment of this process. Undefined removes a variable. */
  readonly env?: NodeJS.ProcessEnv | undefined;
  readonly cwd?: string;
  /** Starts the gateway in a new session. */
  readonly detached?: boolean;
  /** Prints standard error instead of collecting it, and discards standard output. For long runs. */
  readonly printsErrors?: boolean;
}

/** The command line, for callers that supervise the process together with other programs. */
export function gatewayCommand(
  words: readonly string[],
  { dist = 'dist', node = [process.execPath] }: CommandOptions = {},
): readonly [string, ...string[]] {
  const main = dist === 'dist' ? builtFile('src/main.js') : path.resolve(ROOT, dist, 'src/main.js');
  if (!existsSync(main)) throw new Error(`${main} is missing: run make build`);
  return [...node, main, ...words];
}

export class GatewayProcess {
  /** Everything that the gateway has written to standard output and standard error. */
  output = '';
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;

  constructor(words: readonly string[], options: LaunchOptions = {}) {
    const { env, cwd, detached = false, printsErrors = false } = options;
    const [program, ...rest] = gatewayCommand(words, options);
    const child = spawn(program, rest, {
      cwd,
      detached,
      env: { ...process.env, ...env },
      stdio: printsErrors ? ['ignore', 'ignore', 'inherit'] : ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    this.#closed = new Promise((resolve) => child.once('close', resolve));
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => (this.output += text));
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** The lines of the log with the level `error` or `fatal`. */
  get errors(): readonly string[] {
    return this.output.split('\n').filter((line) => /"level":(?:[56]0|"error"|"fatal")/.test(line));
  }

  /** Waits for a condition, and fails at once if the gateway exits. */
  until(subject: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    const holds = (): boolean | Promise<boolean> => {
      if (!this.isRunning) throw new Error(`the gateway exited before ${subject}:\n${this.output}`);
      return condition();
    };
    return waitFor(subject, holds, 50, START_MS);
  }

  /** Waits until the readiness probe succeeds. */
  ready(managementPort: number): Promise<void> {
    return this.until('its readiness', async () => {
      const url = `http://127.0.0.1:${managementPort}/trickster/ready`;
      const response = await fetch(url, { headers: { connection: 'close' } }).catch(() => undefined);
      await response?.body?.cancel();
      return response?.ok === true;
    });
  }

  /** Resolves with the exit code when all output has been read, or with null if a signal ended the process. */
  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    if (this.#child.kill(signal)) await once(this.#child, 'exit');
    await this.#closed;
    return this.#child.exitCode;
  }
}

/** Starts `trickster-gateway WORDS…`, and resolves when it is ready. */
export async function launchGateway(
  words: readonly string[],
  managementPort: number,
  options?: LaunchOptions,
): Promise<GatewayProcess> {
  const gateway = new GatewayProcess(words, options);
  try {
    await gateway.ready(managementPort);
  } catch (error) {
    await gateway.stop();
    throw error;
  }
  return gateway;
}
