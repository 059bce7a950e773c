import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

import type { TestRun } from '../../apps/support/test-run.js';
import { type Outcome, queryOf } from '../call.js';
import type { Peer } from '../install.js';
import type { Endpoint } from '../stacks.js';
import { type Client, originOf, type Request, type Session } from './client.js';

interface Pending {
  readonly request: Request;
  readonly resolve: (outcome: Outcome) => void;
}

/**
 * A client in another language, as one long-lived process. Each line in either direction is a URL query. The commands
 * are `open`, `call` and `close`. The process replies to a call with lines that have `progress`, and then with the outcome.
 */
export class ChildClient implements Client {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #pending = new Map<string, Pending>();
  #lastId = 0;

  constructor(run: TestRun, { program, args, env }: Peer) {
    this.#child = spawn(program, [...args, run.directory.path, 'client'], {
      env: { ...process.env, ...env, no_proxy: '*', NO_PROXY: '*', no_grpc_proxy: 'localhost' },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    // The process exits when its input ends, and so also when this one is killed.
    run.onClose(() => this.#child.stdin.end());
    createInterface(this.#child.stdout).on('line', (line) => {
      this.#receive(Object.fromEntries(new URLSearchParams(line)));
    });
  }

  open(endpoint: Endpoint): Session {
    const session = ++this.#lastId;
    const origin = originOf(endpoint);
    this.#send({ command: 'open', session, origin, protocol: endpoint.protocol });
    return {
      perform: (request) => {
        const { call, path, query, backend, token } = request;
        const id = String(++this.#lastId);
        const url = `${origin}${path}?${query}`;
        this.#send({ ...call, command: 'call', session, id, url, path, query, backend, token });
        return new Promise((resolve) => this.#pending.set(id, { request, resolve }));
      },
      close: () => {
        this.#send({ command: 'close', session });
      },
    };
  }

  #send(fields: Readonly<Record<string, string | number>>): void {
    this.#child.stdin.write(`${queryOf(fields)}\n`);
  }

  #receive({ id = '', progress, body = '', ...outcome }: Readonly<Record<string, string>>): void {
    const pending = this.#pending.get(id);
    if (progress !== undefined) {
      pending?.request.onProgress();
      return;
    }
    this.#pending.delete(id);
    pending?.resolve({ ...outcome, body });
  }
}
