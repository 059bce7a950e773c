import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { createConnection } from 'node:net';

import { freePort } from './free-port.js';
import type { TemporaryDirectory } from './temporary-directory.js';
import { once, until } from './until.js';
import { describeNeeding } from './prerequisites.js';

/** Redis of the system, or Valkey; undefined when there is none. */
const BINARY = ['redis-server', 'valkey-server'].find((name) => {
  try {
    execFileSync(name, ['--version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
});

export const HAS_REDIS = BINARY !== undefined;

export const describeWithRedis = describeNeeding('redis-server', () => HAS_REDIS);

/** A server of a test's own on the loopback address, which keeps nothing on disk. */
export class RedisServer {
  readonly port: number;
  readonly #args: readonly string[];
  #process: ChildProcess | undefined;

  private constructor(port: number, args: readonly string[]) {
    this.port = port;
    this.#args = args;
  }

  /** `args`: more of its command line, such as `--requirepass`. */
  static async start(...args: readonly string[]): Promise<RedisServer> {
    const server = new RedisServer(await freePort(), args);
    await server.run();
    return server;
  }

  /** Watches another one, under the name `mymaster`; `folder`: for what it has to write. */
  static async startSentinel(
    primary: RedisServer,
    folder: TemporaryDirectory,
    ...settings: readonly string[]
  ): Promise<RedisServer> {
    const monitored = [`sentinel monitor mymaster 127.0.0.1 ${String(primary.port)} 1`, ...settings, ''].join(
      '\n',
    );
    const server = new RedisServer(await freePort(), [
      folder.write('sentinel.conf', monitored),
      '--sentinel',
    ]);
    await server.run();
    return server;
  }

  /** On the same port as before. */
  async run(...more: readonly string[]): Promise<void> {
    const all = argumentsOf([...this.#args, ...more], this.port);
    this.#process = spawn(BINARY ?? 'redis-server', all, { stdio: 'ignore' });
    await until(() => responses(this.port));
  }

  signal(name: NodeJS.Signals): void {
    this.#process?.kill(name);
  }

  async stop(): Promise<void> {
    const running = this.#process;
    this.#process = undefined;
    if (running?.exitCode !== null || running.signalCode !== null) return;
    running.kill('SIGKILL');
    await once(running, 'exit');
  }
}

function argumentsOf(more: readonly string[], port: number): readonly string[] {
  const location = ['--port', String(port), '--bind', '127.0.0.1'];
  return more.includes('--sentinel')
    ? [...more, ...location]
    : [...location, '--save', '', '--appendonly', 'no', ...more];
}

function responses(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ port, host: '127.0.0.1' });
    socket.on('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => {
      resolve(false);
    });
  });
}
