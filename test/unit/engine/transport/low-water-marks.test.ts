import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { LowWaterMarks, UNSENT_BYTES } from '../../../../src/engine/transport/epoll/low-water-marks.js';
import { unsentBytesOf } from '../../../../src/engine/transport/tcp-info.js';
import { MemoryBudget } from '../../../../src/shared/util/memory-budget.js';
import { withLargeSockets } from '../../../support/large-sockets.js';
import { pattern, TransportBench } from '../../../support/transport-probe.js';
import { until } from '../../../support/until.js';
import { describeWithEpoll } from '../../../support/transports.js';

const MIB = 1024 * 1024;

describe('low-water marks', () => {
  /** The values that were set, in order. */
  let values: number[];
  let marks: LowWaterMarks;
  let socket: { fd: number };

  beforeEach(() => {
    const own: number[] = (values = []);
    marks = new LowWaterMarks(
      { setOption: (_fd, _option, value) => own.push(value) && 0 },
      new MemoryBudget(5 * MIB),
    );
    socket = { fd: 7 };
  });

  function wait(times: number): void {
    for (let count = 0; count < times; count++) marks.onRoom(socket);
  }

  it('stay for a client that takes little, however much the socket has accepted at once', () => {
    wait(20);
    marks.onFileWaits(socket, 4 * MIB);
    expect(values).to.eql([]);
  });

  it('are lifted while a client is fast, and return when it slows down', async () => {
    wait(100);
    expect(values).to.eql([0]);
    await until(() => values.length > 1);
    expect(values).to.eql([0, UNSENT_BYTES]);
  });

  it('are raised for a fast client while a file waits, but not after a short burst, which would spin', () => {
    wait(100);
    marks.onFileWaits(socket, 16 * 1024);
    wait(1);
    marks.onFileWaits(socket, 2 * MIB);
    wait(1);
    expect(values).to.eql([0, MIB, 0]);
  });

  it('are lifted for as many slow clients as the budget allows, and return once the kernel has sent the data', async () => {
    marks.onWait({ fd: 1_000_000 });
    marks.onWait({ fd: 1_000_001 });
    await until(() => values.length >= 4);
    expect(values).to.eql([0, UNSENT_BYTES, 0, UNSENT_BYTES]);
  });

  it('leave a closed socket alone, because its descriptor may have been reused', () => {
    socket.fd = -1;
    wait(100);
    expect(values).to.eql([]);
  });
});

describeWithEpoll('a download to a client that does not read', () => {
  const body = pattern(24 * MIB);
  let bench: TransportBench;
  let folder: string;

  before(() => {
    bench = new TransportBench((report) => new EpollTransport(report));
    folder = mkdtempSync(join(tmpdir(), 'low-water-marks-'));
  });

  after(async () => {
    await bench.close();
    rmSync(folder, { recursive: true });
  });

  /** `check` runs while the client is paused. The download must complete afterwards. */
  async function download(check: (unsentBytes: () => number) => Promise<void>): Promise<void> {
    writeFileSync(join(folder, 'body'), body);
    const { acceptor, next } = await bench.serve(() => undefined);
    const client = bench.connect(acceptor.port, Buffer.alloc(256 * 1024));
    client.connection.pause();
    const server = await next();
    const span = { fd: openSync(join(folder, 'body'), 'r'), offset: 0, length: body.length };
    server.on.drain = () => {
      if (span.length > 0) server.connection.sendFile?.(span);
    };
    server.on.drain();
    await check(() => unsentBytesOf(server.connection.fd ?? -1));
    client.connection.resume();
    await client.until(() => client.bytesReceived === body.length, 'the whole body');
    expect(client.received.equals(body)).to.equal(true);
    closeSync(span.fd);
  }

  it('leaves little in the kernel while many others are slow', () =>
    withLargeSockets(0, () =>
      download(async (unsentBytes) => {
        await sleep(200);
        expect(unsentBytes()).to.be.within(1, 2 * UNSENT_BYTES);
      }),
    ));

  it("fills the kernel's own buffer otherwise", () =>
    download(async (unsentBytes) => {
      await until(() => unsentBytes() > 4 * UNSENT_BYTES);
    }));
});
