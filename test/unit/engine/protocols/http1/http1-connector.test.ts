import { expect } from 'chai';
import { PlainRequestHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import {
  ANY,
  CERTAIN,
  FRESH,
  type Reuse,
  type UpstreamHandler,
} from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import { Http1Connector } from '../../../../../src/engine/protocols/http1/http1-connector.js';
import { Http1UpstreamWorker } from '../../../../../src/engine/protocols/http1/http1-upstream-worker.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { BufferPool } from '../../../../../src/engine/transport/buffer-pool.js';
import { WRITTEN } from '../../../../../src/engine/transport/transport.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';
import { ONLY_CONNECTING } from '../../../../support/engine/connecting-transport.js';

const deaf: UpstreamHandler = {
  onUpstreamInformational: () => undefined,
  onUpstreamHead: () => WRITTEN,
  onUpstreamData: () => WRITTEN,
  onUpstreamTrailers: () => undefined,
  onUpstreamDrain: () => undefined,
  onUpstreamFailure: () => undefined,
};

/** A backend of which every connection is served at once, and a clock that stands still. */
function setUp(fields = '') {
  let now = 0;
  const transports: FakeConnection[] = [];
  const wheel = new TimerWheel(20, () => now);
  const worker = new Http1UpstreamWorker({
    transport: {
      ...ONLY_CONNECTING,
      connect: (_options, handler) => {
        const transport = new FakeConnection();
        transport.handler = handler;
        transports.push(transport);
        return transport;
      },
    },
    wheel,
    counters: new Float64Array(16),
    buffers: new BufferPool(),
  });
  const connector = new Http1Connector(worker, {
    endpoint: { address: '127.0.0.1', port: 1 },
    connectTimeoutMs: 1_000,
  });
  const wait = (ms: number): void => {
    for (const end = now + ms; now < end;) {
      now += 20;
      wheel.advance();
    }
  };
  /** Which connection serves a request, from 0. */
  const sendRequest = (reuse: Reuse): number => {
    const head = new PlainRequestHead({ method: 'GET', scheme: 'http', authority: 'a.test', path: '/' });
    const known = transports.length;
    const before = transports.map(({ writes }) => writes.length);
    connector.open({ head, chunk: new BodyChunk().clear(true), reuse, namespace: undefined }, deaf);
    const isNew = transports.length > known;
    if (isNew) transports.at(-1)?.handler.onConnect();
    const index = isNew ? known : transports.findIndex(({ writes }, at) => writes.length > (before[at] ?? 0));
    transports[index]?.receive(`HTTP/1.1 200 OK\r\ncontent-length: 0\r\n${fields}\r\n`);
    return index;
  };
  return { transports, wait, sendRequest, connector };
}

describe('Http1Connector', () => {
  it('reads the keep-alive timeout once', () => {
    const { transports, sendRequest } = setUp();
    expect([sendRequest(ANY), sendRequest(ANY)]).to.deep.equal([0, 0]);
    expect(transports[0]?.writes.map((text) => text.includes('connection: keep-alive\r\n'))).to.deep.equal([
      true,
      false,
    ]);
  });

  it('sends what must not be sent twice only where the connection surely stays', () => {
    const { wait, sendRequest } = setUp();
    expect([sendRequest(CERTAIN), sendRequest(CERTAIN)]).to.deep.equal([0, 0]);
    wait(400);
    expect(sendRequest(CERTAIN)).to.equal(0);
    wait(1_000);
    expect(sendRequest(CERTAIN)).to.equal(1);
    // Anything else may try.
    wait(1_000);
    expect(sendRequest(ANY)).to.equal(1);
  });

  it('learns how long the backend keeps its connections', () => {
    const { transports, wait, sendRequest } = setUp();
    sendRequest(ANY);
    wait(3_000);
    // It has outlived two seconds, so others do.
    expect(sendRequest(CERTAIN)).to.equal(1);
    wait(1_400);
    expect(sendRequest(CERTAIN)).to.equal(1);
    wait(1_000);
    transports[1]?.handler.onEnd();
    expect(sendRequest(CERTAIN)).to.equal(2);
    wait(600);
    // One that was closed after a second says that others may be.
    expect(sendRequest(CERTAIN)).to.equal(3);
  });

  it('reuses connections for POSTs again after the backend has closed one early', () => {
    const { transports, wait, sendRequest } = setUp();
    sendRequest(CERTAIN);
    transports[0]?.handler.onEnd();
    for (let request = 0; request < 100; request++) {
      wait(40);
      sendRequest(CERTAIN);
    }
    expect(transports.length).to.be.at.most(4);
  });

  it('closes the older idle connections when a reused one stays silent', () => {
    const { transports, wait, sendRequest, connector } = setUp();
    for (const reuse of [FRESH, FRESH, FRESH] as const) sendRequest(reuse);
    const head = new PlainRequestHead({ method: 'GET', scheme: 'http', authority: 'a.test', path: '/' });
    const request = { head, chunk: new BodyChunk().clear(true), reuse: ANY, namespace: undefined } as const;
    const silent = connector.open(request, deaf);
    wait(1_000);
    expect(sendRequest(FRESH)).to.equal(3);
    silent.abort();
    expect(transports.map(({ calls }) => calls.includes('destroy'))).to.deep.equal([true, true, true, false]);
  });

  it('believes what the backend reports', () => {
    const { transports, wait, sendRequest } = setUp('keep-alive: timeout=5\r\n');
    sendRequest(ANY);
    wait(3_500);
    expect(sendRequest(CERTAIN)).to.equal(0);
    wait(4_500);
    expect(transports[0]?.calls).to.include('destroy');
    expect(sendRequest(CERTAIN)).to.equal(1);
  });

  it('opens another one when a kept connection was dead', () => {
    const { sendRequest } = setUp();
    expect([sendRequest(ANY), sendRequest(FRESH), sendRequest(ANY)]).to.deep.equal([0, 1, 1]);
  });
});

describe('Http1Connector, when a reused connection is silent', () => {
  for (const [what, reuse, isAlive, expected] of [
    [
      'reports a GET that the backend has not acknowledged, and keeps it open',
      ANY,
      false,
      ['silent', 'silent'],
    ],
    ['lets a GET wait for a slow backend', ANY, true, []],
    ['lets a POST wait, because it cannot be repeated', CERTAIN, false, []],
  ] as const) {
    it(what, () => {
      const { transports, wait, sendRequest, connector } = setUp();
      sendRequest(ANY);
      Object.assign(transports[0]!, { probePeer: () => isAlive });
      const failures: string[] = [];
      const head = new PlainRequestHead({ method: 'GET', scheme: 'http', authority: 'a.test', path: '/' });
      connector.open(
        { head, chunk: new BodyChunk().clear(true), reuse, namespace: undefined },
        {
          ...deaf,
          onUpstreamFailure: ({ kind }) => failures.push(kind),
          onUpstreamSilent: () => failures.push('silent'),
        },
      );
      wait(2_900);
      expect(failures).to.deep.equal([]);
      wait(1_200);
      expect(failures).to.deep.equal(expected);
    });
  }
});
