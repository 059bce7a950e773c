import { mock } from 'node:test';
import { expect } from 'chai';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { HandleTransport } from '../../../../src/engine/transport/handle/handle-transport.js';
import { BASE_BYTES } from '../../../../src/engine/transport/socket-buffers.js';
import { SocketMemory, socketMemory } from '../../../../src/engine/transport/socket-memory.js';
import {
  type BufferUsage,
  bufferUsageOf,
  setSocketOption,
} from '../../../../src/engine/transport/tcp-info.js';
import { memoryBudget } from '../../../../src/shared/util/memory-budget.js';
import { pattern, type Probe, TransportBench } from '../../../support/transport-probe.js';
import { describeWithEpoll } from '../../../support/transports.js';
import { until } from '../../../support/until.js';

const MIB = 1024 * 1024;

describe('the room for socket buffers', () => {
  beforeEach(() => until(() => memoryBudget.socketBytes('claimed') < MIB));

  for (const [sockets, available, expected] of [
    [0, 100, [true, true, false]],
    [30, 70, [true, true, true]],
    [45, 55, [false, true, true]],
    [90, 10, [false, false, true]],
  ] as const)
    it(`follows the container, with ${sockets} MiB in sockets and ${available} MiB left`, () => {
      const memory = new SocketMemory(() => ({
        limitBytes: 256 * MIB,
        socketBytes: sockets * MIB,
        availableBytes: available * MIB,
      }));
      expect([memory.hasRoom(MIB), memory.hasReserve(MIB), memory.isFilling]).to.eql(expected);
    });
});

for (const [Transport, direction] of [
  [EpollTransport, 'to a client'],
  [EpollTransport, 'to a backend'],
  [HandleTransport, 'to a backend'],
] as const)
  describeWithEpoll(`the buffers of a transfer ${direction} with the ${Transport.name}`, () => {
    const body = pattern(16 * MIB);
    const usageOf = ({ connection }: Probe): BufferUsage => bufferUsageOf(connection.fd ?? -1)!;
    let bench: TransportBench;
    let sender: Probe;
    let receiver: Probe;
    let memory: { hasRoom: boolean; hasReserve: boolean; isFilling: boolean };

    beforeEach(async () => {
      memory = { hasRoom: false, hasReserve: false, isFilling: false };
      mock.method(socketMemory, 'hasRoom', () => memory.hasRoom);
      mock.method(socketMemory, 'hasReserve', () => memory.hasReserve);
      mock.getter(SocketMemory.prototype, 'isFilling', () => memory.isFilling);
      bench = new TransportBench((report) => new Transport(report));
      const { acceptor, next } = await bench.serve(() => undefined);
      const connecting = bench.connect(acceptor.port, undefined);
      const accepted = await next();
      await until(() => connecting.connected);
      [sender, receiver] = direction === 'to a client' ? [accepted, connecting] : [connecting, accepted];
      receiver.connection.readInto(Buffer.alloc(64 * 1024));
    });

    afterEach(async () => {
      mock.reset();
      await bench.close();
      await until(() => memoryBudget.socketBytes('claimed') < MIB);
    });

    async function receiveAll(): Promise<void> {
      receiver.connection.resume();
      await until(() => receiver.bytesReceived === body.length);
      expect(receiver.received.equals(body)).to.equal(true);
    }

    it('grow and are counted while there is room', async () => {
      memory.hasRoom = true;
      sender.connection.write(body);
      await until(() => usageOf(sender).unsent > 8 * BASE_BYTES);
      expect(memoryBudget.socketBytes('claimed')).to.be.above(7 * BASE_BYTES);
      await receiveAll();
    });

    it('do not count a large receive buffer that is empty', async () => {
      memory.hasRoom = true;
      const before = memoryBudget.socketBytes('claimed');
      setSocketOption(receiver.connection.fd ?? -1, 'SO_RCVBUF', 200_000);
      receiver.connection.resume();
      sender.connection.write(body.subarray(0, 20_000));
      await until(() => receiver.bytesReceived === 20_000);
      expect(memoryBudget.socketBytes('claimed') - before).to.be.below(BASE_BYTES);
    });

    it('stay small without room', async () => {
      memory.isFilling = true;
      let most = 0;
      receiver.on.read = () => (most = Math.max(most, usageOf(sender).unsent));
      sender.connection.write(body);
      await receiveAll();
      expect(most).to.be.within(1, 6 * BASE_BYTES);
      expect(usageOf(receiver).receiveLimit).to.be.below(4 * BASE_BYTES);
    });

    it('grow from the reserve for a fast transfer', async () => {
      memory.hasReserve = true;
      receiver.on.read = () => (receiver.chunks.length = 0);
      receiver.connection.resume();
      sender.on.drain = () => sender.connection.write(body);
      sender.on.drain();
      await until(() => memoryBudget.socketBytes('reserved') > BASE_BYTES);
    });

    for (const isFilling of [false, true])
      it(`${isFilling ? 'lose' : 'keep'} a large initial size if the sockets are ${isFilling ? 'filling' : 'empty'}`, async () => {
        memory.isFilling = isFilling;
        setSocketOption(receiver.connection.fd ?? -1, 'SO_RCVBUF', 200_000);
        receiver.connection.resume();
        sender.connection.write(body.subarray(0, 20_000));
        await until(() => receiver.bytesReceived === 20_000);
        expect(usageOf(receiver).receiveLimit).to.equal(isFilling ? BASE_BYTES : 400_000);
      });
  });
