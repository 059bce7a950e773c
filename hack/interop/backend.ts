import { readFileSync } from 'node:fs';

import { freePort } from '../../test/support/free-port.js';
import { until } from '../../test/support/until.js';
import type { Server, TestRun } from '../apps/support/test-run.js';
import type { Peer, Peers } from './install.js';
import { proxyEndpoint, startProxy } from './proxies.js';
import { type BackendName, type Endpoint, stackOf, transportOf } from './stacks.js';

/** A backend process, which starts with its first scenario and serves one scenario at a time. */
export class Backend {
  /** The name of its Service, and the first segment of the paths that lead to it. */
  readonly service: string;
  readonly endpoint: Endpoint;
  readonly #name: BackendName;
  readonly #run: TestRun;
  readonly #peers: Peers;
  #server: Server | undefined;
  #draining: Server | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(run: TestRun, peers: Peers, name: BackendName, port: number) {
    this.service = `${name.replace('/', '-')}-${port}`;
    this.endpoint = { ...transportOf(name), port };
    this.#name = name;
    this.#run = run;
    this.#peers = peers;
  }

  static async create(run: TestRun, peers: Peers, name: BackendName): Promise<Backend> {
    return new Backend(run, peers, name, await freePort());
  }

  /** Runs `work` when the earlier work has ended. */
  use<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#turn.then(async () => {
      this.#server ??= await this.#start();
      return work();
    });
    this.#turn = result.catch(() => undefined);
    return result;
  }

  /** The other threads of a process run on until the thread that takes the signal has been scheduled. */
  async freeze(): Promise<void> {
    if (this.#server === undefined) return;
    const { pid } = this.#server;
    process.kill(-pid, 'SIGSTOP');
    await until(() => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') T '));
  }

  thaw(): void {
    if (this.#server) process.kill(-this.#server.pid, 'SIGCONT');
  }

  /** nginx reloads. Other servers share their port with a successor, and then drain. */
  async restart(): Promise<void> {
    const old = this.#server;
    if (old === undefined) return;
    if (stackOf(this.#name) === 'nginx') {
      process.kill(old.pid, 'SIGHUP');
      return;
    }
    this.#server = await this.#start();
    this.#draining = old;
    process.kill(old.pid, 'SIGTERM');
  }

  /** Ends the process that a restart has replaced. */
  async finishRestart(): Promise<void> {
    await this.#draining?.stop();
  }

  /** Replaces the process, so that the state of a connection to it cannot cause a second failure. */
  async reset(): Promise<void> {
    await this.#server?.stop();
    this.#server = await this.#start();
  }

  async #start(): Promise<Server> {
    const stack = stackOf(this.#name);
    if (stack !== 'nginx') {
      const peer = this.#peers[stack];
      if (!peer) throw new Error(`${stack} is installed only for the long cases`);
      return this.#serve(peer, this.endpoint);
    }
    const upstream = await proxyEndpoint({ protocol: 'h1', tls: false });
    await this.#serve(this.#peers.go, upstream);
    return startProxy(this.#run, 'nginx', { listen: this.endpoint, upstream });
  }

  async #serve({ program, args, env = {} }: Peer, { port, protocol, tls }: Endpoint): Promise<Server> {
    const words = [this.#run.directory.path, 'serve', String(port), protocol, tls ? 'tls' : 'plain'];
    const server = await this.#run.start(program, [...args, ...words], { env });
    // The port cannot show that a successor is ready.
    await until(() => server.output().includes('listening'), 50, 120_000).catch(() => {
      throw new Error(`${this.#name} did not start:\n${server.output()}`);
    });
    return server;
  }
}
