import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { Worker } from 'node:worker_threads';
import { expect } from 'chai';
import koffi from 'koffi';
import { DescriptorSet } from '../../../../src/engine/transport/epoll/descriptor-set.js';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { ReadAllowance } from '../../../../src/engine/transport/epoll/read-allowance.js';
import { decodeAddress, encodeAddress } from '../../../../src/engine/transport/epoll/socket-addresses.js';
import { loadSystemCalls } from '../../../../src/engine/transport/epoll/system-calls.js';
import { once, until } from '../../../support/until.js';
import { pattern, type Probe, TransportBench } from '../../../support/transport-probe.js';
import { describeWithEpoll } from '../../../support/transports.js';

const MSG_OOB = 1;

describeWithEpoll('epoll transport, where it differs from libuv', () => {
  let bench: TransportBench;

  beforeEach(() => {
    bench = new TransportBench((report) => new EpollTransport(report));
  });

  afterEach(async () => {
    Reflect.deleteProperty(loadSystemCalls(), 'accept');
    await bench.close();
  });

  const serve = () =>
    bench.serve((probe, connection) => {
      probe.attach(connection, Buffer.alloc(1024));
    });

  async function pair(): Promise<{ client: Probe; server: Probe }> {
    const { acceptor, next } = await serve();
    const client = bench.connect(acceptor.port, Buffer.alloc(1024));
    const server = await next();
    await client.until(() => client.connected, 'connect');
    return { client, server };
  }

  it('grows the table of descriptors ahead, as far as the limit of the process allows', () => {
    const program = `
      import { readdirSync, readFileSync } from 'node:fs';
      import { EpollTransport } from './src/engine/transport/epoll/epoll-transport.ts';
      new EpollTransport(console.error);
      const [, room] = /FDSize:\\s*(\\d+)/.exec(readFileSync('/proc/self/status', 'latin1'));
      console.log(room, 'open:', readdirSync('/proc/self/fd').filter((fd) => fd >= 512));`;
    const limited =
      'ulimit -n 1000 && exec "$0" --import ./hack/register-typescript.mjs --input-type=module -e "$1"';
    const printed = execFileSync('/bin/sh', ['-c', limited, process.execPath, program], { encoding: 'utf8' });
    expect(printed).to.equal('1024 open: []\n');
  }).timeout(30_000);

  it('reads on behind urgent data, at which a read stops short', async () => {
    const { client, server } = await pair();
    const send = koffi.load(null).func('int send(int, const char *, size_t, int)');
    const fd: unknown = Reflect.get(client.connection, 'fd');
    send(fd, 'before!', 7, MSG_OOB);
    send(fd, ' after', 6, 0);
    await server.until(() => server.text === 'before after', 'both parts');
  });

  it('delivers a last response although bytes of the peer were never read', async () => {
    const { client, server } = await pair();
    server.on.read = () => {
      server.connection.pause();
      server.connection.write(Buffer.from('no'));
      server.connection.close();
    };
    client.connection.write(pattern(5_000));
    await client.until(() => client.ended || client.closes > 0, 'the end');
    expect(client.text).to.equal('no');
  });

  it('sends more waiting buffers than one call takes, empty ones among them', async () => {
    const { acceptor, next } = await serve();
    const client = bench.connect(acceptor.port, undefined);
    const chunks = Array.from({ length: 300 }, (_, index) => pattern(index % 7, index));
    for (const chunk of chunks) client.connection.write(chunk);
    client.connection.end();
    const server = await next();
    await server.until(() => server.ended, 'the end');
    expect(server.received).to.deep.equal(Buffer.concat(chunks));
  });

  for (const [isDeferred, first] of [
    [true, 'speaking'],
    [false, 'silent'],
  ] as const)
    it(`accepts the ${first} one first when accepting is ${isDeferred ? '' : 'no longer '}deferred`, async () => {
      const { acceptor, next } = await serve();
      acceptor.deferAccept?.(true);
      acceptor.deferAccept?.(isDeferred);
      const silent = bench.connect(acceptor.port, undefined);
      const speaking = bench.connect(acceptor.port, undefined);
      speaking.connection.write(Buffer.from('x'));
      const ports = [silent, speaking].map(({ connection }) => connection.localPort);
      const accepted = [await next(), await next()].map(({ connection }) => connection.remotePort);
      expect(accepted).to.deep.equal(isDeferred ? ports.toReversed() : ports);
    });

  it('lets connections wait while there is no descriptor, and reports it once', async () => {
    const system = loadSystemCalls();
    let tries = 0;
    system.accept = () => {
      if (++tries === 3) Reflect.deleteProperty(system, 'accept');
      return -constants.errno.EMFILE;
    };
    const { client, server } = await pair();
    client.connection.write(Buffer.from('still here'));
    await server.until(() => server.text === 'still here', 'bytes');
    expect(bench.faults.map(({ code }) => code)).to.deep.equal(['EMFILE']);
  });

  it('leaves no socket behind of a thread that is ended in the middle of its work', async () => {
    const descriptors = new DescriptorSet();
    const thread = new Worker(new URL('../../../support/busy-transport-thread.ts', import.meta.url), {
      workerData: descriptors.memory,
    });
    const [port] = (await once(thread, 'message')) as [number];
    const client = connect(port, '127.0.0.1').on('error', () => undefined);
    client.write('a');
    await once(client, 'data');
    await thread.terminate();
    descriptors.closeAll();
    await until(() => client.closed);
    expect(await bench.connect(port, undefined).untilClosed()).to.include({ code: 'ECONNREFUSED' });
  });

  it('sends nothing from outside of a buffer', () => {
    for (const [start, end] of [
      [-1, 2],
      [3, 2],
      [1, 9],
      [NaN, 2],
    ] as const)
      expect(() =>
        loadSystemCalls().sendRange(-1, Buffer.alloc(8), { start, end, isFollowed: false }),
      ).to.throw(RangeError);
  });

  for (const address of [
    '0.0.0.0',
    '10.0.0.1',
    '192.168.255.1',
    '::',
    '2001:db8::1',
    '::ffff:10.1.2.3',
    'fe80::1%lo',
  ])
    it(`writes ${address} as Node does`, () => {
      const encoded = encodeAddress(loadSystemCalls(), { address, port: 65_535 });
      expect(encoded && decodeAddress(loadSystemCalls(), encoded)).to.deep.equal({ address, port: 65_535 });
    });

  it('fails a connection to a port that is none', async () => {
    expect(await bench.connect(65_536, undefined).untilClosed()).to.include({ code: 'EINVAL' });
  });

  it('takes more and more from a socket that stays ready, and one after a rest', () => {
    const allowance = new ReadAllowance();
    expect([5, 6, 7, 7, 8, 20].map((round) => allowance.take(round))).to.deep.equal([1, 1, 2, 3, 5, 1]);
  });
});
