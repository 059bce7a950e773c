import { constants } from 'node:os';
import { expect } from 'chai';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { loadSystemCalls } from '../../../../src/engine/transport/epoll/system-calls.js';
import { until } from '../../../support/until.js';
import { pattern, type Probe, TransportBench } from '../../../support/transport-probe.js';
import { describeWithEpoll } from '../../../support/transports.js';

describeWithEpoll('epoll transport, with a peer that has sent everything', () => {
  let bench: TransportBench;

  beforeEach(() => {
    bench = new TransportBench((report) => new EpollTransport(report));
  });

  afterEach(async () => {
    Reflect.deleteProperty(loadSystemCalls(), 'watch');
    await bench.close();
    expect(bench.faults).to.deep.equal([]);
  });

  /** Its first bytes are there when it is accepted. */
  async function sendRequest(response: (server: Probe) => void): Promise<{ client: Probe; server: Probe }> {
    const { acceptor, next } = await bench.serve((probe, connection) => {
      probe.attach(connection, Buffer.alloc(1024));
      probe.on.read = () => {
        probe.on = {};
        connection.expectNothing?.();
        response(probe);
      };
      loadSystemCalls().send(Number(Reflect.get(client.connection, 'fd')), Buffer.from('all'));
    });
    const client: Probe = bench.connect(acceptor.port, Buffer.alloc(65_536));
    return { client, server: await next() };
  }

  it('never watches one that is served at once', async () => {
    const system = loadSystemCalls();
    const watch = system.watch.bind(system);
    const serials: number[] = [];
    system.watch = (epoll, fd, events, serial) => {
      serials.push(serial);
      return watch(epoll, fd, events, serial);
    };
    const { client, server } = await sendRequest(({ connection }) => {
      connection.write(Buffer.from('here'));
      connection.close();
    });
    await client.until(() => client.ended, 'the end');
    expect(client.text).to.equal('here');
    expect(serials).to.include(Reflect.get(client.connection, 'serial'));
    expect(serials).to.not.include(Reflect.get(server.connection, 'serial'));
  });

  it('receives what comes all the same, and that it leaves', async () => {
    const { client, server } = await sendRequest(() => undefined);
    client.connection.write(Buffer.from(' and more'));
    client.connection.end();
    await server.until(() => server.ended, 'the end');
    expect(server.text).to.equal('all and more');
  });

  it('sends it a response for which the kernel has no room at once', async () => {
    const long = pattern(20_000_000);
    const { client } = await sendRequest(({ connection }) => connection.write(long));
    await until(() => client.bytesReceived === long.length);
    expect(client.received.equals(long)).to.equal(true);
  });

  it('fails one that cannot be watched later', async () => {
    const { server } = await sendRequest(() => {
      loadSystemCalls().watch = () => -constants.errno.ENOSPC;
    });
    expect(await server.untilClosed()).to.include({ code: 'ENOSPC' });
  });
});
