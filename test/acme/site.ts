import { execFile } from 'node:child_process';
import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';

import { AcmeSession } from '../../src/control-plane/acme/acme-session.js';
import { freePorts } from '../support/free-ports.js';
import { gatewayCommand } from '../support/launch-gateway.js';
import { openResponse } from '../support/send-request.js';
import { TemporaryDirectory } from '../support/temporary-directory.js';
import { once, until, waitFor } from '../support/until.js';
import { CA_FILE, Pebble, Program } from './pebble.js';

export interface Visit {
  readonly status: number | undefined;
  readonly body: string;
  readonly certificate: X509Certificate;
  readonly isTrusted: boolean;
}

/** One process of the built gateway. */
export class Instance extends Program {
  constructor(
    words: readonly string[],
    readonly ports: { readonly https: number; readonly mgmt: number; readonly metrics: number },
    home: string,
  ) {
    const [node, ...rest] = gatewayCommand(words);
    super(node, rest, { HOME: home, TMPDIR: home, TRICKSTER_WARM_UP: '0s' });
  }

  async status(): Promise<string> {
    const [node, ...words] = gatewayCommand(['status', '--mgmt', `http://127.0.0.1:${this.ports.mgmt}`]);
    return (await promisify(execFile)(node, words)).stdout;
  }

  async metrics(): Promise<string> {
    return (await fetch(`http://127.0.0.1:${this.ports.metrics}/metrics`)).text();
  }

  logs(pattern: RegExp): Promise<void> {
    return waitFor(`${String(pattern)} in the log`, () => pattern.test(this.output), 20);
  }
}

/** What a test sets up: CAs, a backend, a home directory and gateways. */
export class Site {
  readonly files = new TemporaryDirectory();
  readonly #backend = createServer((request, response) => response.end(`backend ${request.url}`));
  readonly #pebbles: Pebble[] = [];
  readonly #instances: Instance[] = [];

  get backend(): string {
    return `127.0.0.1:${(this.#backend.address() as AddressInfo).port}`;
  }

  get output(): string {
    return [
      ...this.#instances.map(({ output }) => output),
      ...this.#pebbles.map(({ log }) => log.slice(-3000)),
    ].join('\n');
  }

  async open(): Promise<this> {
    await once(this.#backend.listen(0, '127.0.0.1'), 'listening');
    return this;
  }

  startPebble(settings?: object): Promise<Pebble> {
    const pebble = new Pebble();
    this.#pebbles.push(pebble);
    return pebble.start(settings);
  }

  /** Every gateway starts here, so none can use the default directory. */
  async start(
    { directory }: Pick<Pebble, 'directory'>,
    wordsFor: (httpsPort: number) => readonly string[],
    { acme = {}, workers = 1 } = {},
  ): Promise<Instance> {
    const [https = 0, mgmt = 0, metrics = 0] = await freePorts(3);
    const options = {
      acme: { ca_file: CA_FILE, retry_interval: '1s', max_check_interval: '1s', ...acme, directory },
      mgmt: { listen_port: mgmt },
      metrics: { listen_address: '127.0.0.1', listen_port: metrics },
      engine: { workers },
    };
    const config = this.files.write(`config-${mgmt}.yaml`, JSON.stringify(options));
    const instance = new Instance(
      [...wordsFor(https), '--config', config],
      { https, mgmt, metrics },
      this.files.path,
    );
    this.#instances.push(instance);
    await instance.logs(/trickster-gateway (is serving|has no open listener)/);
    return instance;
  }

  proxy(pebble: Pebble, { httpPort = pebble.httpPort, acme = {}, workers = 1 } = {}): Promise<Instance> {
    const words = `proxy --to ${this.backend} --hostname shop.test --acme --http-port ${httpPort} --port`;
    return this.start(pebble, (port) => [...words.split(' '), String(port)], { acme, workers });
  }

  /** The paths in the default storage directory that match. */
  stored(pattern: string): readonly string[] {
    return globSync(this.files.at(`.local/state/trickster-gateway/acme/${pattern}`));
  }

  /** On a new connection. Only the CA's root is trusted. */
  async visit({ ports }: Instance, { root }: Pebble, host = 'shop.test'): Promise<Visit> {
    const response = await openResponse(ports.https, {
      host,
      isSecure: true,
      tls: { ca: root, rejectUnauthorized: false },
    });
    const { socket } = response;
    if (!(socket instanceof TLSSocket)) throw new Error('the connection has no TLS');
    const tls = { certificate: socket.getPeerX509Certificate()!, isTrusted: socket.authorized };
    return { ...tls, status: response.statusCode, body: await text(response) };
  }

  /** Waits for a trusted certificate other than `except`. A failed request fails the test. */
  async trusted(
    instance: Instance,
    pebble: Pebble,
    { host = 'shop.test', except = '' } = {},
  ): Promise<Visit> {
    let visit!: Visit;
    await until(async () => {
      visit = await this.visit(instance, pebble, host);
      return visit.isTrusted && visit.certificate.serialNumber !== except;
    }, 100);
    return visit;
  }

  async revoke({ directory }: Pebble, { raw }: X509Certificate): Promise<void> {
    const signal = new AbortController().signal;
    const session = await AcmeSession.open(
      { directory, ca: readFileSync(CA_FILE, 'utf8'), userAgent: 'test', signal },
      {
        key: createPrivateKey(readFileSync(this.stored('v1/*/account.pem')[0]!)),
        email: undefined,
        binding: () => Promise.resolve(undefined),
      },
    );
    await session.post(session.directory['revokeCert'], { certificate: raw.toString('base64url') });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#instances, ...this.#pebbles].map((one) => one.stop()));
    this.#backend.close().closeAllConnections();
    this.files.remove();
  }
}

/** Gives each test its own site, and prints the logs of one that fails. */
export function useSite(): () => Site {
  let site: Site;
  beforeEach(async () => {
    site = await new Site().open();
  });
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') process.stderr.write(site.output);
    await site.close();
  });
  return () => site;
}
