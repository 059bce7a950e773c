import { pbkdf2 } from 'node:crypto';
import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect } from 'chai';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { loadLibuvLoop } from '../../../../src/engine/transport/epoll/libuv-loop.js';
import { loadSystemCalls, SystemCalls } from '../../../../src/engine/transport/epoll/system-calls.js';
import { testTransport } from '../../../../src/engine/transport/self-test.js';
import { type Probe, TransportBench } from '../../../support/transport-probe.js';
import { describeWithEpoll } from '../../../support/transports.js';
import { until } from '../../../support/until.js';

describeWithEpoll("epoll transport, beside Node's event loop", () => {
  let benches: TransportBench[];
  /** Of each call of `epoll_wait`. */
  let timeouts: number[];

  beforeEach(() => {
    benches = [];
    timeouts = [];
    const system = loadSystemCalls();
    system.poll = (epoll, events, timeoutMs) => {
      timeouts.push(timeoutMs);
      return SystemCalls.prototype.poll.call(system, epoll, events, timeoutMs);
    };
  });

  afterEach(async () => {
    Reflect.deleteProperty(loadSystemCalls(), 'poll');
    Reflect.deleteProperty(loadLibuvLoop(), 'timeoutMs');
    for (const bench of benches) await bench.close();
  });

  /** A byte goes to and fro for as long as `goesOn` says: the reactor always has an event. */
  async function rally(goesOn: () => boolean): Promise<{ client: Probe; server: Probe }> {
    const bench = new TransportBench((report) => new EpollTransport(report));
    benches.push(bench);
    const { acceptor, next } = await bench.serve((probe, connection) => {
      probe.attach(connection, Buffer.alloc(16));
    });
    const client = bench.connect(acceptor.port, Buffer.alloc(16));
    const server = await next();
    for (const side of [client, server])
      side.on.read = () => {
        if (goesOn()) side.connection.write(Buffer.of(1));
      };
    client.connection.write(Buffer.of(1));
    await server.until(() => server.bytesReceived > 0, 'the first byte');
    return { client, server };
  }

  it('comes to rest when nothing happens', async () => {
    await rally(() => false);
    // Each step of a garbage collection and each end of work in the thread pool wakes it for a reason, until those are over.
    await until(async () => {
      timeouts = [];
      await wait(200);
      return timeouts.length < 100;
    }, 0);
    expect(timeouts.some((ms) => ms > 0)).to.equal(true);
  });

  const others: Record<string, () => Promise<unknown>> = {
    'a timer': () => wait(5),
    'an immediate': () => nextTurn(),
    'the end of work in the thread pool': () => promisify(pbkdf2)('a', 'b', 1_000, 8, 'sha256'),
  };
  for (const [what, work] of Object.entries(others)) {
    for (const isBusy of [false, true]) {
      it(`runs ${what} that a handler has requested, while sockets are ${isBusy ? 'always' : 'never'} ready`, async () => {
        const { client, server } = await rally(() => isBusy);
        const { read } = server.on;
        await new Promise((resolve) => {
          server.on.read = () => {
            server.on = read ? { read } : {};
            read?.();
            resolve(work());
          };
          client.connection.write(Buffer.of(1));
        });
      });
    }
  }

  it('runs reactions to promises before it waits again', async () => {
    const { client, server } = await rally(() => false);
    const waitsBetween = await new Promise((resolve) => {
      server.on.read = () => {
        const before = timeouts.length;
        queueMicrotask(() => {
          resolve(timeouts.length - before);
        });
      };
      client.connection.write(Buffer.of(1));
    });
    expect(waitsBetween).to.equal(0);
  });

  it('serves two transports of one thread, and the second when the first has closed', async () => {
    const [first, second] = [await rally(() => true), await rally(() => true)];
    for (const { server } of [first, second]) await server.until(() => server.bytesReceived > 200, 'more');
    await benches.shift()?.close();
    const { server } = second;
    const before = server.bytesReceived;
    await server.until(() => server.bytesReceived > before + 200, 'more');
  });

  it('fails its self-test where libuv never has time to wait', async () => {
    loadLibuvLoop().timeoutMs = () => 0;
    const transport = new EpollTransport(() => undefined);
    expect(await testTransport(transport, 2_000)).to.equal('the event loop never has time to wait');
  });
});
