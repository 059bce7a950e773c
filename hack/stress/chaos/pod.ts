import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { networkInterfaces } from 'node:os';

export const POD_PORT = 9001;
const SLOW_MS = 300;

export const FAULTS = ['refuse', 'reset', 'hang', 'drop', 'slow', 'replace'] as const;
/** `error` is a 503, which only some settings can hide. */
export type Fault = (typeof FAULTS)[number] | 'error';

/** Lets rules that drop packets take precedence over the local routes. Call it once. */
export function prepareNetwork(): void {
  if (Object.keys(networkInterfaces()).join() !== 'lo')
    throw new Error('this test changes routing rules, so it needs a network namespace: run make chaos');
  rule('add pref 100 lookup local');
  rule('del pref 0');
}

function rule(words: string): void {
  execFileSync('ip', ['rule', ...words.split(' ')]);
}

/** A backend on a loopback address of its own, which fails on demand. */
export class Pod {
  readonly address: string;
  readonly #onRequest: (path: string, fault: Fault | undefined) => void;
  readonly #server = createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
    this.#respond(request, response);
  });
  #fault: Fault | undefined;

  constructor(address: string, onRequest: (path: string, fault: Fault | undefined) => void) {
    this.address = address;
    this.#onRequest = onRequest;
  }

  async start(): Promise<void> {
    await once(this.#server.listen(POD_PORT, this.address), 'listening');
  }

  /** Like a crash, it ends the open connections too. */
  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  fail(fault: Fault): void {
    this.#fault = fault;
    if (fault === 'refuse' || fault === 'replace') this.stop();
    if (fault === 'drop') rule(`add ${this.#blackhole()}`);
  }

  async recover(): Promise<void> {
    if (this.#fault === 'refuse') await this.start();
    if (this.#fault === 'drop') rule(`del ${this.#blackhole()}`);
    this.#fault = undefined;
  }

  /** Only the pod's own packets are lost, so a request on an open connection is processed without a response. */
  #blackhole(): string {
    return `pref 10 from ${this.address} ipproto tcp sport ${POD_PORT} blackhole`;
  }

  #respond(request: IncomingMessage, response: ServerResponse): void {
    this.#onRequest(request.url ?? '', this.#fault);
    request.resume();
    if (this.#fault === 'reset') request.socket.resetAndDestroy();
    else if (this.#fault === 'error') response.writeHead(503).end();
    else if (this.#fault === 'slow') setTimeout(() => response.end(this.address), SLOW_MS);
    else if (this.#fault !== 'hang') response.end(this.address);
  }
}
