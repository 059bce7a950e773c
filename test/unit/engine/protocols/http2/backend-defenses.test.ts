import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { CLIENT_PREFACE } from '../../../../../src/engine/base/http/preface.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import type { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import type { RequestHeadInit } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import {
  Http2Connector,
  type Http2ConnectorOptions,
} from '../../../../../src/engine/protocols/http2/connector.js';
import * as frame from '../../../../../src/engine/protocols/http2/frame.js';
import { PENDING } from '../../../../../src/engine/transport/transport.js';
import { ONLY_CONNECTING } from '../../../../support/engine/connecting-transport.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';
import { frameOf, type RawFrame, settingsOf, uint32 } from '../../../../support/engine/raw-http2.js';
import { UpstreamRecorder } from '../../../../support/engine/upstream-recorder.js';

const STATUS_200 = Buffer.of(0x88);
const STREAMED = { method: 'POST', contentLength: -1 };

class Peer extends FakeConnection {
  override destroy(): void {
    if (!this.calls.includes('destroy'))
      queueMicrotask(() => {
        this.handler.onClose(undefined);
      });
    super.destroy();
  }

  reply(...frames: Buffer[]): void {
    this.receive(Buffer.concat(frames).toString('latin1'));
  }

  respond(id: number, flags = frame.FLAG_END_STREAM): void {
    this.reply(frameOf(frame.HEADERS, frame.FLAG_END_HEADERS | flags, id, STATUS_200));
  }

  grant(id: number, bytes: number): void {
    this.reply(frameOf(frame.WINDOW_UPDATE, 0, id, uint32(bytes)));
  }

  goAway(): void {
    this.reply(frameOf(frame.GOAWAY, 0, 0, Buffer.alloc(8)));
  }

  framesOf(type: number): RawFrame[] {
    const frames: RawFrame[] = [];
    const bytes = Buffer.from(this.text, 'latin1');
    for (let at = CLIENT_PREFACE.length; at < bytes.length;) {
      const payload = bytes.subarray(at + 9, at + 9 + bytes.readUIntBE(at, 3));
      if (bytes[at + 3] === type)
        frames.push({ type, flags: bytes[at + 4]!, id: bytes.readUInt32BE(at + 5), payload });
      at += 9 + payload.length;
    }
    return frames;
  }

  get dataLengths(): number[] {
    return this.framesOf(frame.DATA).map(({ payload }) => payload.length);
  }
}

/** A connector whose clock moves only in `pass`. */
class Pool {
  readonly peers: Peer[] = [];
  readonly connector: Http2Connector;
  greeting: Buffer | undefined = settingsOf();
  #now = 0;
  readonly #wheel = new TimerWheel(20, () => this.#now);
  readonly #clients: FakeExchange[] = [];

  constructor(options: Partial<Http2ConnectorOptions>) {
    const connect = (): Peer => {
      const peer = new Peer();
      this.peers.push(peer);
      queueMicrotask(() => {
        peer.handler.onConnect();
        if (this.greeting) peer.reply(this.greeting);
      });
      return peer;
    };
    this.connector = new Http2Connector({
      transport: { ...ONLY_CONNECTING, connect },
      endpoint: { address: '127.0.0.1', port: 1 },
      connectTimeoutMs: 1000,
      wheel: this.#wheel,
      counters: new Float64Array(16),
      ...options,
    });
  }

  get first(): Peer {
    return this.peers[0]!;
  }

  /** For each connection. */
  get requestCounts(): number[] {
    return this.peers.map((peer) => peer.framesOf(frame.HEADERS).length);
  }

  async open(
    init: Partial<RequestHeadInit> = {},
    client = 0,
    isExclusive = false,
  ): Promise<UpstreamRecorder> {
    const sender = (this.#clients[client] ??= new FakeExchange());
    const call = new UpstreamRecorder(
      {
        open: (request, handler) => {
          request.chunk.last = request.head.contentLength === 0;
          return this.connector.open({ ...request, sender, isExclusive }, handler);
        },
      },
      init,
    );
    await this.pass(0);
    return call;
  }

  async pass(ms: number): Promise<void> {
    this.#now += ms;
    this.#wheel.advance();
    // A new connection is established in the first turn, and its frames leave in the second.
    await nextTurn();
    await nextTurn();
  }
}

describe('Connections to an HTTP/2 backend', () => {
  const pools: Pool[] = [];

  function poolOf(options: Partial<Http2ConnectorOptions> = {}, ...settings: [number, number][]): Pool {
    const pool = new Pool(options);
    pool.greeting = settingsOf(...settings);
    pools.push(pool);
    return pool;
  }

  const withWindow = (bytes: number): Pool => poolOf({}, [frame.SETTINGS_INITIAL_WINDOW_SIZE, bytes]);

  afterEach(() => {
    for (const { connector } of pools.splice(0)) connector.close();
  });

  it('carry no tiny DATA frame before the end of a body, however chunks and windows fall', async () => {
    const size = fc.oneof(fc.integer({ min: 1, max: 600 }), fc.integer({ min: 16_000, max: 17_000 }));
    const sizes = fc.array(size, { minLength: 1, maxLength: 10 });
    const bodies = fc.array(sizes, { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(bodies, sizes, fc.constantFrom(1024, 65_535), async (lengths, grants, window) => {
        const pool = withWindow(window);
        const uploads = [];
        for (const chunks of lengths.map((list) => list.map((length) => randomBytes(length)))) {
          const body = Buffer.concat(chunks);
          uploads.push({
            chunks,
            body,
            pending: 0,
            call: await pool.open({ method: 'POST', contentLength: body.length }),
          });
        }
        const increments = [...grants, 5000];
        for (let step = 0; step < 2000 && uploads.some(({ call }) => call.stream.isSending); step++) {
          for (const [index, upload] of uploads.entries()) {
            const { call, chunks } = upload;
            while (chunks.length > 0 && call.drains === upload.pending)
              upload.pending += Number(call.send(chunks.shift()!, chunks.length === 0) === PENDING);
            if (call.stream.isSending)
              pool.first.grant(2 * index + 1, increments[(step + index) % increments.length]!);
          }
          pool.first.grant(0, increments[step % increments.length]!);
        }
        await pool.pass(0);
        const frames = pool.first.framesOf(frame.DATA);
        expect(frames.filter(({ flags, payload }) => flags === 0 && payload.length < 256)).to.eql([]);
        for (const [index, { body }] of uploads.entries()) {
          const parts = frames.filter(({ id }) => id === 2 * index + 1).map(({ payload }) => payload);
          expect(Buffer.concat(parts).equals(body)).to.equal(true);
        }
      }),
    );
  });

  for (const [title, window, init, chunks, atOnce, later] of [
    ['leave no tiny rest of a chunk', 65_535, STREAMED, [16_385], [16_129, 256], []],
    ['use the rest of a window after 100 ms', 1024, STREAMED, [1000, 1000], [1000], [24]],
    ['do not wait if the whole window is tiny', 64, STREAMED, [1000], [64], []],
    ['do not delay messages that fit the window', 1024, STREAMED, [5, 0, 1000, 19], [5, 1000, 19], []],
    [
      'gather tiny chunks of a declared length for 100 ms',
      1024,
      { contentLength: 900 },
      [200, 200, 5, 5],
      [400],
      [10],
    ],
    ['do not delay the end of a declared length', 1024, { contentLength: 10 }, [5, 5], [10], []],
    [
      'do not gather gRPC messages',
      1024,
      { contentLength: 900, fields: new FieldList(['content-type', 'application/grpc']) },
      [5, 5],
      [5, 5],
      [],
    ],
  ] as const)
    it(title, async () => {
      const pool = withWindow(window);
      const call = await pool.open({ ...STREAMED, ...init });
      for (const length of chunks) call.send(Buffer.alloc(length));
      await pool.pass(0);
      expect(pool.first.dataLengths).to.eql(atOnce);
      await pool.pass(100);
      expect(pool.first.dataLengths).to.eql([...atOnce, ...later]);
    });

  for (const [title, options, clients, counts] of [
    ['carry one client each', {}, [0, 1, 0, 2, 0, 1], [3, 2, 1]],
    ['are shared once eight are busy', {}, [0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9], [2, 2, 2, 1, 1, 1, 1, 1]],
    ['are shared at once with a setting of 1', { http2Connections: 1 }, [0, 1, 2], [3]],
    [
      'exceed the usual limit with a large setting',
      { http2Connections: 1000 },
      [...Array(300).keys()],
      Array<number>(300).fill(1),
    ],
    ['carry one request each without keep-alive', { isSingleUse: true }, [0, 0, 1], [1, 1, 1]],
  ] as const)
    it(title, async () => {
      const pool = poolOf(options);
      for (const client of clients) await pool.open({}, client);
      expect(pool.requestCounts).to.eql(counts);
    });

  it("gather what the gateway's own window has cut off a body of unknown length, and no other chunk", async () => {
    const [source, pool] = [poolOf(), withWindow(1_000_000)];
    const [download, upload] = [await source.open(), await pool.open(STREAMED)];
    pool.first.grant(0, 1_000_000);
    source.first.respond(1, 0);
    // Streams of both directions receive alike, so a response stands in for the client's upload.
    download.onUpstreamData = (chunk: BodyChunk) => upload.stream.sendData(chunk);
    for (const length of [16_384, 16_384, 16_384, 16_383, 1, 1000, 5])
      source.first.reply(frameOf(frame.DATA, 0, 1, Buffer.alloc(length)));
    await pool.pass(0);
    expect(pool.first.dataLengths.slice(-2)).to.eql([1001, 5]);
  });

  it('pass to another client when they are idle', async () => {
    const pool = poolOf();
    await pool.open({}, 0);
    pool.first.respond(1);
    for (const client of [1, 0]) await pool.open({}, client);
    expect(pool.requestCounts).to.eql([2, 1]);
  });

  for (const [title, options, completed, cancelled, next, counts] of [
    ['pass to another client after one cancellation', {}, 0, 1, 1, [2]],
    ['are replaced for another client after two cancellations', {}, 0, 2, 1, [2, 1]],
    ['pass to another client if one request in eight was cancelled', {}, 21, 3, 1, [25]],
    ['are replaced for another client if more were cancelled', {}, 20, 3, 1, [23, 1]],
    ['stay with the client that cancels', {}, 0, 5, 0, [6]],
    ['are not replaced with a setting of 1', { http2Connections: 1 }, 0, 5, 1, [6]],
  ] as const)
    it(title, async () => {
      const pool = poolOf(options);
      for (let count = 0; count < completed + cancelled; count++) {
        const call = await pool.open();
        if (count < completed) pool.first.respond(2 * count + 1);
        else call.stream.abort();
      }
      await pool.open(STREAMED, next);
      expect(pool.requestCounts).to.eql(counts);
    });

  it('do not accumulate if every client cancels', async () => {
    const pool = poolOf();
    for (let client = 0; client < 40; client++) (await pool.open({}, client)).stream.abort();
    expect(Math.max(...pool.requestCounts)).to.equal(2);
    expect(pool.peers.filter(({ calls }) => !calls.includes('end'))).to.have.length(1);
  });

  it('pass to another client after cancellations if the backend declines a replacement', async () => {
    const pool = poolOf();
    for (let count = 0; count < 2; count++) (await pool.open()).stream.abort();
    pool.greeting = undefined;
    const call = await pool.open(STREAMED, 1);
    await pool.open(STREAMED, 2);
    for (const peer of pool.peers.slice(1)) peer.destroy();
    await pool.pass(0);
    pool.first.respond(5);
    expect([call.status, call.stream.reused, pool.requestCounts]).to.eql([200, true, [4, 0, 0]]);
  });

  for (const how of ['closed', 'silent'])
    it(`are not reused from idle once another is ${how} without notice`, async () => {
      const pool = poolOf();
      for (const client of [0, 1, 2]) await pool.open({}, client);
      for (const peer of pool.peers.slice(0, 2)) peer.respond(1);
      await pool.open(STREAMED);
      pool.peers[2]!.respond(1, 0);
      if (how === 'closed') pool.first.destroy();
      for (let count = 0; count < 50; count++) await pool.pass(100);
      await pool.open(STREAMED);
      expect(pool.requestCounts).to.eql([2, 1, 1, 1]);
      expect(pool.peers.slice(1, 3).map(({ calls }) => calls.includes('end'))).to.eql([true, false]);
    });

  for (const [how, ms] of Object.entries({ closes: 300_000, ignores: 10_000 }))
    it(`are shared for ${ms / 1000} s if the backend ${how} a further one`, async () => {
      const pool = poolOf();
      for (const client of [0, 1]) await pool.open({}, client);
      pool.greeting = undefined;
      const call = await pool.open(STREAMED, 2);
      call.send('order', true);
      if (how === 'closes') pool.peers[2]!.destroy();
      await pool.pass(how === 'closes' ? 0 : 820);
      await pool.open({}, 3);
      expect([pool.requestCounts, pool.first.dataLengths]).to.eql([[3, 1, 0], [5]]);
      pool.first.respond(3);
      pool.peers[1]!.respond(1);
      expect(call.status).to.equal(200);
      expect(pool.peers[1]!.calls).to.include('end');
      pool.greeting = settingsOf();
      await pool.pass(ms);
      await pool.open({}, 4);
      expect(pool.requestCounts).to.eql([3, 1, 0, 1]);
    });

  it('close after seconds without requests, except for the first', async () => {
    const pool = poolOf();
    for (const client of [0, 1, 2]) await pool.open({}, client);
    for (const peer of pool.peers.slice(0, 2)) peer.respond(1);
    pool.peers[2]!.respond(1, 0);
    for (let second = 0; second < 12; second++) await pool.pass(1000);
    expect(pool.peers.map(({ calls }) => calls.includes('end'))).to.eql([false, true, false]);
  });

  it('are not replaced when the connector closes', async () => {
    const pool = poolOf();
    pool.greeting = undefined;
    for (const client of [0, 1]) await pool.open({}, client);
    pool.connector.close();
    await pool.pass(1000);
    expect([pool.peers.length, pool.connector.active]).to.eql([2, 0]);
  });

  it('never send the first FIN without keep-alive, which would hold a local port', async () => {
    const pool = poolOf({ isSingleUse: true });
    for (const client of [0, 1, 2]) await pool.open({}, client);
    for (const peer of pool.peers) peer.respond(1);
    expect(pool.peers.map((peer) => peer.framesOf(frame.GOAWAY).length)).to.eql([1, 1, 1]);
    pool.first.handler.onEnd();
    pool.peers[2]!.kernel = { stalledMs: 0, quietMs: 0 };
    for (const ms of [0, 100]) await pool.pass(ms);
    expect(pool.peers.map(({ calls }) => calls.slice(1))).to.eql([['destroy'], ['reset'], []]);
  });

  it('deliver a 204 without its body and length', async () => {
    const pool = poolOf();
    const call = await pool.open();
    const statusAndLength = Buffer.of(0x89, 0x0f, 0x0d, 1, 0x32);
    pool.first.reply(
      frameOf(frame.HEADERS, frame.FLAG_END_HEADERS, 1, statusAndLength),
      frameOf(frame.DATA, frame.FLAG_END_STREAM, 1, Buffer.from('{}')),
    );
    expect(call).to.include({ status: 204, body: '', ended: true, failure: undefined });
  });

  it('lose no request if all get GOAWAY, one after another', async () => {
    const pool = poolOf();
    const calls = [];
    for (let client = 0; client < 16; client++) calls.push(await pool.open(STREAMED, client));
    for (const peer of pool.peers.slice()) peer.goAway();
    await pool.pass(0);
    expect(calls.filter(({ failure }) => failure)).to.eql([]);
    expect(pool.requestCounts).to.eql(Array(16).fill(2));
  });

  it('carry neither a queued request nor a reset after GOAWAY', async () => {
    const pool = poolOf({ maxConnections: 1 }, [frame.SETTINGS_MAX_CONCURRENT_STREAMS, 1]);
    for (const client of [0, 1]) await pool.open({}, client);
    pool.greeting = settingsOf([frame.SETTINGS_MAX_CONCURRENT_STREAMS, 2]);
    pool.first.goAway();
    await pool.pass(0);
    expect([pool.requestCounts, pool.first.framesOf(frame.RST_STREAM)]).to.eql([[1, 2], []]);
  });

  it("keep the gateway's own request apart if it exceeds the header limit", async () => {
    const pool = poolOf({}, [frame.SETTINGS_MAX_HEADER_LIST_SIZE, 1000]);
    for (const length of [1, 500, 2000])
      await pool.open({ fields: new FieldList(['a', 'b'.repeat(length)]) });
    expect(pool.requestCounts).to.eql([2, 1]);
  });

  it('keep an exclusive request apart after GOAWAY', async () => {
    const pool = poolOf();
    const call = await pool.open({}, 0, true);
    pool.first.goAway();
    await pool.pass(0);
    await pool.open();
    pool.peers[1]!.respond(1);
    expect([call.status, pool.requestCounts]).to.eql([200, [1, 1, 1]]);
  });

  it('restart a WebSocket handshake that GOAWAY excludes', async () => {
    const pool = poolOf({}, [frame.SETTINGS_ENABLE_CONNECT_PROTOCOL, 1]);
    const call = await pool.open({ upgrade: 'websocket' });
    pool.first.goAway();
    await pool.pass(0);
    pool.peers[1]!.respond(1, 0);
    expect(call.status).to.equal(101);
  });

  it('return the body of an excluded request if the server never serves the next connection', async () => {
    const pool = poolOf();
    const call = await pool.open(STREAMED);
    call.send('order');
    pool.greeting = undefined;
    pool.first.goAway();
    await pool.pass(0);
    pool.peers[1]!.handler.onClose(undefined);
    expect([call.failure?.kind, String(call.failure?.unsentBody), pool.requestCounts]).to.eql([
      'connect',
      'order',
      [1, 0],
    ]);
  });

  it('restart a request at a server that sends its settings only after one', async () => {
    const pool = poolOf();
    await pool.open();
    pool.greeting = undefined;
    pool.first.goAway();
    for (let count = 0; count < 40; count++) await pool.pass(100);
    expect(pool.requestCounts).to.eql([1, 1]);
  });

  for (const ends of [true, false])
    it(`deliver a response to HEAD without its ${ends ? 'complete' : 'endless'} body`, async () => {
      const pool = poolOf();
      const call = await pool.open({ method: 'HEAD' });
      pool.first.reply(
        frameOf(frame.HEADERS, frame.FLAG_END_HEADERS, 1, STATUS_200),
        frameOf(frame.DATA, ends ? frame.FLAG_END_STREAM : 0, 1, Buffer.from('body')),
      );
      await pool.pass(0);
      expect(call).to.include({ status: 200, body: '', ended: true, failure: undefined });
      expect([pool.connector.active, pool.first.framesOf(frame.RST_STREAM).length]).to.eql([0, ends ? 0 : 1]);
    });
});
