import { createSocket } from 'node:dgram';
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import type { AddressInfo } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { ERROR, frame, GOAWAY, varints } from '../../../src/engine/protocols/http3/frames.js';
import { VALIDATE_FROM } from '../../../src/engine/protocols/quic/quic-endpoint.js';
import { loadQuic } from '../../../src/engine/protocols/quic/library.js';
import { EpollTransport } from '../../../src/engine/transport/epoll/epoll-transport.js';
import { NetTransport } from '../../../src/engine/transport/net/net-transport.js';
import { watchCauses } from '../../../src/shared/causes/report-cause.js';
import { memoryBudget } from '../../../src/shared/util/memory-budget.js';
import { TestAuthority } from '../../support/certificates.js';
import { describeWithHttp3 } from '../../support/client-protocols.js';
import { dataFrame, headersFrame, Http3Client, requestFrame } from '../../support/engine/http3-client.js';
import { digestOf, http3Configuration, Http3Origin, patterned } from '../../support/engine/http3-fixture.js';
import { QuicClient, type QuicClientOptions } from '../../support/engine/quic-client.js';
import { StreamFixture, streamListener, streamServer } from '../../support/engine/stream-fixture.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest } from '../../support/send-request.js';
import { once, until } from '../../support/until.js';

interface Described {
  readonly headers: Record<string, string>;
  readonly trailers: Record<string, string>;
  readonly digest: string;
}

const described = ({ body }: { readonly body: Buffer }): Described => JSON.parse(String(body)) as Described;
const POST = { ':method': 'POST' };
const ignore = (): void => undefined;

describeWithHttp3('HTTP/3 through a data plane', function () {
  this.timeout(30_000);
  let transport: EpollTransport;
  let fixture: StreamFixture;
  let origin: Http3Origin;
  let originPort: number;
  let port: number;
  let clients: QuicClient[];
  let causes: string[];
  let stopWatching: () => void;
  const budgetBytes = memoryBudget.limitBytes;

  const serve = (
    ...rest: [Parameters<typeof http3Configuration>[2]?, Parameters<typeof http3Configuration>[3]?]
  ): Promise<void> => fixture.serve(http3Configuration(port, originPort, ...rest));

  async function connect(options: QuicClientOptions = {}): Promise<Http3Client> {
    const client = await Http3Client.connect(port, { serverName: 'a.test', ...options });
    clients.push(client);
    return client;
  }

  async function altSvcOf(host: string, authority = `${host}:${port}`): Promise<unknown> {
    const { status, headers } = await sendRequest(port, {
      host,
      headers: { host: authority },
      isSecure: true,
    });
    expect(status).to.equal(200);
    return headers['alt-svc'];
  }

  async function goAwayOf(client: Http3Client, id: number): Promise<void> {
    const control = await client.until(() => client.acceptStream());
    const bytes = Buffer.alloc(64);
    await client.until(() =>
      bytes.subarray(0, Math.max(control.read(bytes), 0)).includes(frame(GOAWAY, varints(id))),
    );
  }

  before(() => {
    transport = new EpollTransport(ignore);
  });

  beforeEach(async () => {
    fixture = new StreamFixture(transport);
    origin = new Http3Origin();
    causes = [];
    stopWatching = watchCauses((cause) => causes.push(cause));
    [originPort, port, clients] = [await origin.listen(), await freePort(), []];
    await serve();
  });

  afterEach(async () => {
    stopWatching();
    memoryBudget.setLimit(budgetBytes);
    for (const client of clients) client.close();
    await fixture.dataPlane.close();
    origin.close();
    expect(memoryBudget.usedBytes('http3')).to.equal(0);
  });

  it('forwards a request with the client address, and drops forged forwarding headers', async () => {
    const response = await (await connect()).request('/', { 'x-forwarded-for': '192.0.2.1', 'x-own': 'é' });
    expect(response.status).to.equal(200);
    expect(described(response).headers).to.include({
      host: 'a.test',
      via: '3.0 trickster-gateway',
      'x-forwarded-for': '127.0.0.1',
      'x-forwarded-proto': 'https',
      'x-own': 'é',
    });
  });

  it('serves more requests at once than a connection may have open', async () => {
    const client = await connect();
    const responses = await Promise.all(Array.from({ length: 250 }, () => client.request('/bytes/10')));
    expect(responses.filter(({ body }) => body.equals(patterned(10)))).to.have.length(250);
  });

  it('carries large bodies both ways while every twentieth datagram is lost', async () => {
    let count = 0;
    const client = await connect({ loses: () => ++count % 20 === 0 });
    const body = patterned(1_500_000);
    expect(digestOf((await client.request(`/bytes/${body.length}`)).body)).to.equal(digestOf(body));
    expect(described(await client.request('/', POST, body)).digest).to.equal(digestOf(body));
  });

  it('stops reading a backend while the client does not read, and goes on when it does [extended]', async () => {
    const client = await connect();
    const call = await client.open(requestFrame('/bytes/16000000'), true);
    await until(() => memoryBudget.usedBytes('http3') > 500_000);
    expect((await client.request('/')).status).to.equal(200);
    expect(memoryBudget.usedBytes('http3')).to.be.below(3_000_000);
    expect(digestOf((await call.receive()).body)).to.equal(digestOf(patterned(16_000_000)));
  });

  it('passes interim responses and trailers both ways', async () => {
    const client = await connect();
    const { sections, body } = await client.request('/trailers');
    expect([sections[0]?.[':status'], String(body), sections[2]]).to.eql(['103', 'body', { 'x-sum': '42' }]);
    const frames = [requestFrame('/', POST), dataFrame('up'), headersFrame({ 'x-sum': '7' })];
    expect(described(await (await client.open(Buffer.concat(frames), true)).receive()).trailers).to.eql({
      'x-sum': '7',
    });
  });

  it('sends 100 Continue to a client that waits for it, and no body for HEAD', async () => {
    const client = await connect();
    const call = await client.open(requestFrame('/', { ...POST, expect: '100-continue' }), false);
    await call.receive(() => call.sections.length > 0);
    await call.send(dataFrame('late'), true);
    expect(described(await call.receive()).digest).to.equal(digestOf(Buffer.from('late')));
    expect(await client.request('/bytes/9', { ':method': 'HEAD' })).to.deep.include({
      status: 200,
      body: Buffer.alloc(0),
    });
  });

  it('tunnels a WebSocket, with the bytes that came before it was accepted', async () => {
    const head = requestFrame('/', {
      ':method': 'CONNECT',
      ':protocol': 'websocket',
      'sec-websocket-version': '13',
    });
    const call = await (await connect()).open(Buffer.concat([head, dataFrame('early ')]), false);
    await call.receive(() => call.body.length > 0);
    await call.send(dataFrame('late'), true);
    await call.receive();
    expect([call.status, String(call.body), call.state]).to.eql([200, 'early late', 'finished']);
  });

  it('resets the stream when the backend breaks off, and keeps the connection', async () => {
    const client = await connect();
    expect((await client.request('/broken')).state).to.equal('reset');
    expect((await client.request('/')).status).to.equal(200);
  });

  it('cancels the backend request when the client cancels or leaves', async () => {
    const client = await connect();
    const call = await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 1);
    await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 2);
    call.stream.release();
    await until(() => origin.held[0]?.request.socket.destroyed === true);
    client.close();
    await until(
      () => origin.held[1]?.request.socket.destroyed === true && memoryBudget.usedBytes('http3') === 0,
    );
  });

  it('frees the streams of cancelled downloads', async () => {
    const client = await connect();
    await client.until(() => client.acceptStream());
    const idle = memoryBudget.usedBytes('http3');
    for (const size of [100_000, 3_000_000]) {
      const call = await client.open(requestFrame(`/bytes/${size}`), true);
      await client.until(() => call.stream.read(Buffer.alloc(1)) > 0);
      call.stream.release();
    }
    await until(() => memoryBudget.usedBytes('http3') === idle);
  });

  it('stops reading an upload while the backend does not read, and goes on when it does [extended]', async () => {
    await serve(undefined, { maxRequestBodyBytes: -1 });
    const client = await connect();
    const call = await client.open(requestFrame('/held', POST), false);
    const body = patterned(40_000_000);
    let isSent = false;
    const sent = call.send(dataFrame(body), true).then(() => (isSent = true));
    await until(() => origin.held[0]?.request.socket.isPaused() === true);
    expect(isSent).to.equal(false);
    const { request, response } = origin.held[0] ?? expect.fail();
    response.end(digestOf(await buffer(request)));
    await sent;
    expect(String((await call.receive()).body)).to.equal(digestOf(body));
  });

  it('charges the budget for unread uploads, and closes the connections that do not fit [extended]', async () => {
    await serve(undefined, { maxRequestBodyBytes: -1 });
    const waiting = await (await connect()).open(requestFrame('/held'), true);
    const uploaders = await Promise.all(Array.from({ length: 8 }, () => connect()));
    const body = dataFrame(Buffer.alloc(40_000_000));
    const { limitBytes } = memoryBudget;
    const limit = 4 * 1024 * 1024;
    memoryBudget.setLimit(limit);
    try {
      for (const client of uploaders)
        void (await client.open(requestFrame('/held', POST), false)).send(body, true);
      await until(
        () => uploaders.filter(({ closeCode }) => closeCode === ERROR.excessiveLoad).length >= 5,
        5,
        25_000,
      );
      expect(memoryBudget.usedBytes('http3')).to.be.below(limit);
      expect(causes).to.include('quic-memory-budget');
      origin.held.find(({ request }) => request.method === 'GET')?.response.end('done');
      expect(String((await waiting.receive()).body)).to.equal('done');
    } finally {
      memoryBudget.setLimit(limitBytes);
    }
  });

  it('discards refused uploads, so that their connection stays usable', async () => {
    await serve(undefined, { maxRequestBodyBytes: 1000 });
    const client = await connect();
    const body = Buffer.alloc(2_000_000);
    for (let count = 0; count < 10; count++) {
      const { status } = await client.request('/', { ...POST, 'content-length': String(body.length) }, body);
      expect(status).to.equal(413);
    }
  });

  it('sends GOAWAY before invalid uploads have used up the flow control window', async () => {
    const client = await connect();
    const control = await client.until(() => client.acceptStream());
    const bytes = Buffer.alloc(64);
    await client.until(() => control.read(bytes) > 0);
    const goAway = client.until(() => control.read(bytes) > 0 && bytes[0]);
    const upload = async (): Promise<number> => {
      const body = Buffer.alloc(400_000);
      const { status } = await client.request('/', { ...POST, cookie: 'x'.repeat(70_000) }, body);
      // Only a request that crosses GOAWAY has no response.
      return status === 0 ? goAway : status;
    };
    const outcomes: number[] = [];
    while (outcomes.length < 40 && !outcomes.includes(GOAWAY))
      outcomes.push(await Promise.race([goAway, upload()]));
    expect(outcomes[0]).to.equal(431);
    expect(outcomes.filter((outcome) => outcome !== 431 && outcome !== GOAWAY)).to.eql([]);
    expect(causes).to.include('quic-flow-control-lost');
  });

  it('still serves responses, but no new connection, while the memory budget is used up', async () => {
    const client = await connect();
    await client.request('/');
    const { limitBytes } = memoryBudget;
    memoryBudget.setLimit(0);
    try {
      expect(digestOf((await client.request('/bytes/200000')).body)).to.equal(digestOf(patterned(200_000)));
      clients.push(new QuicClient(port, { serverName: 'a.test' }));
      await until(() => fixture.counters.readListener(0).connectionsRefused > 0);
      expect(causes).to.include('quic-connection-refused');
    } finally {
      memoryBudget.setLimit(limitBytes);
    }
  });

  it('does not offer HTTP/3 on a port that expects the PROXY protocol', async () => {
    await serve(undefined, { proxyProtocol: true });
    const other = createSocket('udp4');
    await once(other.bind(port, '127.0.0.1'), 'listening');
    expect(other.address().port).to.equal(port);
    other.close();
  });

  it('compresses a large response', async () => {
    const { routes } = http3Configuration(port, originPort);
    const compression = { codings: ['gzip' as const], contentTypes: ['*'], minBytes: 0 };
    await fixture.serve({
      routes: routes.map((route) => ({
        ...route,
        rules: route.rules.map((rule) => ({ ...rule, compression })),
      })),
    });
    const call = await (await connect()).open(requestFrame('/held', { 'accept-encoding': 'gzip' }), true);
    await until(() => origin.held.length === 1);
    origin.held[0]?.response.setHeader('content-type', 'text/plain').end(patterned(2_000_000));
    expect(digestOf(gunzipSync((await call.receive()).body))).to.equal(digestOf(patterned(2_000_000)));
  });

  it('streams in both directions with an HTTP/2 backend, as gRPC does', async () => {
    const backend = createHttp2Server((request, response) => {
      response.addTrailers({ 'grpc-status': '0' });
      request.pipe(response);
    });
    await once(backend.listen(0, '127.0.0.1'), 'listening');
    const { upstreams } = http3Configuration(port, (backend.address() as AddressInfo).port);
    await fixture.serve({ upstreams: upstreams.map((upstream) => ({ ...upstream, protocol: 'h2c' })) });
    const head = requestFrame('/', { ...POST, 'content-type': 'application/grpc', te: 'trailers' });
    const call = await (await connect()).open(Buffer.concat([head, dataFrame('ping')]), false);
    await call.receive(() => String(call.body) === 'ping');
    await Promise.all([call.send(dataFrame(patterned(2_000_000)), true), call.receive()]);
    backend.close();
    expect([digestOf(call.body.subarray(4)), call.sections[1]]).to.eql([
      digestOf(patterned(2_000_000)),
      { 'grpc-status': '0' },
    ]);
  });

  it('applies the body limit of the listener', async () => {
    await serve(undefined, { maxRequestBodyBytes: 1000 });
    const response = await (
      await connect()
    ).request('/', { ...POST, 'content-length': '5000' }, patterned(5000));
    expect(response.status).to.equal(413);
  });

  it('selects certificates by name, follows their rotation, and responds with 421 for another server', async () => {
    await serve({ 'a.test': {}, 'b.test': {} });
    const first = await connect({ serverName: 'b.test' });
    expect([first.serverSubject, (await connect()).serverSubject]).to.eql(['CN=b.test', 'CN=a.test']);
    expect((await first.request('/')).status).to.equal(421);
    await serve({ 'a.test': {}, 'b.test': { certificates: ['c.test'] } });
    expect((await connect({ serverName: 'b.test' })).serverSubject).to.equal('CN=c.test');
    expect((await first.request('/', { ':authority': 'b.test' })).status).to.equal(200);
  });

  it('keeps an open connection when its host moves, and drains it when certificates become required', async () => {
    await serve({ '*.test': { certificates: ['a.test'] } });
    const client = await connect();
    await serve({ '*.test': { certificates: ['a.test'] }, 'a.test': {} });
    expect((await client.request('/')).status).to.equal(200);
    await serve({
      'a.test': { clientValidation: { mode: 'require', caBundle: new TestAuthority().certificate } },
    });
    expect(await client.until(() => client.closeCode)).to.equal(0x100);
  });

  it('serves only clients with a trusted certificate where one is required', async () => {
    const authority = new TestAuthority();
    await serve({ 'a.test': { clientValidation: { mode: 'require', caBundle: authority.certificate } } });
    expect((await (await connect({ certificate: authority.client('good') })).request('/')).status).to.equal(
      200,
    );
    for (const options of [{}, { certificate: new TestAuthority().client('foreign') }]) {
      const client = await connect(options);
      // A TLS alert (RFC 9001 section 4.8).
      expect(await client.until(() => client.closeCode)).to.be.within(0x100, 0x1ff);
    }
    await serve({
      'a.test': { clientValidation: { mode: 'insecure-fallback', caBundle: authority.certificate } },
    });
    expect(
      (await (await connect({ certificate: new TestAuthority().client('any') })).request('/')).status,
    ).to.equal(200);
  });

  it('advertises and accepts HTTP/3 only for the servers that have it', async () => {
    await serve({ 'a.test': {}, 'b.test': 'tcp only' });
    expect([await altSvcOf('a.test'), await altSvcOf('b.test')]).to.eql([
      `h3=":${port}"; ma=86400`,
      undefined,
    ]);
    expect((await connect({ serverName: 'b.test' })).isSecure).to.equal(false);
    expect((await connect({ serverName: 'unknown.test' })).isSecure).to.equal(false);
    await until(() => causes.includes('quic-handshake-failed'));
  });

  it('advertises the public port over HTTP/2, until HTTP/3 is turned off', async () => {
    const configuration = http3Configuration(port, originPort);
    await fixture.serve({
      listeners: configuration.listeners.map((listener) => ({ ...listener, publicPort: 443 })),
    });
    const client = await connect();
    const session = connectHttp2(`https://127.0.0.1:${port}`, {
      servername: 'a.test',
      rejectUnauthorized: false,
    });
    const altSvc = async (): Promise<unknown> => {
      const [headers] = (await once(
        session.request({ ':authority': 'a.test' }).resume(),
        'response',
      )) as Record<string, string>[];
      return headers?.['alt-svc'];
    };
    expect(await altSvc()).to.equal('h3=":443"; ma=86400');
    await serve({ 'a.test': 'tcp only' });
    expect(await altSvc()).to.equal(undefined);
    session.destroy();
    await goAwayOf(client, 0);
  });

  it('advertises the port that the client used', async () => {
    await serve();
    expect(await altSvcOf('a.test', 'a.test:30443')).to.equal('h3=":30443"; ma=86400');
    expect(await altSvcOf('a.test', 'a.test')).to.equal('h3=":443"; ma=86400');
  });

  it('serves only TCP with an OpenSSL whose QUIC server has known vulnerabilities', async () => {
    const { openssl } = process.versions;
    port = await freePort();
    Object.defineProperty(process.versions, 'openssl', { value: '3.5.9' });
    try {
      expect(loadQuic).to.throw(/has OpenSSL 3\.5\.9\. Use .*Node\.js 26\.15/);
      await serve();
      expect(await altSvcOf('a.test')).to.equal(undefined);
    } finally {
      Object.defineProperty(process.versions, 'openssl', { value: openssl });
    }
  });

  it('gives the port to a UDP listener', async () => {
    expect(await altSvcOf('a.test')).to.include('h3=');
    const udp = streamListener({ protocol: 'udp', port, servers: [streamServer([])] });
    await fixture.serve({ listeners: [...http3Configuration(port, originPort).listeners, udp] });
    expect(await altSvcOf('a.test')).to.equal(undefined);
  });

  it('serves TCP and advertises nothing where the UDP port is in use, or the transport has no QUIC', async () => {
    await serve({ 'a.test': 'tcp only' });
    const other = createSocket('udp4');
    await once(other.bind(port, '127.0.0.1'), 'listening');
    await serve();
    other.close();
    expect(await altSvcOf('a.test')).to.equal(undefined);
    await fixture.dataPlane.close();
    fixture = new StreamFixture(new NetTransport(ignore));
    await serve();
    expect(await altSvcOf('a.test')).to.equal(undefined);
  });

  it('sends GOAWAY on shutdown and completes the accepted request', async () => {
    const client = await connect();
    const call = await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 1);
    const drained = fixture.dataPlane.drain(20_000);
    await goAwayOf(client, 4);
    expect((await client.request('/')).state).to.equal('reset');
    origin.held[0]?.response.end('done');
    expect(String((await call.receive()).body)).to.equal('done');
    expect(await client.until(() => client.closeCode)).to.equal(ERROR.none);
    await drained;
    expect(causes).to.include.members(['http3-drained', 'http3-request-rejected']);
  });

  it('sends GOAWAY during the shutdown delay, and serves a client that returns', async () => {
    const client = await connect();
    const call = await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 1);
    fixture.dataPlane.handOver({ delayMs: 100 });
    await goAwayOf(client, 4);
    expect((await (await connect()).request('/')).status).to.equal(200);
    origin.held[0]?.response.end('done');
    expect(String((await call.receive()).body)).to.equal('done');
    expect(causes.filter((cause) => cause === 'http3-drained')).to.have.length(1);
  });

  it('counts connections towards the limit of the listener', async () => {
    await serve(undefined, { connectionsLimit: 1 });
    const first = await connect();
    const second = new QuicClient(port, { serverName: 'a.test' });
    clients.push(second);
    await until(() => fixture.counters.readListener(0).connectionsRefused > 0);
    expect(second.isSecure).to.equal(false);
    first.close();
    await second.until(() => second.isSecure);
  });

  it('validates addresses with a Retry once many handshakes are unfinished', async () => {
    let retries = 0;
    const countRetries = (datagram: Buffer, isIncoming: boolean): boolean => {
      if (isIncoming && ((datagram[0] ?? 0) & 0xf0) === 0xf0) retries++;
      return false;
    };
    await connect({ loses: countRetries });
    expect(retries).to.equal(0);
    for (let count = 0; count < VALIDATE_FROM; count++)
      clients.push(new QuicClient(port, { serverName: 'a.test', loses: (_, isIncoming) => isIncoming }));
    await until(() => fixture.counters.readListener(0).connectionsAccepted > VALIDATE_FROM);
    expect((await (await connect({ loses: countRetries })).request('/')).status).to.equal(200);
    expect(retries).to.be.above(0);
  });

  it('ignores datagrams that are not QUIC', async () => {
    const socket = createSocket('udp4');
    const noise = patterned(100_000);
    for (let at = 0; at < 60; at++)
      socket.send(noise.subarray(at * 1000, at * 1000 + at * 40), port, '127.0.0.1');
    expect((await (await connect()).request('/')).status).to.equal(200);
    socket.close();
  });
});
