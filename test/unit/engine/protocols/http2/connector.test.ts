import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect } from 'chai';
import { PlainRequestHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { ANY } from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../../../../src/engine/pipeline/exchange/backend/upstream-failure.js';
import { Http2Connector } from '../../../../../src/engine/protocols/http2/connector.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { WRITTEN } from '../../../../../src/engine/transport/transport.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';
import { ONLY_CONNECTING } from '../../../../support/engine/connecting-transport.js';
import { UpstreamRecorder } from '../../../../support/engine/upstream-recorder.js';

const SETTINGS = '\0\0\0\x04\0\0\0\0\0';
const PING = '\0\0\x08\x06\0\0\0\0\0';
const PONG = '\0\0\x08\x06\x01\0\0\0\0presence';

describe('Http2Connector', () => {
  it('pings an idle backend as rarely as gRPC servers require', async () => {
    let now = 0;
    const wheel = new TimerWheel(20, () => now);
    const pass = async (seconds: number): Promise<void> => {
      for (const end = now + seconds * 1000; now < end;) {
        now += 1000;
        wheel.advance();
        // Frames leave when the turn ends.
        await nextTurn();
      }
    };
    const transport = new FakeConnection();
    const connector = new Http2Connector({
      transport: {
        ...ONLY_CONNECTING,
        connect: () => transport,
      },
      endpoint: { address: '127.0.0.1', port: 1 },
      connectTimeoutMs: 1000,
      wheel,
      counters: new Float64Array(16),
    });
    const failures: UpstreamFailure[] = [];
    const head = new PlainRequestHead({ method: 'GET', scheme: 'http', authority: 'a.test', path: '/' });
    connector.open(
      { head, chunk: new BodyChunk().clear(true), reuse: ANY, namespace: undefined },
      {
        onUpstreamInformational: () => undefined,
        onUpstreamHead: () => WRITTEN,
        onUpstreamData: () => WRITTEN,
        onUpstreamTrailers: () => undefined,
        onUpstreamDrain: () => undefined,
        onUpstreamFailure: (failure) => failures.push(failure),
      },
    );
    transport.handler.onConnect();
    transport.receive(SETTINGS);
    const pings = (): number => transport.text.split(PING).length - 1;
    await pass(300);
    expect(pings(), 'within five minutes').to.equal(0);
    await pass(40);
    expect(pings()).to.equal(1);
    transport.receive(PONG);
    await pass(300);
    expect(pings(), 'within five minutes of the first').to.equal(1);
    await pass(40);
    expect(pings()).to.equal(2);
    expect(transport.calls).to.not.include('destroy');
    // Nobody responds any more.
    await pass(60);
    expect(transport.calls).to.include('destroy');
  });

  describe('when clients cancel requests', () => {
    const TWENTY_STREAMS = '\0\0\x06\x04\0\0\0\0\0\0\x03\0\0\0\x14';
    const RST_STREAM = '\0\0\x04\x03\0';

    /** Cancels one request at each of the times, and returns the number of resets on each connection. */
    async function resetsAt(times: readonly number[], maxConnections = 256): Promise<number[]> {
      let now = 0;
      const transports: FakeConnection[] = [];
      const connect = (): FakeConnection => {
        const transport = new FakeConnection();
        transports.push(transport);
        queueMicrotask(() => {
          transport.handler.onConnect();
          transport.receive(TWENTY_STREAMS);
        });
        return transport;
      };
      const connector = new Http2Connector({
        transport: { ...ONLY_CONNECTING, connect },
        endpoint: { address: '127.0.0.1', port: 1 },
        connectTimeoutMs: 1000,
        wheel: new TimerWheel(20, () => now),
        counters: new Float64Array(16),
        maxConnections,
      });
      for (now of times) {
        const { stream } = new UpstreamRecorder(connector);
        await nextTurn();
        stream.abort();
      }
      await nextTurn();
      const resets = transports.map(({ text }) => text.split(RST_STREAM).length - 1);
      connector.close();
      return resets;
    }

    const repeated = (count: number, time: number): number[] => Array.from({ length: count }, () => time);

    it('leaves a connection after resetting half as many streams in 30 s as the backend allows at once', async () => {
      expect(await resetsAt([0, ...repeated(9, 29_000), ...repeated(15, 31_000)])).to.deep.equal([10, 10, 5]);
    });

    it('uses the connection again afterwards', async () => {
      expect(await resetsAt([...repeated(10, 0), ...repeated(10, 60_000)])).to.deep.equal([20]);
    });

    it('delays no request for that at the limit of connections', async () => {
      expect(await resetsAt(repeated(25, 0), 1)).to.deep.equal([25]);
    });
  });

  for (const isAlive of [true, false]) {
    it(`reports a request as silent only if the host acknowledges nothing: ${isAlive ? 'slow' : 'vanished'}`, () => {
      let now = 0;
      const wheel = new TimerWheel(20, () => now);
      const transport = Object.assign(new FakeConnection(), { probePeer: () => isAlive });
      const connector = new Http2Connector({
        transport: { ...ONLY_CONNECTING, connect: () => transport },
        endpoint: { address: '127.0.0.1', port: 1 },
        connectTimeoutMs: 1000,
        wheel,
        counters: new Float64Array(16),
      });
      const events = new Set<string>();
      const head = new PlainRequestHead({ method: 'GET', scheme: 'http', authority: 'a.test', path: '/' });
      const send = (): unknown =>
        connector.open(
          { head, chunk: new BodyChunk().clear(true), reuse: ANY, namespace: undefined },
          {
            onUpstreamInformational: () => undefined,
            onUpstreamHead: () => WRITTEN,
            onUpstreamData: () => WRITTEN,
            onUpstreamTrailers: () => undefined,
            onUpstreamDrain: () => undefined,
            onUpstreamFailure: ({ kind }) => events.add(kind),
            onUpstreamSilent: () => events.add('silent'),
          },
        );
      send();
      transport.handler.onConnect();
      transport.receive(SETTINGS);
      send();
      for (; now < 6_000; now += 20) wheel.advance();
      expect([...events]).to.deep.equal(isAlive ? [] : ['silent']);
      connector.close();
    });
  }
});
