import { expect } from 'chai';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import {
  DEFAULT_DOWNSTREAM_TIMEOUTS,
  Http1Worker,
} from '../../../../../src/engine/protocols/http1/http1-worker.js';
import { RawRequestHead } from '../../../../../src/engine/protocols/http1/raw-heads.js';
import { ResponseWriter } from '../../../../../src/engine/protocols/http1/response-writer.js';
import { BufferPool } from '../../../../../src/engine/transport/buffer-pool.js';
import { FAILED, PENDING, WRITTEN } from '../../../../../src/engine/transport/transport.js';
import { FakeConnection, roomy } from '../../../../support/engine/fake-connection.js';

function setUp(request: Partial<Pick<RawRequestHead, 'method' | 'minor' | 'upgrade'>> = {}) {
  const worker = new Http1Worker({
    runner: {
      begin: () => {
        throw new Error('no request is expected');
      },
      reject: () => undefined,
    },
    wheel: new TimerWheel(),
    buffers: new BufferPool(),
    timeouts: DEFAULT_DOWNSTREAM_TIMEOUTS,
    closed: () => undefined,
  });
  const transport = new FakeConnection();
  const writer = new ResponseWriter(worker, transport);
  writer.reset(Object.assign(new RawRequestHead(), { method: 'GET' }, request));
  return { worker, transport, writer };
}

const empty = (last = false): BodyChunk => new BodyChunk().clear(last);

function part(text: string, last = false, room = 0): BodyChunk {
  const { buffer, start, end } = roomy(text, room);
  const chunk = new BodyChunk().set(buffer, start, end, last);
  chunk.roomBefore = room;
  chunk.roomAfter = room;
  return chunk;
}

const ok = (length = -1, flat: string[] = []): PlainResponseHead =>
  new PlainResponseHead(200, new FieldList(flat), length);

const OK = 'HTTP/1.1 200 OK\r\n';
const CHUNKED = `${OK}transfer-encoding: chunked\r\n\r\n`;
/** More than the buffer for heads holds. */
const LARGE = 'x'.repeat(40_000);

describe('ResponseWriter', () => {
  describe('a body of known length', () => {
    for (const [what, room] of [
      ['behind the head', 0],
      ['with the head in its own buffer', 1024],
    ] as const) {
      it(`goes in one write, ${what}`, () => {
        const { transport, writer } = setUp();
        expect(writer.head(ok(), part('abc', true, room))).to.equal(WRITTEN);
        expect(transport.writes).to.deep.equal([`${OK}content-length: 3\r\n\r\nabc`]);
        expect(writer.done).to.equal(true);
      });
    }

    it('goes beside the head when it is large', () => {
      const { transport, writer } = setUp();
      writer.head(ok(), part(LARGE, true));
      expect(transport.writes).to.deep.equal([`${OK}content-length: 40000\r\n\r\n${LARGE}`]);
    });

    it('must be as long as announced', () => {
      expect(setUp().writer.head(ok(2), part('abc'))).to.equal(FAILED);
      expect(setUp().writer.head(ok(4), part('abc', true))).to.equal(FAILED);
      for (const [text, last] of [
        ['abcd', false],
        ['ab', true],
      ] as const) {
        const { writer } = setUp();
        expect(writer.head(ok(5), part('ab'))).to.equal(WRITTEN);
        expect(writer.data(part(text, last))).to.equal(FAILED);
        expect(writer.done).to.equal(false);
      }
    });

    it('may end with an empty part, or with trailers that are left out', () => {
      const { transport, writer } = setUp();
      writer.head(ok(2), part('ab'));
      expect(writer.data(empty(true))).to.equal(WRITTEN);
      expect(writer.done).to.equal(true);
      expect(transport.writes).to.have.length(1);

      const other = setUp();
      other.writer.head(ok(2), part('ab'));
      expect(other.writer.trailers(new FieldList(['x-sum', '1']))).to.equal(WRITTEN);
      expect(other.transport.text).not.to.contain('x-sum');
    });

    it('is broken by trailers that come too early', () => {
      const { writer } = setUp();
      writer.head(ok(5), part('ab'));
      expect(writer.trailers(new FieldList())).to.equal(FAILED);
    });

    it('is empty', () => {
      const { transport, writer } = setUp();
      writer.head(ok(), empty(true));
      expect(transport.writes).to.deep.equal([`${OK}content-length: 0\r\n\r\n`]);
    });
  });

  describe('a body in chunks', () => {
    for (const room of [0, 1024]) {
      it(`is framed with ${room} bytes of room`, () => {
        const { transport, writer } = setUp();
        writer.head(ok(), part('abc', false, room));
        expect(transport.writes).to.deep.equal([`${CHUNKED}3\r\nabc\r\n`]);
        writer.data(part('x'.repeat(20), false, room));
        writer.data(empty());
        expect(writer.done).to.equal(false);
        writer.data(part('de', true, room));
        expect(writer.done).to.equal(true);
        expect(transport.writes.slice(1)).to.deep.equal([
          `14\r\n${'x'.repeat(20)}\r\n`,
          '2\r\nde\r\n0\r\n\r\n',
        ]);
      });
    }

    it('is not copied when it is large', () => {
      const { transport, writer } = setUp();
      writer.head(ok(), part(LARGE));
      expect(transport.text).to.equal(`${CHUNKED}9c40\r\n${LARGE}\r\n`);
      expect(writer.data(part(LARGE, true))).to.equal(WRITTEN);
      expect(transport.text).to.equal(`${CHUNKED}${`9c40\r\n${LARGE}\r\n`.repeat(2)}0\r\n\r\n`);
      transport.outcome = PENDING;
      expect(writer.data(part(LARGE, true))).to.equal(PENDING);
      expect(writer.pending).to.equal(true);
    });

    it('ends with an empty part', () => {
      const { transport, writer } = setUp();
      writer.head(ok(), empty());
      expect(writer.data(empty(true))).to.equal(WRITTEN);
      expect(transport.writes).to.deep.equal([CHUNKED, '0\r\n\r\n']);
    });

    it('ends with trailers, also large ones', () => {
      const { transport, writer } = setUp();
      writer.head(ok(), part('a'));
      writer.trailers(new FieldList(['x-sum', '1']));
      expect(transport.text).to.equal(`${CHUNKED}1\r\na\r\n0\r\nx-sum: 1\r\n\r\n`);

      const other = setUp();
      other.writer.head(ok(), part('a'));
      expect(other.writer.trailers(new FieldList(['x-sum', LARGE]))).to.equal(WRITTEN);
      expect(other.transport.text).to.equal(`${CHUNKED}1\r\na\r\n0\r\nx-sum: ${LARGE}\r\n\r\n`);
    });
  });

  it('ends what an HTTP/1.0 client cannot measure with the connection', () => {
    const { transport, writer } = setUp({ minor: 0 });
    writer.head(ok(), part('ab'));
    writer.data(empty());
    writer.data(part('cd', true));
    expect(transport.writes).to.deep.equal([`${OK}connection: close\r\n\r\nab`, 'cd']);
    expect(writer.close).to.equal(true);
    expect(writer.done).to.equal(true);
  });

  it('sends no body where none is allowed', () => {
    const { transport, writer } = setUp({ method: 'HEAD' });
    writer.head(ok(3, ['content-length', '3']), part('abc', true));
    expect(writer.data(part('abc', true))).to.equal(WRITTEN);
    expect(writer.trailers(new FieldList(['x-sum', '1']))).to.equal(WRITTEN);
    expect(transport.text).to.equal(`${OK}content-length: 3\r\n\r\n`);
    for (const status of [204, 304]) {
      const other = setUp();
      other.writer.head(new PlainResponseHead(status, new FieldList(), -1), part('abc', true));
      expect(other.transport.text)
        .to.match(/\r\n\r\n$/)
        .and.not.contain('abc');
    }
  });

  it('takes the length away from a 204', () => {
    const { transport, writer } = setUp();
    writer.head(new PlainResponseHead(204, new FieldList(['content-length', '0']), 0), empty(true));
    expect(transport.text).to.equal('HTTP/1.1 204 No Content\r\n\r\n');
  });

  it('opens a tunnel whose bytes go bare', () => {
    const { transport, writer } = setUp({ upgrade: 'echo' });
    writer.head(new PlainResponseHead(101), part('hi'));
    writer.data(part('there'));
    expect(transport.text).to.equal(
      'HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\nhithere',
    );
  });

  it('writes a large head elsewhere, and refuses one that is beyond all measure', () => {
    const { transport, writer } = setUp();
    expect(writer.head(ok(0, ['x-a', LARGE]), empty(true))).to.equal(WRITTEN);
    expect(transport.text).to.contain(LARGE);
    expect(setUp().writer.head(ok(0, ['x-a', LARGE.repeat(5)]), empty(true))).to.equal(FAILED);
  });

  it('gives up the head buffer when the transport keeps it', () => {
    const { worker, transport, writer } = setUp();
    const { scratch } = worker;
    writer.head(ok(5), part('a'));
    expect(worker.scratch).to.equal(scratch);
    transport.outcome = PENDING;
    expect(writer.data(part('b'))).to.equal(PENDING);
    expect(worker.scratch).to.equal(scratch);
    const other = setUp();
    const before = other.worker.scratch;
    other.transport.outcome = PENDING;
    expect(other.writer.head(ok(5), part('a'))).to.equal(PENDING);
    const { length } = other.transport.text;
    expect(other.worker.scratch.buffer, 'the memory behind it stays in use').to.equal(before.buffer);
    expect(other.worker.scratch.byteOffset).to.equal(before.byteOffset + length);
    for (let i = 0; i < 1_000; i++) {
      other.writer.head(ok(5), part('a'));
      expect(other.worker.scratch.length).to.equal(before.length);
    }
    expect(other.worker.scratch.buffer).not.to.equal(before.buffer);
  });

  it('gives back what it kept when everything was taken', () => {
    const { worker, transport, writer } = setUp();
    const pinned = worker.buffers.acquire(worker);
    const taken = worker.buffers.acquire(worker);
    writer.head(ok(3), new BodyChunk().setPooled(pinned, 100, 101, false));
    expect(writer.data(new BodyChunk().setPooled(taken, 100, 102, true))).to.equal(WRITTEN);
    transport.outcome = PENDING;
    writer.reset(new RawRequestHead());
    writer.head(ok(3), new BodyChunk().setPooled(pinned, 100, 101, false));
    writer.drained();
    writer.data(new BodyChunk().setPooled(pinned, 100, 102, true));
    expect(writer.pending).to.equal(true);
    expect(pinned.owner).to.equal(writer);
    const { full } = pinned;
    writer.drained();
    writer.drained();
    expect(writer.pending).to.equal(false);
    expect(full, 'released').to.have.length(0);
    expect(taken.owner).to.equal(worker);
  });

  describe('interim responses', () => {
    const hints = new PlainResponseHead(103, new FieldList(['link', '</a>']));

    it('go before the head', () => {
      const { transport, writer } = setUp();
      writer.continue();
      writer.informational(hints);
      expect(transport.writes).to.deep.equal([
        'HTTP/1.1 100 Continue\r\n\r\n',
        'HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n',
      ]);
    });

    it('are left out when it is too late, for HTTP/1.0 and when they are too large', () => {
      const late = setUp();
      late.writer.head(ok(0), empty(true));
      late.writer.informational(hints);
      late.writer.continue();
      expect(late.transport.writes).to.have.length(1);
      const old = setUp({ minor: 0 });
      old.writer.informational(hints);
      const large = setUp();
      large.writer.informational(new PlainResponseHead(103, new FieldList(['link', LARGE])));
      expect([...old.transport.writes, ...large.transport.writes]).to.deep.equal([]);
    });
  });

  it('refuses what is no request and closes', () => {
    const { transport, writer } = setUp({ method: 'HEAD', minor: 0 });
    writer.refuse('request-malformed');
    expect(transport.text)
      .to.match(/^HTTP\/1\.1 400 Bad Request\r\n/)
      .and.contain('connection: close\r\n')
      .and.match(/400 Bad Request\n$/);
    expect(writer.done).to.equal(true);
  });
});
