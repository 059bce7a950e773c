import { randomBytes } from 'node:crypto';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { statusOfCause } from '../../../../../src/shared/causes/causes.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { ConnectionContext } from '../../../../../src/engine/pipeline/exchange/downstream/connection-context.js';
import type { DownstreamStream } from '../../../../../src/engine/pipeline/exchange/downstream/downstream.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import {
  PlainResponseHead,
  type RequestHead,
} from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import {
  CANCEL_PUSH,
  ERROR,
  frame,
  GOAWAY,
  HEADERS,
  SETTINGS,
  varints,
} from '../../../../../src/engine/protocols/http3/frames.js';
import {
  Http3Connection,
  MAX_EXTRA_REQUESTS,
  MAX_WASTED_REQUESTS,
} from '../../../../../src/engine/protocols/http3/http3-connection.js';
import { PENDING, WRITTEN, type WriteOutcome } from '../../../../../src/engine/transport/transport.js';
import { watchCauses } from '../../../../../src/shared/causes/report-cause.js';
import { DEFAULT_LISTENER_SETTINGS } from '../../../../../src/shared/ir/listener.js';
import { memoryBudget } from '../../../../../src/shared/util/memory-budget.js';
import { FakeQuicConnection, FakeQuicStream } from '../../../../support/engine/fake-quic.js';
import {
  CONTROL_PREFACE,
  dataFrame,
  headersFrame,
  Http3Response,
  requestFrame,
} from '../../../../support/engine/http3-client.js';

const CONTEXT = new ConnectionContext({
  listener: 'l',
  settings: DEFAULT_LISTENER_SETTINGS,
  secure: true,
  sniServer: '',
  remoteAddress: '127.0.0.1',
  remotePort: 1,
  localAddress: '127.0.0.1',
  publicPort: 443,
  trusted: false,
});
const POST = { ':method': 'POST' };
const NOTHING = Buffer.alloc(0);

/** What the codec tells an exchange. */
interface Seen {
  readonly stream: DownstreamStream;
  readonly head: RequestHead;
  readonly chunks: Buffer[];
  readonly events: string[];
  outcome: WriteOutcome;
}

class Fixture {
  readonly quic = new FakeQuicConnection();
  readonly seen: Seen[] = [];
  readonly rejected: number[] = [];
  readonly connection = new Http3Connection(this.quic, CONTEXT, {
    reject: (_, cause) => this.rejected.push(statusOfCause(cause)),
    begin: (stream, head, first) => {
      const seen: Seen = {
        stream,
        head,
        chunks: [first.copy()],
        events: first.last ? ['end'] : [],
        outcome: WRITTEN,
      };
      this.seen.push(seen);
      return {
        onRequestData: (chunk) => {
          seen.chunks.push(seen.outcome === PENDING ? chunk.view() : chunk.copy());
          if (chunk.last) seen.events.push('end');
          return seen.outcome;
        },
        onRequestTrailers: () => seen.events.push('trailers'),
        onRequestAbort: () => seen.events.push('abort'),
        onResponseDrain: () => seen.events.push('drain'),
      };
    },
  });
  #streams = 0;

  get first(): Seen {
    return this.seen[0] ?? expect.fail('no exchange began');
  }

  open(parts: readonly Buffer[], ends = true, isUnidirectional = false): FakeQuicStream {
    const stream = new FakeQuicStream(this.#streams++ * 4 + (isUnidirectional ? 2 : 0));
    this.quic.waiting.push(stream);
    return this.feed(stream, parts, ends);
  }

  /** Each part arrives by itself, and the end with the last. */
  feed(stream: FakeQuicStream, parts: readonly Buffer[], ends: boolean): FakeQuicStream {
    for (const [index, part] of parts.entries()) {
      stream.incoming.push(part);
      stream.isFinished = ends && index === parts.length - 1;
      this.connection.onActivity();
    }
    return stream;
  }
}

const bodyOf = (text: string): BodyChunk => new BodyChunk().set(Buffer.from(text), 0, text.length, true);
const control = (...frames: Buffer[]): Buffer => Buffer.concat([CONTROL_PREFACE, ...frames]);

function cut(bytes: Buffer, positions: readonly number[]): Buffer[] {
  const ends = [...positions.map((location) => location % (bytes.length + 1)), bytes.length].sort(
    (a, b) => a - b,
  );
  return ends.map((end, index) => bytes.subarray(ends[index - 1] ?? 0, end));
}

describe('Http3Connection', () => {
  let fixture: Fixture;
  let causes: string[];
  let stopWatching: () => void;

  beforeEach(() => {
    fixture = new Fixture();
    causes = [];
    stopWatching = watchCauses((cause) => causes.push(cause));
  });

  afterEach(() => {
    stopWatching();
    fixture.connection.onClose();
    expect(memoryBudget.usedBytes('http3')).to.equal(0);
  });

  for (const [title, parts, code] of [
    ['DATA before HEADERS', [dataFrame('x')], ERROR.frameUnexpected],
    ['SETTINGS', [frame(SETTINGS, NOTHING)], ERROR.frameUnexpected],
    [
      'DATA after trailers',
      [requestFrame('/', POST), headersFrame({ a: 'b' }), dataFrame('x')],
      ERROR.frameUnexpected,
    ],
    ['a truncated frame', [requestFrame('/').subarray(0, 5)], ERROR.frame],
    ['a reference to the dynamic table', [frame(HEADERS, Buffer.of(0, 0, 0x80))], ERROR.decompression],
  ] as const) {
    it(`closes the connection for ${title} on a request stream`, () => {
      fixture.open(parts);
      expect([fixture.quic.closeCode, causes]).to.eql([code, ['http3-protocol-error']]);
    });
  }

  for (const [title, streams, code] of [
    ['a control stream without SETTINGS', [varints(0, GOAWAY, 1, 0)], ERROR.missingSettings],
    ['a second SETTINGS', [control(frame(SETTINGS, NOTHING))], ERROR.frameUnexpected],
    ['DATA on the control stream', [control(dataFrame('x'))], ERROR.frameUnexpected],
    ['an empty GOAWAY', [control(frame(GOAWAY, NOTHING))], ERROR.frame],
    ['a setting of HTTP/2', [varints(0, SETTINGS, 2, 2, 0)], ERROR.settings],
    ['a setting without a value', [varints(0, SETTINGS, 1, 6)], ERROR.frame],
    ['a huge control frame', [varints(0, SETTINGS, 2 ** 40)], ERROR.excessiveLoad],
    ['a cancelled push', [control(frame(CANCEL_PUSH, varints(0)))], ERROR.id],
    ['a second control stream', [control(), control()], ERROR.streamCreation],
    ['a push stream', [varints(1)], ERROR.streamCreation],
    ['an insertion into the dynamic table', [Buffer.of(2, 0xc0, 0)], ERROR.encoderStream],
    ['endless streams without a type', Array.from({ length: 17 }, () => NOTHING), ERROR.excessiveLoad],
  ] as const) {
    it(`closes the connection for ${title}`, () => {
      for (const bytes of streams) fixture.open([bytes], false, true);
      const cause = code === ERROR.excessiveLoad ? 'http3-control-flood' : 'http3-protocol-error';
      expect([fixture.quic.closeCode, causes]).to.eql([code, [cause]]);
    });
  }

  it('ignores reserved frames, settings and streams, but not the end of the control stream', () => {
    const stream = fixture.open(
      [varints(0, SETTINGS, 2, 0x21, 7), frame(0x21, Buffer.of(1)), frame(GOAWAY, varints(0))],
      false,
      true,
    );
    expect(fixture.open([varints(0x21 + 0x1f * 1000, 5)], true, true).isReleased).to.equal(true);
    expect(fixture.quic.closeCode).to.equal(undefined);
    fixture.feed(stream, [NOTHING], true);
    expect(fixture.quic.closeCode).to.equal(ERROR.closedCriticalStream);
  });

  for (const [title, parts] of [
    ['an upper-case name', [requestFrame('/', { Upper: 'x' })]],
    ['a line break in a value', [requestFrame('/', { a: 'x\r\nb: y' })]],
    ['transfer-encoding', [requestFrame('/', { 'transfer-encoding': 'chunked' })]],
    [
      'a body shorter than its length',
      [requestFrame('/', { ...POST, 'content-length': '2' }), dataFrame('x')],
    ],
    [
      'a body longer than its length',
      [Buffer.concat([requestFrame('/', { ...POST, 'content-length': '1' }), dataFrame('xy')])],
    ],
    ['a pseudo-header in trailers', [requestFrame('/', POST), headersFrame({ ':path': '/' })]],
  ] as const) {
    it(`resets only the stream for ${title}`, () => {
      expect([fixture.open(parts).resetCode, fixture.quic.closeCode]).to.eql([ERROR.message, undefined]);
      expect(fixture.seen.flatMap(({ events }) => events)).not.to.include('end');
    });
  }

  it('resets a stream that ends without a request', () => {
    expect([fixture.open([NOTHING]).resetCode, causes]).to.eql([
      ERROR.requestIncomplete,
      ['http3-incomplete-request'],
    ]);
  });

  it('responds with 431 to a section that is too large, before or after decoding', () => {
    const expanding = frame(HEADERS, Buffer.concat([Buffer.of(0, 0), Buffer.alloc(3000, 0xc0 | 58)]));
    for (const bytes of [varints(HEADERS, 2 ** 30), expanding])
      expect(new Http3Response().take(fixture.open([bytes], false).written).status).to.equal(431);
    expect(fixture.rejected).to.eql([431, 431]);
  });

  it('rejects a large section while the memory budget is used up', () => {
    const { limitBytes } = memoryBudget;
    memoryBudget.setLimit(0);
    const stream = fixture.open([requestFrame('/', { cookie: 'x'.repeat(5000) })]);
    memoryBudget.setLimit(limitBytes);
    expect([stream.resetCode, causes]).to.eql([ERROR.requestRejected, ['http3-header-memory']]);
  });

  it('takes a GET whose end arrives after its head for a request without a body', () => {
    fixture.open([requestFrame('/'), NOTHING]);
    expect([fixture.first.head.contentLength, fixture.first.events]).to.eql([0, ['end']]);
  });

  it('reads nothing while the exchange holds a chunk, and leaves that chunk intact', () => {
    const stream = fixture.open([requestFrame('/', POST)], false);
    fixture.first.outcome = PENDING;
    fixture.feed(stream, [dataFrame('one'), dataFrame('two')], true);
    fixture.open([requestFrame('/other')]);
    expect(String(Buffer.concat(fixture.first.chunks))).to.equal('one');
    fixture.first.stream.resumeBody();
    fixture.connection.onActivity();
    expect([String(Buffer.concat(fixture.first.chunks)), fixture.first.events]).to.eql(['onetwo', ['end']]);
  });

  it('holds a response that the stream does not take, and keeps the stream until it is acknowledged', () => {
    const stream = Object.assign(fixture.open([requestFrame('/')]), { room: 3, unacknowledged: 1 });
    const fields = new FieldList(['x-long', 'v'.repeat(20_000)]);
    expect(
      fixture.first.stream.sendHead(new PlainResponseHead(200, fields), bodyOf('b'.repeat(40_000))),
    ).to.equal(PENDING);
    stream.room = Infinity;
    fixture.connection.onActivity();
    const { headers, body } = new Http3Response().take(stream.written);
    expect([headers['x-long']?.length, body.length, stream.isEnded, fixture.first.events]).to.eql([
      20_000,
      40_000,
      true,
      ['end', 'drain'],
    ]);
    fixture.connection.onActivity();
    expect(stream.isReleased).to.equal(false);
    stream.unacknowledged = 0;
    fixture.connection.onActivity();
    expect(stream.isReleased).to.equal(true);
  });

  for (const [title, mayBeBlocked, isUploading, extra] of [
    ['keeps its limit of requests while the window has room', false, true, 0],
    ['keeps its limit of requests while none of them needs the window', true, false, 0],
    [
      'accepts a bounded number of further requests if their data would block the open uploads',
      true,
      true,
      MAX_EXTRA_REQUESTS,
    ],
  ] as const)
    it(title, () => {
      const { maxConcurrentStreams } = DEFAULT_LISTENER_SETTINGS;
      const before = memoryBudget.usedBytes('http3');
      fixture.quic.mayBeBlocked = mayBeBlocked;
      for (let count = 0; count < maxConcurrentStreams + MAX_EXTRA_REQUESTS + 5; count++)
        fixture.open([requestFrame('/', POST)], !isUploading);
      expect(fixture.seen).to.have.length(maxConcurrentStreams + extra);
      expect(memoryBudget.usedBytes('http3') - before).to.equal(extra * 64 * 1024);
      fixture.connection.onClose();
      expect(memoryBudget.usedBytes('http3')).to.equal(before);
    });

  describe('with a paused upload', () => {
    const MIB = 2 ** 20;
    const { limitBytes } = memoryBudget;
    const held = (): number => memoryBudget.usedBytes('http3');
    const WINDOW = 768 * 1024;
    const connections: Fixture[] = [];
    let before: number;

    beforeEach(() => (before = held()));
    afterEach(() => {
      for (const { connection } of connections.splice(0)) connection.onClose();
      memoryBudget.setLimit(limitBytes);
      expect(held()).to.equal(before);
    });

    /** The upload has `bytes` unread. */
    function pause(bytes: number, pausedBy: 'step' | 'backend' = 'step'): [Fixture, FakeQuicStream] {
      const own = new Fixture();
      connections.push(own);
      own.quic.mayBeBlocked = true;
      const stream = own.open([requestFrame('/', POST)], false);
      if (pausedBy === 'step') own.first.stream.pauseBody();
      else {
        own.first.outcome = PENDING;
        own.feed(stream, [dataFrame('x')], false);
      }
      own.feed(stream, [dataFrame(Buffer.alloc(bytes))], false);
      return [own, stream];
    }

    /** Like `pause`, beside an admitted upload that receives nothing. */
    function block(bytes: number): [Fixture, FakeQuicStream] {
      const [own, stream] = pause(bytes);
      own.open([requestFrame('/', POST)], false);
      return [own, stream];
    }

    function tick({ connection }: Fixture, count: number): void {
      for (let done = 0; done < count; done++) {
        connection.onClock(0);
        connection.onActivity();
      }
    }

    for (const [title, pausedBy, bytes, hasCredit, sibling, isRead] of [
      ['for an upload that gets nothing', 'step', WINDOW, false, 'silent', true],
      ['while no upload has been admitted', 'step', WINDOW, true, 'none', false],
      ['while another upload makes progress', 'step', WINDOW, true, 'sending', false],
      ['that is too small to fill the window', 'step', 512 * 1024, true, 'silent', false],
      ['that only its own window has stopped', 'step', WINDOW, false, 'none', false],
      ['that waits for a slow backend', 'backend', WINDOW, true, 'silent', false],
    ] as const)
      it(`${isRead ? 'buffers' : 'does not buffer'} a body ${title}`, () => {
        const [own, stream] = pause(bytes, pausedBy);
        stream.hasCredit = hasCredit;
        const other = sibling === 'none' ? undefined : own.open([requestFrame('/', POST)], false);
        for (let count = 0; count < 3; count++) {
          if (other && sibling === 'sending') own.feed(other, [dataFrame('x')], false);
          tick(own, 1);
        }
        expect([stream.inflow.unread === 0, held() > before]).to.deep.equal([isRead, isRead]);
      });

    it('delivers the same body, however it is cut, paused and resumed', async () => {
      const step = fc.record({ bytes: fc.oneof(fc.nat(20), fc.nat(70_000)), isResumed: fc.boolean() });
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
          const [own, stream] = block(WINDOW);
          tick(own, 2);
          const parts = steps.map(({ bytes }) => randomBytes(bytes));
          // Each resumption delivers one chunk.
          own.first.outcome = PENDING;
          for (const [index, { isResumed }] of steps.entries()) {
            if (isResumed) own.first.stream.resumeBody();
            own.feed(stream, [dataFrame(parts[index]!)], false);
          }
          own.feed(stream, [NOTHING], true);
          own.first.outcome = WRITTEN;
          own.first.stream.resumeBody();
          own.connection.onActivity();
          expect(
            Buffer.concat(own.first.chunks).equals(Buffer.concat([Buffer.alloc(WINDOW), ...parts])),
          ).to.equal(true);
          expect([own.first.events, held()]).to.deep.equal([['end'], before]);
        }),
      );
    });

    it('frees what it has read when the client cancels the request', () => {
      const [own, stream] = block(MIB);
      tick(own, 2);
      expect(held() - before).to.be.within(MIB, 1.1 * MIB);
      stream.isReset = true;
      own.connection.onActivity();
      expect([own.first.events, held()]).to.deep.equal([['abort'], before]);
    });

    it("stays below two thirds of QUIC's 12 MiB, full windows included", () => {
      memoryBudget.setLimit(16 * MIB);
      const taken = [0, 1].map(() => {
        const [own] = block(12 * MIB);
        own.quic.unchargedWindowBytes = 2 * MIB;
        tick(own, 2);
        return own.connection.heldBytes / MIB;
      });
      expect(taken[0]).to.be.closeTo(2 + 0.75 * (8 - 2), 0.2);
      expect(taken[1]).to.equal(0);
    });

    it('returns the memory for the window when no body is paused', () => {
      const [own] = block(MIB);
      own.quic.unchargedWindowBytes = 2 * MIB;
      tick(own, 2);
      expect(held() - before).to.be.above(3 * MIB);
      own.first.stream.resumeBody();
      tick(own, 1);
      expect(held()).to.equal(before);
    });
  });

  it('times out a slow head and an unread response, but not a request that waits for its backend', () => {
    const streams = [
      fixture.open([requestFrame('/')]),
      fixture.open([requestFrame('/')]),
      fixture.open([Buffer.of(HEADERS)], false),
    ];
    fixture.first.stream.sendHead(new PlainResponseHead(200), bodyOf('x'));
    Object.assign(streams[0] ?? {}, { unacknowledged: 1 });
    for (const now of [0, 61_000]) fixture.connection.onClock(now);
    expect(streams.map(({ resetCode }) => resetCode)).to.eql([
      ERROR.requestCancelled,
      undefined,
      ERROR.requestIncomplete,
    ]);
    expect(causes).to.eql(['http3-write-timeout', 'http3-header-timeout']);
  });

  it('sends GOAWAY after the keep-alive timeout, then closes', () => {
    for (const now of [0, 75_000, 75_500, 76_000]) fixture.connection.onClock(now);
    expect([fixture.quic.control.written.subarray(-3), fixture.quic.closeCode]).to.eql([
      frame(GOAWAY, varints(0)),
      undefined,
    ]);
    fixture.connection.onClock(76_500);
    expect([fixture.quic.closeCode, causes]).to.eql([ERROR.none, ['http3-keep-alive-timeout']]);
  });

  for (const [client, unacknowledged, finalAt] of [
    ['has acknowledged it', 0, 500],
    ['does not acknowledge it', 10, 3000],
  ] as const)
    it(`serves requests that cross GOAWAY for ${finalAt} ms if the client ${client}`, () => {
      const { connection, quic, seen } = fixture;
      connection.drain();
      expect(quic.control.written.subarray(-10).toString('hex')).to.equal('0708fffffffffffffffc');
      quic.control.unacknowledged = unacknowledged;
      for (const now of [0, finalAt - 1]) connection.onClock(now);
      const crossing = fixture.open([requestFrame('/', POST)]);
      connection.onClock(finalAt);
      expect(quic.control.written.subarray(-3)).to.eql(frame(GOAWAY, varints(4)));
      const late = fixture.open([requestFrame('/', POST)]);
      expect([seen.length, crossing.resetCode, late.resetCode]).to.eql([1, undefined, ERROR.requestRejected]);
    });

  it('has at most 100 requests open', () => {
    for (let count = 0; count < 110; count++) fixture.open([requestFrame('/')]);
    expect(fixture.seen).to.have.length(100);
  });

  it('delays the new requests of a client that only cancels, and keeps its open ones', () => {
    const open = fixture.open([requestFrame('/')]);
    const cancel = (count: number): void => {
      for (let index = 0; index < count; index++) fixture.open([requestFrame('/')]).isStopped = true;
    };
    fixture.connection.onClock(0);
    cancel(MAX_WASTED_REQUESTS + 500);
    const begun = fixture.seen.length;
    expect(begun).to.be.within(MAX_WASTED_REQUESTS, MAX_WASTED_REQUESTS + 2);
    expect([fixture.quic.closeCode, open.resetCode, causes]).to.eql([
      undefined,
      undefined,
      ['http3-reset-flood'],
    ]);
    for (const stream of fixture.quic.waiting) stream.isStopped = true;
    fixture.connection.onClock(1_000);
    fixture.connection.onActivity();
    expect(fixture.quic.waiting.length).to.be.within(395, 405);
  });

  it('never delays a client that cancels 90 requests a second', () => {
    for (let now = 0; now < 60_000; now += 500) {
      for (let index = 0; index < 45; index++) fixture.open([requestFrame('/')]).isStopped = true;
      fixture.connection.onClock(now);
    }
    expect([fixture.seen.length, causes]).to.eql([120 * 45, []]);
  });

  it('accepts any number of streams of reserved types', () => {
    for (let count = 0; count < 100; count++) fixture.open([varints(0x21)], false, true);
    expect(fixture.quic.closeCode).to.equal(undefined);
  });

  it('stops an upload that pauses after its response', () => {
    const stream = fixture.open([requestFrame('/', POST)], false);
    fixture.first.stream.sendHead(new PlainResponseHead(403), bodyOf('x'));
    for (const now of [0, 14_000]) fixture.connection.onClock(now);
    expect(causes).to.eql([]);
    fixture.connection.onClock(16_000);
    fixture.connection.onActivity();
    expect([stream.isReleased, causes]).to.eql([true, ['http3-linger-timeout']]);
  });

  for (const [status, limitMs] of [
    [403, 300_000],
    [413, 30_000],
  ] as const) {
    it(`stops an upload that goes on for ${limitMs} ms after a ${status}`, () => {
      const stream = fixture.open([requestFrame('/', POST)], false);
      fixture.first.stream.sendHead(new PlainResponseHead(status), bodyOf('x'));
      let now = -1_000;
      while (causes.length === 0 && now < 400_000) {
        stream.incoming.push(dataFrame('more'));
        fixture.connection.onActivity();
        fixture.connection.onClock((now += 1_000));
      }
      expect([now, causes]).to.eql([limitMs + 1_000, ['http3-linger-timeout']]);
    });
  }

  for (const [drainAt, isAbandoned] of [
    [5_000, true],
    [60_000, false],
  ] as const)
    it(`${isAbandoned ? 'sends no' : 'sends'} CONNECTION_CLOSE ${drainAt} ms after a large response`, () => {
      fixture.open([requestFrame('/')]);
      fixture.first.stream.sendHead(new PlainResponseHead(200), bodyOf('x'.repeat(500_000)));
      fixture.connection.onActivity();
      fixture.connection.onClock(0);
      fixture.connection.drain();
      for (const now of [drainAt, drainAt + 500, drainAt + 1000]) fixture.connection.onClock(now);
      expect([fixture.quic.isAbandoned, fixture.quic.closeCode]).to.eql([
        isAbandoned,
        isAbandoned ? undefined : ERROR.none,
      ]);
    });

  it('delivers the same body however frames and bytes are cut', async () => {
    const parts = fc.array(fc.tuple(fc.boolean(), fc.uint8Array({ maxLength: 200, size: 'max' })));
    await fc.assert(
      fc.property(parts, fc.array(fc.nat()), (payloads, positions) => {
        const own = new Fixture();
        const frames = payloads.map(([isData, bytes]) =>
          frame(isData ? 0 : 0x21 + 0x1f * 2 ** 32, Buffer.from(bytes)),
        );
        own.open(cut(Buffer.concat([requestFrame('/', POST), ...frames]), positions));
        expect(Buffer.concat(own.first.chunks)).to.eql(
          Buffer.concat(payloads.flatMap(([isData, bytes]) => (isData ? [bytes] : []))),
        );
        expect(own.first.events).to.eql(['end']);
      }),
    );
  });

  it('survives damaged streams, and ends each exchange at most once', async () => {
    const request = Buffer.concat([
      requestFrame('/a', { ...POST, 'x-a': 'b' }),
      dataFrame('body'),
      headersFrame({ a: 'b' }),
    ]);
    const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 4 });
    await fc.assert(
      fc.property(fc.boolean(), damage, fc.array(fc.nat()), (isControl, changes, positions) => {
        const own = new Fixture();
        const bytes = Buffer.from(
          isControl ? control(frame(GOAWAY, varints(8)), frame(0x21, request)) : request,
        );
        for (const [location, byte] of changes) bytes[location % bytes.length] = byte;
        own.open(cut(bytes, positions), true, isControl);
        own.connection.onClose();
        for (const { events } of own.seen)
          expect(events.join()).to.be.oneOf(['abort', 'end,abort', 'trailers,abort']);
      }),
      { numRuns: 2000 },
    );
  });
});
