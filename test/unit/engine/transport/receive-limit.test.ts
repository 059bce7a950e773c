import { expect } from 'chai';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { HandleTransport } from '../../../../src/engine/transport/handle/handle-transport.js';
import { ReceiveLimit } from '../../../../src/engine/transport/receive-limit.js';
import { limitReceiveBuffer } from '../../../../src/engine/transport/tcp-info.js';
import { withLargeSockets } from '../../../support/large-sockets.js';
import { TransportBench } from '../../../support/transport-probe.js';
import { describeWithEpoll } from '../../../support/transports.js';
import { until } from '../../../support/until.js';

const MIB = 1024 * 1024;

for (const Transport of [EpollTransport, HandleTransport]) {
  describeWithEpoll(`the receive limit of a backend connection of the ${Transport.name}`, () => {
    let bench: TransportBench;

    beforeEach(() => {
      bench = new TransportBench((report) => new Transport(report));
    });
    afterEach(() => bench.close());

    /** On a busy machine, a handshake over the loopback interface may take as long as a distant one. */
    async function limited() {
      const { acceptor, next } = await bench.serve(() => undefined);
      for (let attempt = 0; attempt < 20; attempt++) {
        const { connection } = bench.connect(acceptor.port, Buffer.alloc(1024));
        await next();
        await until(() => connection.localPort > 0);
        const limit = ReceiveLimit.apply(connection);
        if (limit) return { limit, connection };
      }
      throw new Error('no connection was limited');
    }

    it('is not set if the round trip is too long', async () => {
      expect(limitReceiveBuffer((await limited()).connection.fd ?? -1, MIB, 0)).to.equal(false);
    });

    it('is lifted for slow clients while the budget allows it', async () => {
      const [{ limit: first }, { limit: second }] = [await limited(), await limited()];
      const liftsAfter = (limit: ReceiveLimit, pauseMs: number): boolean => {
        limit.onPause(1000);
        limit.onResume(1000 + pauseMs);
        return limit.isLifted;
      };
      await withLargeSockets(1, () => {
        first.onRead(300_000, 0);
        expect(liftsAfter(first, 100), 'a small response').to.equal(false);
        for (const limit of [first, second]) limit.onRead(600_000, 0);
        expect([liftsAfter(first, 5), liftsAfter(first, 100), liftsAfter(second, 100)]).to.eql([
          false,
          true,
          false,
        ]);
        first.release();
        expect(liftsAfter(second, 100)).to.equal(true);
        second.release();
      });
    });

    it('is lifted by one fast response, but not by a slow one or by many small ones', async () => {
      const { limit } = await limited();
      const read = (count: number, stepMs: number): boolean => {
        for (let index = 0; index < count; index++) limit.onRead(MIB, index * stepMs);
        return limit.isLifted;
      };
      expect(read(100, 100)).to.equal(false);
      for (let response = 0; response < 10; response++) {
        limit.restart();
        expect(read(10, 0)).to.equal(false);
      }
      limit.restart();
      expect(read(40, 1)).to.equal(true);
    });
  });
}
