import { X509Certificate } from 'node:crypto';
import { createServer } from 'node:http';
import * as http2 from 'node:http2';
import { Agent, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect, TLSSocket } from 'node:tls';
import { expect } from 'chai';
import { DEFAULT_LISTENER_SETTINGS, type Listener } from '../../../src/shared/ir/listener.js';
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import type { ServerTls } from '../../../src/shared/ir/tls.js';
import { TestAuthority, type IssuedCertificate } from '../../support/certificates.js';
import { streamSuite, streamUpstream, toCertificate } from '../../support/engine/stream-fixture.js';
import { freePort } from '../../support/free-port.js';
import { openResponse } from '../../support/send-request.js';
import { once, until } from '../../support/until.js';

const authority = new TestAuthority();
const clients = new TestAuthority('Client CA');
const first = authority.server(['*.example.test']);
const second = authority.server(['*.example.test']);
const other = authority.server(['other.test']);
const me = clients.client('me');
const outsider = new TestAuthority('Nobody').client('me');

interface RequestInfo {
  readonly port: number;
  readonly servername?: string;
  readonly host?: string;
  readonly agent?: Agent;
  readonly client?: IssuedCertificate;
}

interface Response {
  readonly status: number;
  readonly body: string;
  readonly fingerprint: string;
}

/** What was served, or the code of what went wrong. */
async function sendRequest({
  port,
  servername = 'a.example.test',
  host = servername,
  agent,
  client,
}: RequestInfo): Promise<Response | string> {
  const tls = {
    servername,
    ca: authority.certificate,
    // Without a name nothing but the address could be checked.
    ...(servername === '' && { checkServerIdentity: () => undefined }),
    ...(client && { cert: client.certificate, key: client.privateKey }),
  };
  try {
    const response = await openResponse(port, { host, agent, isSecure: true, tls });
    const { socket } = response;
    const fingerprint = socket instanceof TLSSocket ? socket.getPeerCertificate().fingerprint256 : '';
    return { status: response.statusCode ?? 0, body: await text(response), fingerprint };
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? String(error);
  }
}

streamSuite('HTTPS listeners', ({ fixture, cleanUp }) => {
  let originPort: number;

  beforeEach(async () => {
    const origin = createServer((incoming, response) => {
      response.end(`${String(incoming.headers.host)} ${String(incoming.url)}`);
    }).listen(0, '127.0.0.1');
    await once(origin, 'listening');
    cleanUp(() => {
      origin.closeAllConnections();
      origin.close();
    });
    origin.on('upgrade', (_incoming, socket) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n');
      socket.pipe(socket);
    });
    originPort = (origin.address() as AddressInfo).port;
  });

  /** Listeners for HTTPS; every server serves its own hostname with one certificate. */
  function configuration(
    listeners: readonly { readonly port: number; readonly servers: Readonly<Record<string, ServerTls>> }[],
    certificates: Readonly<Record<string, IssuedCertificate>>,
  ): Partial<ProxyConfiguration> {
    const hosts = listeners.flatMap(({ port, servers }) =>
      Object.keys(servers).map((hostname) => ({
        port,
        hostname,
        key: `tcp/127.0.0.1:${port}|${hostname}|${hostname}`,
      })),
    );
    return {
      listeners: listeners.map(({ port, servers }): Listener => ({
        key: `tcp/127.0.0.1:${port}`,
        address: '127.0.0.1',
        port,
        transport: 'tcp',
        protocol: 'tls',
        servers: Object.entries(servers).map(([hostname, tls]) => ({
          hostname,
          listeners: [`Gateway/ns/gw/${hostname}`],
          tls,
          application: {
            type: 'http',
            virtualHosts: hosts
              .filter((one) => one.port === port && one.hostname === hostname)
              .map(({ key }) => key),
          },
        })),
        settings: DEFAULT_LISTENER_SETTINGS,
      })),
      virtualHosts: hosts.map(({ key, hostname }) => ({
        key,
        hostname,
        routes: ['HTTPRoute/ns/r@Gateway/ns/gw'],
      })),
      routes: [
        {
          key: 'HTTPRoute/ns/r@Gateway/ns/gw',
          kind: 'HTTPRoute',
          namespace: 'ns',
          name: 'r',
          createdAt: 0,
          rules: [
            {
              index: 0,
              matches: [{ path: { type: 'prefix', value: '' }, headers: [], queryParams: [] }],
              filters: [],
              backends: [{ weight: 1, upstream: 'u', filters: [] }],
              timeouts: {},
            },
          ],
        },
      ],
      upstreams: [{ ...streamUpstream('u', [originPort]), protocol: 'http' }],
      certificates: Object.entries(certificates).map(([key, issued]) => toCertificate(key, issued)),
    };
  }

  const plain = (certificate: string): ServerTls => ({ certificates: [certificate] });

  it('carries a tunnel, small messages and more than every buffer holds', async () => {
    const port = await freePort();
    const served = [{ port, servers: { 'a.example.test': plain('first') } }];
    await fixture().serve(configuration(served, { first }));
    const headers = { connection: 'Upgrade', upgrade: 'echo', host: 'a.example.test' };
    const requests = { host: '127.0.0.1', port, servername: 'a.example.test', ca: authority.certificate };
    const outgoing = request({ ...requests, headers, agent: false }).end();
    const [, socket] = (await once(outgoing, 'upgrade')) as [unknown, TLSSocket];
    let received = Buffer.alloc(0);
    socket.on('data', (bytes: Buffer) => (received = Buffer.concat([received, bytes])));
    const echoes = async (sent: Buffer): Promise<void> => {
      received = Buffer.alloc(0);
      socket.write(sent);
      await until(() => received.length >= sent.length, 0);
      expect(received.equals(sent)).to.equal(true);
    };
    for (let i = 1; i <= 20; i++) await echoes(Buffer.alloc(i * 1000, i));
    await echoes(Buffer.alloc(5_000_000, 'large'));
    await echoes(Buffer.from('small'));
    socket.end();
    await once(socket, 'end');
  });

  it('new handshakes get the new certificate, while open connections go on', async () => {
    const port = await freePort();
    const listeners = [{ port, servers: { '*.example.test': plain('Secret/ns/wild') } }];
    await fixture().serve(configuration(listeners, { 'Secret/ns/wild': first }));
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    cleanUp(() => {
      agent.destroy();
    });
    const before = (await sendRequest({ port, agent })) as Response;
    expect(before.status).to.equal(200);
    await fixture().serve(configuration(listeners, { 'Secret/ns/wild': second }));
    expect(await sendRequest({ port, agent }), 'the open connection').to.deep.equal(before);
    const after = (await sendRequest({ port })) as Response;
    expect(after.status).to.equal(200);
    expect(after.fingerprint).to.not.equal(before.fingerprint);
  });

  it('several certificates of one listener: each is shown for its names, whatever the type of its key', async () => {
    const port = await freePort();
    const issued = {
      first,
      exact: authority.server(['a.example.test']),
      rsa: authority.server(['rsa.example.test'], { keyType: 'rsa' }),
      other: authority.server(['b.other.test']),
    };
    const servers = { '': { certificates: Object.keys(issued) } };
    await fixture().serve(configuration([{ port, servers }], issued));
    const shown = async (servername: string): Promise<string | undefined> => {
      const reply = await sendRequest({ port, servername });
      if (typeof reply === 'string') return reply;
      return Object.entries(issued).find(
        ([, { certificate }]) => new X509Certificate(certificate).fingerprint256 === reply.fingerprint,
      )?.[0];
    };
    expect(await shown('x.example.test')).to.equal('first');
    expect(await shown('a.example.test')).to.equal('exact');
    expect(await shown('rsa.example.test')).to.be.oneOf(['rsa', 'first']);
    expect(await shown('b.other.test')).to.equal('other');
  });

  it('a request whose host belongs to another server of the port gets 421', async () => {
    const port = await freePort();
    const servers = { '*.example.test': plain('Secret/ns/wild'), 'other.test': plain('Secret/ns/other') };
    await fixture().serve(
      configuration([{ port, servers }], { 'Secret/ns/wild': first, 'Secret/ns/other': other }),
    );
    expect(await sendRequest({ port, servername: 'other.test' })).to.include({
      status: 200,
      body: 'other.test /',
    });
    expect(await sendRequest({ port, host: 'b.example.test' })).to.include({ status: 200 });
    expect(await sendRequest({ port, host: 'other.test' })).to.include({ status: 421 });
    expect(await sendRequest({ port, servername: 'nobody.test' }), 'no server of this name').to.be.a(
      'string',
    );
  });

  it('serves a client without SNI, for the hosts of one server only', async () => {
    const port = await freePort();
    const servers = { '*.example.test': plain('Secret/ns/wild'), 'other.test': plain('Secret/ns/other') };
    await fixture().serve(
      configuration([{ port, servers }], { 'Secret/ns/wild': first, 'Secret/ns/other': other }),
    );
    const responses = [];
    for (const host of ['127.0.0.1', 'a.example.test', 'other.test'])
      responses.push(((await sendRequest({ port, servername: '', host })) as Response).status);
    expect(responses).to.deep.equal([421, 200, 421]);
  });

  it('the port in :authority does not matter, and reaches the backend', async () => {
    const port = await freePort();
    await fixture().serve(configuration([{ port, servers: { '*.example.test': plain('c') } }], { c: first }));
    const session = http2.connect(`https://127.0.0.1:${port}`, {
      servername: 'a.example.test',
      ca: authority.certificate,
    });
    cleanUp(() => {
      session.destroy();
    });
    for (const requests of ['a.example.test:8443', 'A.Example.Test', 'a.example.test.']) {
      const stream = session.request({ ':authority': requests, ':path': '/x' });
      let body = '';
      stream.setEncoding('utf8').on('data', (text: string) => (body += text));
      await once(stream, 'end');
      expect(body).to.equal(`${requests} /x`);
    }
  });

  it('client certificates are requested on the ports that require them', async () => {
    const [open, fallback, strict] = [await freePort(), await freePort(), await freePort()];
    const validated = (mode: 'require' | 'insecure-fallback'): ServerTls => ({
      certificates: ['c'],
      clientValidation: { mode, caBundle: clients.certificate },
    });
    await fixture().serve(
      configuration(
        [
          { port: open, servers: { '*.example.test': plain('c') } },
          { port: fallback, servers: { '*.example.test': validated('insecure-fallback') } },
          { port: strict, servers: { '*.example.test': validated('require') } },
        ],
        { c: first },
      ),
    );
    expect(await sendRequest({ port: open })).to.include({ status: 200 });
    for (const client of [undefined, outsider, me])
      expect(await sendRequest({ port: fallback, ...(client && { client }) })).to.include({ status: 200 });
    expect(await sendRequest({ port: strict, client: me })).to.include({ status: 200 });
    expect(await sendRequest({ port: strict }), 'without a certificate').to.be.a('string');
    expect(await sendRequest({ port: strict, client: outsider }), 'of another CA').to.be.a('string');
    expect(await sendRequest({ port: strict, client: me }), 'the port still serves').to.include({
      status: 200,
    });
  });

  it('serves a client that offers only HTTP/1.0', async () => {
    const port = await freePort();
    await fixture().serve(configuration([{ port, servers: { '': plain('c') } }], { c: first }));
    const socket = connect({
      host: '127.0.0.1',
      port,
      ALPNProtocols: ['http/1.0'],
      rejectUnauthorized: false,
    });
    let received = '';
    socket.setEncoding('latin1').on('data', (text: string) => (received += text));
    socket.write('GET / HTTP/1.0\r\nHost: a.example.test\r\n\r\n');
    await once(socket, 'close');
    expect(received).to.match(/^HTTP\/1\.1 200 /);
  });

  describe('open connections, after a change', () => {
    const WILD = '*.example.test';
    const HOST = 'a.example.test';
    const validated = (mode: 'require' | 'insecure-fallback', ca = clients): ServerTls => ({
      certificates: ['c'],
      clientValidation: { mode, caBundle: ca.certificate },
    });
    let port: number;

    const serve = (servers: Readonly<Record<string, ServerTls>>): Promise<void> =>
      fixture().serve(configuration([{ port, servers }], { c: first }));

    beforeEach(async () => {
      port = await freePort();
    });

    function options(client?: IssuedCertificate) {
      const identity = { cert: client?.certificate, key: client?.privateKey };
      return { host: '127.0.0.1', port, servername: HOST, ca: authority.certificate, ...identity };
    }

    /** One connection of each version, which has had a response. */
    async function open(client?: IssuedCertificate) {
      const socket = connect(options(client)).setEncoding('latin1');
      const session = http2.connect(`https://127.0.0.1:${port}`, options(client));
      cleanUp(() => {
        socket.destroy();
        session.destroy();
      });
      let received = '';
      socket.on('data', (text: string) => (received += text));
      const overHttp1 = async (rest = `GET / HTTP/1.1\r\nHost: ${HOST}\r\n\r\n`): Promise<string> => {
        received = '';
        socket.write(rest);
        await until(() => received.includes('\r\n\r\n'));
        return received;
      };
      const statuses = async (): Promise<unknown[]> => {
        const stream = session.request({ ':authority': HOST }).resume();
        const [headers] = (await once(stream, 'response')) as [http2.IncomingHttpHeaders];
        return [Number((await overHttp1()).slice(9, 12)), headers[':status']];
      };
      expect(await statuses()).to.eql([200, 200]);
      return { socket, session, overHttp1, statuses };
    }

    it('follow their host to another listener and back', async () => {
      await serve({ [WILD]: plain('c') });
      const { statuses } = await open();
      await serve({ [WILD]: plain('c'), [HOST]: plain('c') });
      expect(await statuses()).to.eql([200, 200]);
      await serve({ [WILD]: plain('c') });
      expect(await statuses()).to.eql([200, 200]);
    });

    const changes: readonly (readonly [string, ServerTls, Readonly<Record<string, ServerTls>>])[] = [
      ['certificates become required', plain('c'), { [WILD]: validated('require') }],
      ['certificates become optional', plain('c'), { [WILD]: validated('insecure-fallback') }],
      ['the CA changes', validated('require'), { [WILD]: validated('require', authority) }],
      [
        'TLS options change',
        plain('c'),
        { [WILD]: { ...plain('c'), parameters: { minVersion: 'TLSv1.3' } } },
      ],
      ['their listener is removed', plain('c'), { 'other.test': plain('c') }],
    ];
    for (const [title, before, after] of changes) {
      it(`are drained if ${title}`, async () => {
        await serve({ [WILD]: before });
        const { socket, session } = await open(me);
        const ended = Promise.all([once(socket, 'end'), once(session, 'goaway')]);
        await serve(after);
        const [, goAway] = await ended;
        expect(goAway[0]).to.equal(http2.constants.NGHTTP2_NO_ERROR);
      });
    }

    for (const [title, after, status] of [
      ['is served if the new handshake would admit its client', validated('insecure-fallback'), 200],
      ['gets 421 if certificates have become required', validated('require'), 421],
    ] as const) {
      it(`end after a request that has begun, which ${title}`, async () => {
        await serve({ [WILD]: plain('c') });
        const { overHttp1 } = await open();
        // The gateway has read the start of the second request when it responds to the first.
        await overHttp1(`HEAD / HTTP/1.1\r\nHost: ${HOST}\r\n\r\nGET / HTTP/1.1\r\n`);
        await serve({ [WILD]: after });
        const response = await overHttp1(`Host: ${HOST}\r\n\r\n`);
        expect(response.toLowerCase()).to.include(`http/1.1 ${status} `).and.include('connection: close');
      });
    }
  });

  it('a server whose certificate is not there is not served, and others are', async () => {
    const port = await freePort();
    const servers = { '*.example.test': plain('c'), 'other.test': plain('missing') };
    await fixture().serve(configuration([{ port, servers }], { c: first }));
    expect(await sendRequest({ port })).to.include({ status: 200 });
    expect(await sendRequest({ port, servername: 'other.test' })).to.be.a('string');
  });
});
