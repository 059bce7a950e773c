import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { LowWaterMarks } from '../../../../src/engine/transport/epoll/low-water-marks.js';
import { loadSystemCalls } from '../../../../src/engine/transport/epoll/system-calls.js';
import { pattern, TransportBench } from '../../../support/transport-probe.js';
import { until } from '../../../support/until.js';
import { describeWithEpoll } from '../../../support/transports.js';

const MIB = 1024 * 1024;

describeWithEpoll('low-water marks during downloads', () => {
  const body = pattern(24 * MIB);
  let folder: string;
  let file: number;
  let bench: TransportBench;
  /** The values that were set, in order. */
  let marks: number[];
  /** Stands in for the sysctl `tcp_notsent_lowat`, which a test cannot change. */
  let systemMark: number;

  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'low-water-marks-'));
    writeFileSync(join(folder, 'body'), body);
    file = openSync(join(folder, 'body'), 'r');
  });

  after(() => {
    closeSync(file);
    rmSync(folder, { recursive: true });
  });

  beforeEach(() => {
    bench = new TransportBench((report) => new EpollTransport(report));
    marks = [];
    systemMark = 1024 * MIB;
    const system = loadSystemCalls();
    const setOption = system.setOption.bind(system);
    system.setOption = (fd, option, value) => {
      if (option !== 'TCP_NOTSENT_LOWAT') return setOption(fd, option, value);
      marks.push(value);
      return setOption(fd, option, value || systemMark);
    };
  });

  afterEach(async () => {
    Reflect.deleteProperty(loadSystemCalls(), 'setOption');
    await bench.close();
  });

  /** Starts a download to a client that does not read yet. */
  async function startDownload() {
    const { acceptor, next } = await bench.serve(() => undefined);
    const client = bench.connect(acceptor.port, Buffer.alloc(256 * 1024));
    client.connection.pause();
    const server = await next();
    loadSystemCalls().setOption(Number(Reflect.get(server.connection, 'fd')), 'TCP_NOTSENT_LOWAT', 0);
    marks.length = 0;
    const span = { fd: file, offset: 0, length: body.length };
    server.on.drain = () => {
      if (span.length > 0) server.connection.sendFile?.(span);
    };
    server.on.drain();
    const finish = async (): Promise<void> => {
      client.connection.resume();
      await client.until(() => client.bytesReceived === body.length, 'the whole body');
      expect(client.received.equals(body)).to.equal(true);
    };
    return { server, finish };
  }

  it('sets the mark only while the socket waits', async () => {
    const { finish } = await startDownload();
    await finish();
    expect(marks.join(' ')).to.match(/^(?:1048576 0 ?)+$/);
  });

  it('clears the mark of a client that stops reading, so that its slow progress still resets the send timeout', async () => {
    const { finish } = await startDownload();
    await until(() => marks.at(-1) === 0);
    expect(marks[0]).to.equal(MIB);
    await finish();
  });

  it('does not spin if the system has a lower mark of its own', async () => {
    systemMark = 16 * 1024;
    const { server, finish } = await startDownload();
    await sleep(100);
    expect(server.drains).to.be.below(20);
    await finish();
  });

  it('leaves a closed socket alone, because its descriptor may have been reused', () => {
    const socket = { fd: 1_000_000 };
    const calls: number[] = [];
    loadSystemCalls().setOption = (fd) => calls.push(fd) && 0;
    const lowWaterMarks = new LowWaterMarks(loadSystemCalls());
    lowWaterMarks.set(socket, MIB);
    socket.fd = -1;
    lowWaterMarks.clear(socket);
    expect(calls).to.deep.equal([1_000_000]);
  });
});
