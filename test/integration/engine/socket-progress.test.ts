import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { loadKoffi } from '../../../src/engine/transport/load-koffi.js';
import { transportFactories } from '../../../src/engine/transport/select-transport.js';
import { stalledMsOf } from '../../../src/engine/transport/tcp-info.js';
import { NO_HANDLER } from '../../../src/engine/transport/transport-faults.js';
import { type Acceptor, type Connection, PENDING } from '../../../src/engine/transport/transport.js';
import { describeWithEpoll, TRANSPORT_NAMES } from '../../support/transports.js';
import { until } from '../../support/until.js';

/** The idle time, interval and number of probes of each socket of this process that has keepalive. */
function keepAlives(): string[] {
  const getsockopt = loadKoffi().load(null).func('int getsockopt(int, int, int, void *, void *)');
  const option = (fd: number, level: number, name: number): number => {
    const value = new Int32Array(1);
    getsockopt(fd, level, name, value, Uint32Array.of(4));
    return value[0] ?? 0;
  };
  return readdirSync('/proc/self/fd')
    .map(Number)
    .filter((fd) => option(fd, 1, 9) === 1)
    .map((fd) => [4, 5, 6].map((name) => option(fd, 6, name)).join(' '));
}

for (const name of TRANSPORT_NAMES) {
  describeWithEpoll(`the sockets of the ${name} transport`, () => {
    let acceptor: Acceptor | undefined;
    let client: Connection | undefined;
    let backend: Connection | undefined;

    beforeEach(async () => {
      const transport = transportFactories()[name](() => undefined);
      const where = { address: '127.0.0.1', port: 0, backlog: 1, reusePort: false };
      let isConnected = false;
      client = undefined;
      acceptor = await transport.listen({ ...where, accept: (connection) => (client = connection) });
      backend = transport.connect(
        { ...where, port: acceptor.port, timeoutMs: 30_000 },
        { ...NO_HANDLER, onConnect: () => (isConnected = true) },
      );
      await until(() => isConnected && client !== undefined, 1);
    });

    afterEach(async () => {
      client?.destroy();
      backend?.destroy();
      await acceptor?.close();
    });

    it('outlast an outage of minutes towards a client, and give up a backend after 70 s', () => {
      expect(keepAlives()).to.include.members(['60 30 10', '20 5 10']);
    });

    if (name === 'net') return;

    it('tell a peer that does not read from one that has read everything', async () => {
      expect(stalledMsOf(client)).to.equal(Infinity);
      expect(client?.write(Buffer.alloc(64 << 20))).to.equal(PENDING);
      await until(() => stalledMsOf(client) > 100 && stalledMsOf(client) < Infinity);
      backend?.readInto(Buffer.alloc(1 << 20));
      backend?.resume();
      await until(() => stalledMsOf(client) === Infinity);
    });
  });
}
