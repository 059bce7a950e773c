/** Runs the command line as a process. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';

import { once, until } from '../until.js';

/** The arguments of Node that start the command line. `make test` has built it, and sets TEST_BUILT. */
export const MAIN: readonly string[] =
  process.env['TEST_BUILT'] === '1'
    ? ['dist/src/main.js']
    : ['--import', './hack/register-typescript.mjs', 'src/main.ts'];

export interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export class RunningCommand {
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<Ended>;
  stdout = '';
  stderr = '';

  constructor(words: readonly string[], environment: NodeJS.ProcessEnv = {}) {
    this.child = spawn(process.execPath, [...MAIN, ...words], { env: { ...process.env, ...environment } });
    this.child.stdout.setEncoding('utf8').on('data', (text: string) => (this.stdout += text));
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => (this.stderr += text));
    this.ended = once(this.child, 'close').then(() => ({
      status: this.child.exitCode,
      stdout: this.stdout,
      stderr: this.stderr,
    }));
  }

  /** Waits for the start-up banner, and returns the origin of the management port. */
  async serving(): Promise<string> {
    const origin = () => /dashboard +(http:\/\/[^/]+)\//.exec(this.stdout)?.[1];
    await until(() => origin() !== undefined || this.child.exitCode !== null, 20, 90_000);
    const found = origin();
    if (found === undefined) throw new Error(`the gateway has ended:\n${(await this.ended).stderr}`);
    return found;
  }

  stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<Ended> {
    this.child.kill(signal);
    return this.ended;
  }
}

export function runCommand(words: readonly string[], environment?: NodeJS.ProcessEnv): Promise<Ended> {
  const command = new RunningCommand(words, environment);
  command.child.stdin.end();
  return command.ended;
}
