import { constants } from 'node:os';
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { expect } from 'chai';
import { DescriptorSet } from '../../../../src/engine/transport/epoll/descriptor-set.js';
import { EpollTransport } from '../../../../src/engine/transport/epoll/epoll-transport.js';
import { AHEAD_BYTES } from '../../../../src/engine/transport/epoll/read-ahead.js';
import { hasEpoll, loadSystemCalls } from '../../../../src/engine/transport/epoll/system-calls.js';
import { MAX_TRANSFERS } from '../../../../src/engine/transport/epoll/transfers.js';
import { Forwarder, SENT } from '../../../../src/engine/transport/forwarder.js';
import { PENDING } from '../../../../src/engine/transport/transport.js';
import { until } from '../../../support/until.js';
import { pattern, type Probe, TransportBench } from '../../../support/transport-probe.js';
import { siteA, trusting } from '../../../support/transport-tls-bench.js';
import { describeNeeding } from '../../../support/prerequisites.js';

interface Pair {
  readonly client: Probe;
  readonly server: Probe;
  readonly seed: number;
}

class Mirror extends Forwarder {
  readonly #probe: Probe;

  constructor(probe: Probe, bytes: Float64Array) {
    super(bytes, SENT);
    this.#probe = probe;
    this.forwardTo(probe.connection);
  }

  protected onBlocked = unexpected;
  onConnect = unexpected;
  onSecure = unexpected;
  onEnd = unexpected;
  onDrain = unexpected;

  onClose(): void {
    this.#probe.onClose(undefined);
  }
}

function unexpected(): never {
  throw new Error('a mirror only reads');
}

/** Sandboxes may refuse them. */
function hasIoContexts(): boolean {
  const context = loadSystemCalls().createIoContext(1);
  if (context > 0) loadSystemCalls().destroyIoContext(context);
  return context > 0;
}

function speakTls(client: Probe, text: string): void {
  const socket = new Duplex({
    read: () => undefined,
    write: (bytes: Buffer, _encoding, done) => {
      client.connection.write(Buffer.from(bytes));
      done();
    },
  });
  client.on.read = () => socket.push(client.chunks.at(-1));
  connect({ socket, secureContext: trusting, servername: 'a.test' }).write(text);
}

describeNeeding('Linux with epoll and asynchronous I/O', () => hasEpoll() && hasIoContexts())(
  'epoll transport, with many sockets ready at once',
  () => {
    let bench: TransportBench;
    let descriptors: DescriptorSet;
    let pairs: Pair[];

    beforeEach(async () => {
      descriptors = new DescriptorSet();
      bench = new TransportBench((report) => new EpollTransport(report, descriptors));
      const { acceptor, next } = await bench.serve((probe, connection) => {
        probe.attach(connection, Buffer.alloc(1_000));
      });
      pairs = [];
      for (let seed = 0; seed < MAX_TRANSFERS + 10; seed++) {
        const client = bench.connect(acceptor.port, Buffer.alloc(16_384));
        pairs.push({ client, server: await next(), seed });
        await client.until(() => client.connected, 'connect');
      }
    });

    afterEach(async () => {
      for (const name of ['submit', 'createIoContext', 'wordsAt'])
        Reflect.deleteProperty(loadSystemCalls(), name);
      await bench.close();
      expect(bench.faults).to.deep.equal([]);
      expect(descriptors.ioContext, 'a context without sockets').to.equal(0);
    });

    async function expectEchoes(lengthOf: (seed: number) => number, among = pairs): Promise<void> {
      for (const { client, server, seed } of among) {
        server.on.read = () => server.connection.write(server.chunks.at(-1)!);
        client.connection.write(pattern(lengthOf(seed), seed));
      }
      await until(() => among.every(({ client, seed }) => client.bytesReceived >= lengthOf(seed)));
      for (const { client, seed } of among)
        expect(client.received).to.deep.equal(pattern(lengthOf(seed), seed));
    }

    it('gives each its own bytes, also around the size that is read ahead', async () => {
      await expectEchoes((seed) => (seed < 10 ? seed + 1 : AHEAD_BYTES - 40 + seed));
      expect(descriptors.ioContext).to.be.above(0);
    });

    it('forwards and counts bytes that never reach the buffer of a forwarder', async () => {
      const [bytes, untouched] = [new Float64Array(2), Buffer.alloc(1_000)];
      for (const { server } of pairs) {
        server.connection.handler = new Mirror(server, bytes);
        server.connection.readInto(untouched);
      }
      await expectEchoes(() => 500);
      expect(bytes[SENT]).to.equal(500 * pairs.length);
      expect(untouched).to.deep.equal(Buffer.alloc(1_000));
    });

    it('closes only the connection whose handler throws on lent bytes', async () => {
      const faulty = pairs.slice(0, 3);
      for (const { client, server } of faulty) {
        server.connection.handler = Object.assign(new Mirror(server, new Float64Array(2)), {
          onLent: unexpected,
        });
        client.connection.write(Buffer.from('x'));
      }
      await expectEchoes(() => 500, pairs.slice(3));
      await until(() => faulty.every(({ server }) => server.closes > 0));
      expect(bench.faults.splice(0).map(({ code }) => code)).to.deep.equal(
        faulty.map(() => 'ERR_HANDLER_FAULT'),
      );
    });

    it('keeps what was read ahead for who pauses, while others are read', async () => {
      const paused = pairs.slice(0, 20);
      for (const { client, server, seed } of paused) {
        server.on.read = () => {
          for (const other of paused) other.server.connection.pause();
        };
        client.connection.write(pattern(3_000, seed));
      }
      await until(() => paused.some(({ server }) => server.bytesReceived > 0));
      for (const { client, seed } of paused) {
        client.connection.write(pattern(3_100, seed).subarray(3_000));
        client.connection.end();
      }
      await expectEchoes(() => 3_000, pairs.slice(20));
      expect(paused.flatMap(({ server }) => server.chunks)).to.have.length(1);
      for (const { server, seed } of paused) {
        server.on = {};
        server.connection.resume();
        await server.until(() => server.ended, 'the end');
        expect(server.received).to.deep.equal(pattern(3_100, seed));
      }
    });

    it('hands TLS the part of a ClientHello that was read ahead', async () => {
      const first = 50;
      for (const { client, server, seed } of pairs) {
        server.connection.readInto(Buffer.alloc(first));
        server.on.read = () => {
          server.on = {};
          server.connection.secure(
            { context: bench.transport.createServerContext(siteA), alpn: [], clientCertificate: 'none' },
            server.received,
          );
        };
        speakTls(client, `hello ${seed}`);
      }
      await until(() => pairs.every(({ server }) => server.bytesReceived > first));
      for (const { server, seed } of pairs)
        expect(server.received.toString('latin1', first)).to.equal(`hello ${seed}`);
    });

    it('reports only that it has closed to a connection that is destroyed between the read and its turn', async () => {
      for (const { client, server } of pairs) {
        server.on.read = () => {
          for (const other of pairs) other.server.connection.destroy();
        };
        client.connection.write(pattern(10));
      }
      await until(() => pairs.every(({ server }) => server.closes === 1));
      expect(pairs.flatMap(({ server }) => server.chunks)).to.have.length(1);
    });

    it('loses no byte of writes that the kernel takes in part', async () => {
      const [chunk, chunks] = [3_001, 120];
      const few = pairs.slice(0, 12);
      const sent = few.map(({ seed }) => pattern(chunk * chunks, seed));
      for (const { client, server } of few) {
        loadSystemCalls().setOption(Number(Reflect.get(client.connection, 'fd')), 'SO_SNDBUF', 16_384);
        server.connection.pause();
      }
      let outcomes: readonly number[] = [];
      for (let at = 0; at < chunk * chunks; at += chunk) {
        outcomes = few.map(({ client, seed }) =>
          client.connection.write(sent[seed]!.subarray(at, at + chunk)),
        );
        await new Promise(setImmediate);
      }
      expect(outcomes).to.include(PENDING);
      for (const { server } of few) server.connection.resume();
      await until(() => few.every(({ server }) => server.bytesReceived >= chunk * chunks));
      for (const { server, seed } of few) expect(server.received.equals(sent[seed]!)).to.equal(true);
    });

    it('fails only those whose peer is gone', async () => {
      const gone = pairs.slice(0, 5);
      for (const { client, server } of gone) {
        client.connection.pause();
        server.connection.reset();
        client.connection.write(pattern(10));
      }
      await expectEchoes(() => 100, pairs.slice(5));
      for (const { client } of gone) expect(await client.untilClosed()).to.include({ code: 'ECONNRESET' });
    });

    for (const refused of ['createIoContext', 'submit'] as const)
      it(`goes on one by one when the system refuses ${refused}, and tries it only once`, async () => {
        let tries = 0;
        loadSystemCalls()[refused] = () => {
          tries++;
          return -constants.errno.EPERM;
        };
        await expectEchoes(() => 100);
        expect(tries).to.equal(1);
      });

    it('transfers one by one where the ring of results has another form, as under gVisor', async () => {
      loadSystemCalls().wordsAt = (_address, count) => new Int32Array(count);
      await expectEchoes(() => 100);
      expect(descriptors.ioContext).to.equal(0);
    });

    it('goes on with a ring of results that has turned over many times', async () => {
      for (const { client, server } of pairs) {
        server.on.read = () => server.connection.write(server.chunks.at(-1)!);
        client.on.read = () =>
          client.bytesReceived < 200 && client.connection.write(pattern(1, client.bytesReceived));
        client.connection.write(pattern(1));
      }
      await until(() => pairs.every(({ client }) => client.bytesReceived === 200));
      const counted = Buffer.from(Array.from({ length: 200 }, (_, count) => count));
      for (const { client } of pairs) expect(client.received).to.deep.equal(counted);
    });

    it('does the rest one by one when the system begins only some', async () => {
      const system = loadSystemCalls();
      const submit = system.submit.bind(system);
      system.submit = (context, blocks) => submit(context, blocks, 2);
      await expectEchoes(() => 100);
    });
  },
);
