import { createSocket } from 'node:dgram';
import { buffer } from 'node:stream/consumers';
import { expect } from 'chai';
import { BusNode, type BusMessage } from '../../../src/engine/base/threads/message-bus.js';
import { ERROR, frame, GOAWAY, varints } from '../../../src/engine/protocols/http3/frames.js';
import { Http3Connection } from '../../../src/engine/protocols/http3/http3-connection.js';
import { Http3Strays } from '../../../src/engine/runtime/data-plane/http3-strays.js';
import { EpollTransport } from '../../../src/engine/transport/epoll/epoll-transport.js';
import { watchCauses } from '../../../src/shared/causes/report-cause.js';
import { memoryBudget } from '../../../src/shared/util/memory-budget.js';
import { describeWithHttp3 } from '../../support/client-protocols.js';
import { dataFrame, Http3Client, requestFrame } from '../../support/engine/http3-client.js';
import { digestOf, http3Configuration, Http3Origin, patterned } from '../../support/engine/http3-fixture.js';
import { QuicClient, type QuicClientOptions } from '../../support/engine/quic-client.js';
import { keyOfPort } from '../../support/engine/simple-configuration.js';
import { StreamFixture } from '../../support/engine/stream-fixture.js';
import { freePort } from '../../support/free-port.js';
import { until } from '../../support/until.js';
import { needLoopbackRange } from '../../support/loopback.js';

interface Described {
  readonly headers: Record<string, string>;
  readonly trailers: Record<string, string>;
  readonly digest: string;
}

const described = ({ body }: { readonly body: Buffer }): Described => JSON.parse(String(body)) as Described;
const POST = { ':method': 'POST' };
const ignore = (): void => undefined;

describeWithHttp3('HTTP/3 connections under pressure and on changing paths', function () {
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

  it('lets a client read a response after the shutdown', async () => {
    const client = await connect();
    const call = await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 1);
    origin.held[0]?.response.end(patterned(300_000));
    await fixture.dataPlane.drain(20_000);
    await fixture.dataPlane.close();
    expect(digestOf((await call.receive()).body)).to.equal(digestOf(patterned(300_000)));
    expect(client.closeCode).to.equal(undefined);
  });

  it('closes idle connections and refuses new ones before an upload lacks room [extended]', async () => {
    const busy = await connect();
    const events = await busy.open(requestFrame('/held'), true);
    const idle = await Promise.all(Array.from({ length: 16 }, () => connect()));
    // The connections take nearly all of the share.
    memoryBudget.setLimit(3 * 1024 * 1024);
    clients.push(new QuicClient(port, { serverName: 'a.test' }));
    await until(() => causes.includes('quic-connection-refused'));
    await until(() => idle.filter(({ closeCode }) => closeCode === ERROR.none).length >= 8);
    const body = patterned(600_000);
    expect(described(await busy.request('/', POST, body)).digest).to.equal(digestOf(body));
    origin.held[0]?.response.end('open');
    expect(String((await events.receive()).body)).to.equal('open');
    expect(causes).to.include('quic-idle-evicted').and.not.include('quic-memory-budget');
  });

  it('gives a download a full send buffer beside streams that have gone quiet [extended]', async () => {
    let isDeaf = false;
    const discarded = Buffer.alloc(65_536);
    const client = await connect({ loses: (_, isIncoming) => isDeaf && isIncoming });
    for (let index = 0; index < 12; index++) {
      const call = await client.open(requestFrame('/held'), true);
      await until(() => origin.held.length > index);
      origin.held[index]?.response.write(Buffer.alloc(1_000_000));
      let received = 0;
      await client.until(() => {
        for (let length = 1; length > 0; received += length) length = call.stream.read(discarded);
        return received > 1_000_000;
      });
    }
    await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 13);
    const before = memoryBudget.usedBytes('http3');
    isDeaf = true;
    origin.held[12]?.response.write(Buffer.alloc(1_000_000));
    await until(() => memoryBudget.usedBytes('http3') > before + 256 * 1024);
  });

  it('follows a client to a new port', async () => {
    const client = await connect();
    for (let count = 0; count < 3; count++) {
      expect((await client.request('/', POST, 'body')).status).to.equal(200);
      await client.rebind();
    }
    expect(causes).to.eql([]);
  });

  it('serves a new client on the port that another has left', async () => {
    const localPort = await freePort();
    const moved = await connect({ localPort });
    await moved.request('/');
    await moved.rebind();
    await moved.request('/');
    const successor = await connect({ localPort });
    for (const client of [successor, moved, successor])
      expect((await client.request('/')).status).to.equal(200);
    expect(causes).to.eql([]);
  });

  it('follows neither a repeated or damaged packet to another port, nor a client to another address', async function () {
    needLoopbackRange(this);
    const sent: Buffer[] = [];
    const client = await connect({
      loses: (datagram, isIncoming) => !isIncoming && sent.push(datagram) < 0,
    });
    await client.request('/');
    const packets = sent.filter(([first = 0]) => first < 0x80);
    const call = await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 1);
    const [other, foreign] = [createSocket('udp4'), createSocket('udp4').bind(0, '127.0.0.2')];
    let misdirected = 0;
    other.on('message', () => misdirected++);
    for (const packet of packets)
      for (const copy of [packet, Buffer.concat([packet, Buffer.of(0)])])
        await new Promise((resolve) => {
          other.send(copy, port, '127.0.0.1', resolve);
        });
    foreign.send(packets.at(-1) ?? expect.fail('no packet was sent'), port, '127.0.0.1');
    await until(() => causes.includes('quic-address-changed'));
    origin.held[0]?.response.end('mine');
    expect([String((await call.receive()).body), misdirected]).to.eql(['mine', 0]);
    for (const socket of [other, foreign]) socket.close();
  });

  it('serves a client whose datagrams another worker passes on, and asks it to reconnect', async () => {
    const otherWorker = new BusNode();
    let deliver: (notice: BusMessage) => void = ignore;
    fixture.bus.join({ notify: ignore, onBusMessage: (listener) => (deliver = listener) });
    otherWorker.join({
      notify: (notice) => {
        deliver(structuredClone(notice));
      },
      onBusMessage: ignore,
    });
    const strays = new Http3Strays(otherWorker, ignore);
    const from = { address: '127.0.0.1', port: 0 };
    const client = await connect({
      loses: (datagram, isIncoming) => {
        if (isIncoming || from.port === 0) return false;
        strays.pass(keyOfPort(port), datagram, from);
        return true;
      },
    });
    const call = await client.open(requestFrame('/held', POST), false);
    await until(() => origin.held.length === 1);
    from.port = await client.rebind();
    await call.send(dataFrame(patterned(100_000)), true);
    const { request, response } = origin.held[0] ?? expect.fail();
    response.end(digestOf(await buffer(request)));
    expect(String((await call.receive()).body)).to.equal(digestOf(patterned(100_000)));
    await goAwayOf(client, 4);
    expect(causes).to.eql(['quic-port-changed']);
  });

  it('ends a handshake that stalls, and connections whose clients have vanished [extended]', async function () {
    this.timeout(90_000);
    let isGone = false;
    await (await connect({ loses: () => isGone })).request('/');
    await (await connect({ loses: () => isGone })).open(requestFrame('/held'), true);
    await until(() => origin.held.length === 1);
    isGone = true;
    clients.push(new QuicClient(port, { serverName: 'a.test', loses: (_, isIncoming) => isIncoming }));
    // The stalled client repeats its first packet, so it opens several connections.
    const others = () => causes.filter((cause) => /^(quic|http3)-(?!handshake-timeout)/.test(cause));
    await until(() => others().length >= 2, 100, 80_000);
    expect(others()).to.eql(['quic-idle-timeout', 'quic-idle-timeout']);
    expect(causes).to.include('quic-handshake-timeout');
    await until(() => origin.held.every(({ response }) => response.destroyed));
  });

  it('closes only the connection that it fails to serve', async () => {
    const [client, bystander] = [await connect(), await connect()];
    const { prototype } = Http3Connection;
    const original = Object.getOwnPropertyDescriptor(prototype, 'forget') ?? expect.fail();
    await client.open(requestFrame('/held'), true);
    const cancelled = await client.open(requestFrame('/held'), true);
    await until(() => origin.held.length === 2);
    prototype.forget = () => {
      Object.defineProperty(prototype, 'forget', original);
      throw new Error('a bug');
    };
    cancelled.stream.release();
    await client.until(() => client.closeCode !== undefined);
    expect([(await bystander.request('/')).status, causes]).to.eql([200, ['quic-internal-error']]);
  });
});
