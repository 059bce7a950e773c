import { createSecureServer, type Http2SecureServer } from 'node:http2';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

import { expect } from 'chai';

import { HttpKubeClient } from '../../../src/control-plane/kube/client/http-kube-client.js';
import { KubeAuthentication } from '../../../src/control-plane/kube/client/kube-authentication.js';
import { systemClock } from '../../../src/shared/util/async/clock.js';
import { selfSigned } from '../../support/certificates.js';
import { configFor } from '../../support/kube/connect.js';
import { once } from '../../support/until.js';

/** Forwards bytes until it is told to forget its connections: then it keeps them open and says nothing. */
class ForgetfulFirewall {
  readonly #server: Server;
  readonly #sockets: Socket[] = [];
  #forgotten = new WeakSet<Socket>();

  private constructor(to: number) {
    this.#server = createServer((client) => {
      const server = connect(to, '127.0.0.1');
      this.#forward(client, server);
      this.#forward(server, client);
    });
  }

  static async before(port: number): Promise<ForgetfulFirewall> {
    const firewall = new ForgetfulFirewall(port);
    firewall.#server.listen(0, '127.0.0.1');
    await once(firewall.#server, 'listening');
    return firewall;
  }

  get port(): number {
    return portOf(this.#server);
  }

  forget(): void {
    this.#forgotten = new WeakSet(this.#sockets);
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }

  #forward(from: Socket, to: Socket): void {
    this.#sockets.push(from);
    from.on('data', (chunk) => this.#forgotten.has(from) || to.write(chunk));
    from.on('close', () => this.#forgotten.has(from) || to.destroy());
    from.on('error', () => undefined);
  }
}

function portOf(server: Server | Http2SecureServer): number {
  // A TCP server has such an address once it listens.
  return (server.address() as AddressInfo).port;
}

describe('a connection to the API server that dies without a word', () => {
  let api: Http2SecureServer;
  let firewall: ForgetfulFirewall;
  let client: HttpKubeClient;

  before(async () => {
    const { certificate: cert, privateKey: key } = selfSigned(['localhost']);
    api = createSecureServer({ cert, key }, (request, response) => {
      response.writeHead(200, { 'content-type': 'application/json' });
      // A watch begins and then has nothing to say.
      if (request.url.includes('watch=true')) response.write('{"first":1}\n');
      else response.end('{"kind":"Thing"}');
    });
    api.listen(0, '127.0.0.1');
    await once(api, 'listening');
    firewall = await ForgetfulFirewall.before(portOf(api));
    const load = () => configFor(`https://localhost:${String(firewall.port)}`);
    const authentication = new KubeAuthentication(load, systemClock, 400);
    client = new HttpKubeClient(authentication, 'test');
  });

  after(async () => {
    await client.close();
    firewall.close();
    api.close();
  });

  it('ends what waits on it, and a quiet one that lives does not', async () => {
    const watch = client.watch(
      '/things',
      { resourceVersion: '1', timeoutSeconds: 300 },
      new AbortController().signal,
    );
    const lines = watch[Symbol.asyncIterator]();
    expect(await lines.next()).to.deep.equal({ done: false, value: ['{"first":1}'] });
    const ended = lines.next().then(
      () => 'in order',
      (error: unknown) => String(error),
    );
    const quiet = new Promise<string>((resolve) => setTimeout(resolve, 1_200, 'still open'));
    expect(await Promise.race([ended, quiet])).to.equal('still open');
    firewall.forget();
    expect(await ended).to.include('connection unresponsive');
    expect(await client.get('/thing')).to.deep.equal({ kind: 'Thing' });
  });
});
