import { expect } from 'chai';
import { HandshakeGate } from '../../../../../src/engine/transport/tls/handshake-gate.js';
import { NodeServerContext } from '../../../../../src/engine/transport/tls/secure-contexts.js';
import { HandleTransport } from '../../../../../src/engine/transport/handle/handle-transport.js';
import { NetTransport } from '../../../../../src/engine/transport/net/net-transport.js';
import { until } from '../../../../support/until.js';
import type { Probe } from '../../../../support/transport-probe.js';
import { siteA, TlsBench } from '../../../../support/transport-tls-bench.js';
import type { Connection, ServerTlsOptions } from '../../../../../src/engine/transport/transport.js';

describe('HandshakeGate', () => {
  const options: ServerTlsOptions = {
    context: new NodeServerContext(siteA),
    alpn: [],
    clientCertificate: 'none',
  };
  let bench: TlsBench;

  beforeEach(() => {
    bench = new TlsBench((report) => new HandleTransport(report));
  });

  afterEach(async () => {
    await bench.close();
  });

  it('starts a few in each turn, in order, and all in the end', async () => {
    const gate = new HandshakeGate({}, ticking(1));
    const started: string[] = [];
    const shared = Buffer.alloc(1);
    for (let index = 0; index < 5; index++) {
      shared[0] = index;
      gate.secure(fake(started, index), options, shared);
    }
    expect(started).to.deep.equal(['secure 0 0', 'secure 1 1', 'pause 2', 'pause 3', 'pause 4']);
    await nextTurn();
    expect(started.slice(5)).to.deep.equal(['secure 2 2', 'resume 2', 'secure 3 3', 'resume 3']);
    shared[0] = 9;
    gate.secure(fake(started, 9), options, shared);
    await nextTurn();
    expect(started.slice(9)).to.deep.equal(['pause 9', 'secure 4 4', 'resume 4', 'secure 9 9', 'resume 9']);
    await nextTurn();
    await nextTurn();
    gate.secure(fake(started, 7), options, shared);
    expect(started.at(-1)).to.equal('secure 7 9');
  });

  for (const { what, transport, milliseconds, atOnce } of [
    { what: 'resumed handshakes', transport: {}, milliseconds: 1 / 16, atOnce: 32 },
    { what: 'handshakes with a long key', transport: {}, milliseconds: 5, atOnce: 1 },
    {
      what: 'handshakes that cannot be timed',
      transport: new NetTransport(() => undefined),
      milliseconds: 0,
      atOnce: 4,
    },
  ] as const)
    it(`starts ${String(atOnce)} in a turn of ${what}`, async () => {
      const gate = new HandshakeGate(transport, ticking(milliseconds));
      const log: string[] = [];
      const started = (): number => log.filter((line) => line.startsWith('secure')).length;
      for (let index = 0; index < 3 * atOnce; index++)
        gate.secure(fake(log, index), options, Buffer.alloc(1));
      for (const turns of [1, 2, 3]) {
        expect(started()).to.equal(turns * atOnce);
        await nextTurn();
      }
    });

  it('skips the handshake of a client that has left, only while the worker is congested', () => {
    const log: string[] = [];
    for (const [index, isCongested, hasLeft] of [
      [0, true, true],
      [1, true, false],
      [2, false, true],
    ] as const) {
      const connection = Object.assign(fake(log, index), {
        hasPeerClosed: () => hasLeft,
        destroy: () => log.push(`destroy ${index}`),
      });
      new HandshakeGate({}, ticking(1), { isCongested }).secure(connection, options, Buffer.alloc(1));
    }
    expect(log).to.deep.equal(['destroy 0', 'secure 1 0', 'secure 2 0']);
  });

  it('lets real handshakes through, and forgets connections that went meanwhile', async () => {
    const gate = new HandshakeGate({}, ticking(2));
    const connections: Connection[] = [];
    const probes: Probe[] = [];
    const { acceptor } = await bench.serve((probe, connection) => {
      connections.push(connection);
      probes.push(probe);
      const onRead = probe.onRead.bind(probe);
      probe.onRead = (buffer, length) => {
        probe.onRead = onRead;
        gate.secure(connection, options, buffer.subarray(0, length));
      };
      probe.attach(connection, Buffer.alloc(65_536));
    });
    const clients = Array.from({ length: 8 }, () => bench.secureClient(acceptor.port));
    clients[5]?.connection.destroy();
    const others = clients.filter((_, index) => index !== 5);
    await Promise.all(others.map((client) => client.until(() => client.connected, 'connect')));
    others[0]?.connection.write(Buffer.from('x'));
    // Connections that come at once are accepted in any order.
    await until(() => probes.some(({ text }) => text === 'x'));
    expect(connections.length).to.be.at.least(7);
  });
});

/** A clock by which whatever is timed takes so long. */
function ticking(milliseconds: number): () => number {
  let now = 0;
  return () => (now += milliseconds);
}

function fake(log: string[], index: number): Connection {
  const partial: Pick<Connection, 'secure' | 'pause' | 'resume'> = {
    secure: (_, received) => {
      log.push(`secure ${String(index)} ${String(received[0])}`);
    },
    pause: () => {
      log.push(`pause ${String(index)}`);
    },
    resume: () => {
      log.push(`resume ${String(index)}`);
    },
  };
  return partial as Connection;
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
