import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createHttpsServer, get, request, type Server } from 'node:https';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';

import { freePorts } from '../support/free-ports.js';
import { TemporaryDirectory } from '../support/temporary-directory.js';
import { once, until } from '../support/until.js';

const BUILD = resolve('build/pebble');
export const CA_FILE = `${BUILD}/certs/pebble.minica.pem`;
export const SIX_DAYS_S = 6 * 86_400;

/** A process whose output a test can read. */
export class Program {
  output = '';
  readonly #child: ChildProcess;
  readonly #exit: Promise<unknown>;

  constructor(command: string, words: readonly string[], env: NodeJS.ProcessEnv = {}) {
    this.#child = spawn(command, words, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#exit = once(this.#child, 'close');
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream!.on('data', (chunk: Buffer) => (this.output += chunk.toString()));
  }

  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    this.#child.kill(signal);
    await this.#exit;
    return this.#child.exitCode;
  }
}

/**
 * The ACME test server and its DNS server, on loopback. It rejects some nonces and reuses some authorizations, as it
 * does by default. Clients reach it through a relay, so that an outage does not erase its memory.
 */
export class Pebble {
  readonly #files = new TemporaryDirectory();
  readonly #programs: Program[] = [];
  readonly #sockets = new Set<Socket>();
  readonly #relay = createServer((client) => {
    this.#forward(client);
  });
  #ports = { relay: 0, acme: 0, management: 0, dnsManagement: 0 };
  readonly #fronts: Server[] = [];
  #isDown = false;
  #failure: { readonly isDue: () => boolean; readonly kind: 'down' | 'stalled' } | undefined;
  /** Where challenges are validated. */
  httpPort = 0;
  /** The root of the certificates that it issues. */
  root = '';

  get directory(): string {
    return `https://127.0.0.1:${this.#ports.relay}/dir`;
  }

  get log(): string {
    return this.#programs[0]?.output ?? '';
  }

  get orders(): number {
    return this.log.match(/Added order/g)?.length ?? 0;
  }

  async start(settings: object = {}): Promise<this> {
    const [relay = 0, acme = 0, management = 0, dnsManagement = 0, dns = 0, http = 0] = await freePorts(6);
    this.#ports = { relay, acme, management, dnsManagement };
    this.httpPort = http;
    const pebble = {
      listenAddress: `127.0.0.1:${acme}`,
      managementListenAddress: `127.0.0.1:${management}`,
      certificate: `${BUILD}/certs/localhost/cert.pem`,
      privateKey: `${BUILD}/certs/localhost/key.pem`,
      httpPort: http,
      keyAlgorithm: 'ecdsa',
      retryAfter: { authz: 1, order: 1 },
      profiles: { shortlived: { description: 'six days', validityPeriod: SIX_DAYS_S } },
      ...settings,
    };
    const config = this.#files.write('pebble.json', JSON.stringify({ pebble }));
    const dnsFlag = ['-dnsserver', `127.0.0.1:${dns}`];
    const off = ['http01', 'https01', 'tlsalpn01', 'doh', 'defaultIPv4', 'defaultIPv6'].map(
      (flag) => `-${flag}=`,
    );
    this.#programs.push(
      new Program(`${BUILD}/bin/pebble`, ['-config', config, ...dnsFlag], { PEBBLE_VA_NOSLEEP: '1' }),
      new Program(`${BUILD}/bin/pebble-challtestsrv`, [
        ...dnsFlag,
        '-management',
        `127.0.0.1:${dnsManagement}`,
        ...off,
      ]),
    );
    await once(this.#relay.listen(relay, '127.0.0.1'), 'listening');
    await until(async () => {
      this.root = await read(`https://127.0.0.1:${management}/roots/0`).catch(() => '');
      const others = [read(this.directory), this.addRecord('ready.test')];
      return (
        (await Promise.allSettled(others)).every(({ status }) => status === 'fulfilled') && this.root !== ''
      );
    }, 100);
    return this;
  }

  /**
   * Returns a directory that differs from pebble's as those of some commercial CAs do. Every `newAccount` needs a
   * binding, and renewal information has another origin.
   */
  async commercialDirectory(): Promise<string> {
    const respond = async (received: IncomingMessage, response: ServerResponse): Promise<void> => {
      const { url: path, method, headers } = received;
      const body = await text(received);
      if (
        path === '/sign-me-up' &&
        !Buffer.from((JSON.parse(body) as { payload: string }).payload, 'base64url').includes(
          'externalAccountBinding',
        )
      ) {
        response.writeHead(400).end('{"type":"urn:ietf:params:acme:error:externalAccountRequired"}');
        return;
      }
      const sent = request(this.directory, {
        path,
        method,
        headers,
        ca: readFileSync(CA_FILE),
        agent: false,
      });
      const [own] = (await once(sent.end(body), 'response')) as [IncomingMessage];
      delete own.headers['content-length'];
      const moved = (await text(own)).replace(
        /(?<="renewalInfo": ")https:\/\/[^/]+/,
        new URL(this.directory).origin,
      );
      response.writeHead(own.statusCode!, own.headers).end(moved);
    };
    const [cert, key] = ['cert', 'key'].map((name) => readFileSync(`${BUILD}/certs/localhost/${name}.pem`));
    const front = createHttpsServer({ cert, key }, (received, response) => {
      respond(received, response).catch(() => response.destroy());
    });
    this.#fronts.push(front);
    await once(front.listen(0, '127.0.0.1'), 'listening');
    return `https://127.0.0.1:${(front.address() as AddressInfo).port}/dir`;
  }

  /** Points a name at loopback. Other names do not resolve. */
  async addRecord(host: string): Promise<void> {
    const body = JSON.stringify({ host, addresses: ['127.0.0.1'] });
    await (
      await fetch(`http://127.0.0.1:${this.#ports.dnsManagement}/add-a`, { method: 'POST', body })
    ).text();
  }

  /** An outage begins once the next order exists. Each order needs several more requests. */
  failAtNextOrder(kind: 'down' | 'stalled'): void {
    const { orders } = this;
    this.#failure = { isDue: () => this.orders > orders, kind };
  }

  /** An outage begins once the first certificate is issued, before it is downloaded. */
  failAtIssuance(): void {
    this.#failure = { isDue: () => this.log.includes('Issued certificate serial'), kind: 'down' };
  }

  setDown(isDown: boolean): void {
    this.#isDown = isDown;
    this.#failure = undefined;
    if (isDown) for (const socket of this.#sockets) socket.destroy();
  }

  async stop(): Promise<void> {
    this.setDown(true);
    this.#relay.close();
    for (const front of this.#fronts) front.close().closeAllConnections();
    await Promise.all(this.#programs.map((program) => program.stop()));
    this.#files.remove();
  }

  #forward(client: Socket): void {
    if (this.#isDown) {
      client.destroy();
      return;
    }
    const server = connect(this.#ports.acme, '127.0.0.1');
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(from);
      from.on('error', () => to.destroy()).on('close', () => this.#sockets.delete(from));
      from.on('end', () => to.end());
      from.on('data', (chunk: Buffer) => {
        if (this.#failure?.isDue() !== true) to.write(chunk);
        else if (this.#failure.kind === 'down') this.setDown(true);
      });
    }
  }
}

function read(url: string): Promise<string> {
  return new Promise((done, reject) => {
    get(url, { ca: readFileSync(CA_FILE), agent: false }, (response) => {
      text(response).then(done, reject);
    }).on('error', reject);
  });
}
