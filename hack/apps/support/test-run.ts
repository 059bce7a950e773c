import { type ChildProcess, execFile, type ExecFileOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, closeSync, openSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { inspect } from 'node:util';

import { TemporaryDirectory } from '../../../test/support/temporary-directory.js';
import { until } from '../../../test/support/until.js';
import type { Checklist } from '../../testing/checklist.js';

export interface Application {
  /** Selects the application in `APPS`. */
  readonly name: string;
  /** Installs and starts the application, and runs its checks. An exception counts as one failed check. */
  test(run: TestRun): Promise<void>;
}

export interface ServerOptions {
  /** The server is ready when this loopback port accepts connections. */
  readonly port?: number;
  /** For servers that accept connections before they are ready. */
  readonly isReady?: () => boolean | Promise<boolean>;
  /** Added to the environment of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

export interface Server {
  readonly pid: number;
  /** Everything that the server has written to stdout and stderr. */
  output(): string;
  /** Kills the server and its child processes. */
  stop(): Promise<void>;
}

const START_TIMEOUT_MS = 240_000;
const COMMAND_TIMEOUT_MS = 300_000;
const REPORTED_CHARACTERS = 1500;

/** The files, processes and checks of one application. `close` removes the files and stops the processes. */
export class TestRun {
  /** Readable by all users, because servers drop root privileges. */
  readonly directory = new TemporaryDirectory();
  readonly #name: string;
  readonly #list: Checklist;
  readonly #cleanups: (() => unknown)[] = [];
  #servers = 0;

  constructor(name: string, list: Checklist) {
    this.#name = name;
    this.#list = list;
    chmodSync(this.directory.path, 0o755);
  }

  /** A failed check does not stop the others. */
  check(title: string, test: () => unknown): Promise<void> {
    return this.#list.check(`${this.#name}: ${title}`, test);
  }

  /** Cleanups run in reverse order. */
  onClose(cleanup: () => unknown): void {
    this.#cleanups.unshift(cleanup);
  }

  /** Stops whatever `work` has started as soon as it ends. */
  async scoped<Result>(work: () => Promise<Result>): Promise<Result> {
    const outer = this.#cleanups.length;
    try {
      return await work();
    } finally {
      for (const cleanup of this.#cleanups.splice(0, this.#cleanups.length - outer)) await cleanup();
    }
  }

  /** Runs a command to its end and returns its stdout. Rejects with its output if it fails. */
  exec(program: string, args: readonly string[], options: ExecFileOptions = {}): Promise<string> {
    const defaults = { cwd: this.directory.path, timeout: COMMAND_TIMEOUT_MS, maxBuffer: 2 ** 28 };
    const env = environmentWith(options.env);
    return new Promise((resolve, reject) => {
      execFile(program, args, { ...defaults, ...options, env, encoding: 'utf8' }, (error, stdout, stderr) => {
        const output = (stdout + stderr).slice(-REPORTED_CHARACTERS);
        if (error)
          reject(new Error(`${program} ${args.join(' ')}: ${error.signal ?? error.code}\n${output}`));
        else resolve(stdout);
      });
    });
  }

  /** Starts a server, which must stay in the foreground, and resolves when it is ready. */
  async start(program: string, args: readonly string[], options: ServerOptions = {}): Promise<Server> {
    const { port, isReady = () => true, env, cwd = this.directory.path } = options;
    const logFile = this.directory.write(`${path.basename(program)}-${this.#servers++}.log`, '');
    // Servers reopen /dev/stderr after they have changed their user.
    chmodSync(logFile, 0o666);
    const log = openSync(logFile, 'a');
    const stdio = ['ignore' as const, log, log];
    const child = spawn(program, args, { cwd, env: environmentWith(env), stdio, detached: true });
    closeSync(log);
    await once(child, 'spawn');
    const server = {
      pid: child.pid ?? 0,
      output: () => readFileSync(logFile, 'utf8'),
      stop: stopperOf(child),
    };
    this.onClose(server.stop);
    // A poll can fail while the server is busy starting, which only means that it is not ready yet.
    let lastFailure = '';
    const hasStarted = async (): Promise<boolean> => {
      try {
        return hasExited(child) || ((port === undefined || (await isListening(port))) && (await isReady()));
      } catch (error) {
        lastFailure = `\nThe last failed check: ${inspect(error)}`;
        return false;
      }
    };
    const isLate = await until(hasStarted, 100, START_TIMEOUT_MS).then(
      () => false,
      () => true,
    );
    if (isLate || hasExited(child))
      throw new Error(
        `${program} did not start:\n${server.output().slice(-REPORTED_CHARACTERS)}${lastFailure}`,
      );
    return server;
  }

  async close(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0)) await cleanup();
    if (process.env['KEEP']) console.log(`     files and logs are in ${this.directory.path}`);
    else this.directory.remove();
  }
}

/** Clients must connect to loopback directly, whatever proxy the machine uses. */
function environmentWith(added: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(https?|all)_proxy$/i.test(name));
  return { ...Object.fromEntries(inherited), ...added };
}

function hasExited({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

/** The child leads a process group, so that the workers of servers such as Apache end with it. */
function stopperOf(child: ChildProcess): () => Promise<void> {
  const kill = (): void => {
    if (child.pid !== undefined && !hasExited(child)) process.kill(-child.pid, 'SIGKILL');
  };
  process.setMaxListeners(process.getMaxListeners() + 1).once('exit', kill);
  return async () => {
    process.off('exit', kill);
    if (hasExited(child)) return;
    kill();
    await once(child, 'exit');
  };
}

function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
