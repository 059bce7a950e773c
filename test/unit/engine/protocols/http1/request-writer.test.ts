import { expect } from 'chai';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainRequestHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { Http1UpstreamWorker } from '../../../../../src/engine/protocols/http1/http1-upstream-worker.js';
import { RequestWriter } from '../../../../../src/engine/protocols/http1/request-writer.js';
import { BufferPool } from '../../../../../src/engine/transport/buffer-pool.js';
import { FAILED, PENDING, WRITTEN } from '../../../../../src/engine/transport/transport.js';
import { FakeConnection, roomy } from '../../../../support/engine/fake-connection.js';
import { ONLY_CONNECTING } from '../../../../support/engine/connecting-transport.js';

function setUp() {
  const worker = new Http1UpstreamWorker({
    transport: {
      ...ONLY_CONNECTING,
      connect: () => transport,
    },
    wheel: new TimerWheel(),
    counters: [] as never, // counts of these connections are not asked for
    buffers: new BufferPool(),
  });
  const transport = new FakeConnection();
  const writer = new RequestWriter(worker, false);
  writer.attach(transport);
  return { worker, transport, writer };
}

function connected() {
  const set = setUp();
  set.writer.flush();
  return set;
}

function head(contentLength: number, flat: string[] = [], upgrade = ''): PlainRequestHead {
  const fields = new FieldList(flat);
  return new PlainRequestHead({
    method: 'POST',
    scheme: 'http',
    authority: 'a.test',
    path: '/x',
    fields,
    contentLength,
    upgrade,
  });
}

function part(text: string, last = false, room = 0): BodyChunk {
  const { buffer, start, end } = roomy(text, room);
  const chunk = new BodyChunk().set(buffer, start, end, last);
  chunk.roomBefore = room;
  chunk.roomAfter = room;
  return chunk;
}

const LARGE = 'x'.repeat(140_000);
const bodyOf = (text: string): string => text.slice(text.indexOf('\r\n\r\n') + 4);

describe('RequestWriter', () => {
  for (const [length, ending] of [
    [2, 'ab'],
    [-1, '2\r\nab\r\n0\r\n\r\n'],
  ] as const)
    it(`writes nothing after the end of a body of length ${length}`, () => {
      const { transport, writer } = connected();
      writer.begin(head(length), part('ab', true));
      expect(writer.data(part('cd'))).to.equal(FAILED);
      writer.data(part('', true));
      writer.trailers(new FieldList(['x-sum', '1']));
      expect(bodyOf(transport.text)).to.equal(ending);
    });

  it('ends the connection rather than exceed the announced length', () => {
    const { transport, writer } = connected();
    writer.begin(head(3), part('ab'));
    expect(writer.data(part('cd', true))).to.equal(FAILED);
    expect([bodyOf(transport.text), transport.calls.at(-1)]).to.eql(['ab', 'destroy']);
  });

  it('queues until the connection is there', () => {
    const { transport, writer } = setUp();
    expect(writer.begin(head(4), part('ab'))).to.equal(PENDING);
    expect(writer.data(part('cd', true))).to.equal(PENDING);
    expect(transport.writes).to.deep.equal([]);
    writer.flush();
    expect(transport.writes).to.have.length(1);
    expect(transport.text)
      .to.match(/^POST \/x HTTP\/1\.1\r\n/)
      .and.contain('host: a.test\r\n');
    expect(bodyOf(transport.text)).to.equal('abcd');
    expect([writer.done, writer.pending]).to.deep.equal([true, false]);
  });

  it('queues nothing when it is not even begun', () => {
    const { transport, writer } = setUp();
    writer.flush();
    expect(transport.writes).to.deep.equal([]);
  });

  it('writes chunks, with and without room around them', () => {
    for (const room of [0, 64]) {
      const { transport, writer } = connected();
      writer.begin(head(-1), part('', false));
      writer.data(part('abc', false, room));
      expect(writer.data(part(''))).to.equal(WRITTEN);
      writer.data(part('d', true, room));
      expect(transport.text).to.contain('transfer-encoding: chunked\r\n');
      expect(bodyOf(transport.text)).to.equal('3\r\nabc\r\n1\r\nd\r\n0\r\n\r\n');
    }
  });

  it('ends chunks with an empty part', () => {
    const { transport, writer } = connected();
    writer.begin(head(-1), part('a'));
    expect(writer.data(part('', true))).to.equal(WRITTEN);
    expect(bodyOf(transport.text)).to.equal('1\r\na\r\n0\r\n\r\n');
  });

  it('writes a large first part behind the head', () => {
    const { transport, writer } = connected();
    writer.begin(head(LARGE.length), part(LARGE, true));
    expect(transport.writes).to.have.length(2);
    expect(bodyOf(transport.text)).to.equal(LARGE);
    expect(writer.done).to.equal(true);
  });

  it('ends with trailers, unless the body has a length', () => {
    for (const [length, value, ending] of [
      [-1, '1', '1\r\na\r\n0\r\nx-sum: 1\r\n\r\n'],
      [1, '1', 'a'],
    ] as const) {
      const { transport, writer } = connected();
      writer.begin(head(length), part('a'));
      writer.trailers(new FieldList(['x-sum', value]));
      expect(bodyOf(transport.text)).to.equal(ending);
      expect(writer.done).to.equal(true);
    }
  });

  it('closes the connection instead of omitting trailers that are too large', () => {
    const { transport, writer } = connected();
    writer.begin(head(-1), part('a'));
    writer.trailers(new FieldList(['x-sum', LARGE]));
    expect(bodyOf(transport.text)).to.equal('1\r\na\r\n');
    expect(transport.calls).to.deep.equal(['destroy']);
  });

  it('sends a chunk whole that is larger than the scratch buffer', () => {
    const text = '0123456789'.repeat(30_000);
    const expected = `${text.length.toString(16)}\r\n${text}\r\n0\r\n\r\n`;
    const [withHead, later] = [connected(), connected()];
    withHead.writer.begin(head(-1), part(text, true));
    later.writer.begin(head(-1), part(''));
    later.writer.data(part(text, true));
    expect([withHead, later].map(({ transport }) => bodyOf(transport.text) === expected)).to.eql([
      true,
      true,
    ]);
  });

  it('does not leave the buffer of a large first chunk to a pending write', () => {
    const { transport, writer } = connected();
    const pending: Buffer[] = [];
    transport.write = (bytes) => {
      pending.push(bytes);
      return PENDING;
    };
    const first = part('a'.repeat(140_000));
    writer.begin(head(200_000), first);
    first.buffer.fill('b');
    expect(pending.at(-1)?.equals(Buffer.alloc(140_000, 'a'))).to.equal(true);
  });

  it('refuses a head that is beyond all measure', () => {
    const { transport, writer } = connected();
    expect(writer.begin(head(0, ['x-a', LARGE]), part('', true))).to.equal(FAILED);
    expect(transport.writes).to.deep.equal([]);
  });

  it('gives up the head buffer when the transport keeps it', () => {
    const { worker, transport, writer } = connected();
    const { scratch } = worker;
    transport.outcome = PENDING;
    expect(writer.begin(head(0), part('', true))).to.equal(PENDING);
    expect(writer.pending).to.equal(true);
    expect(worker.scratch.byteOffset, 'the memory behind it stays in use').to.equal(transport.text.length);
    expect(worker.scratch.buffer).to.equal(scratch.buffer);
    const waiting = setUp();
    const before = waiting.worker.scratch;
    waiting.writer.begin(head(0), part('', true));
    expect(waiting.worker.scratch, 'a copy is queued').to.equal(before);
  });

  it('writes a tunnel bare', () => {
    const { transport, writer } = connected();
    writer.begin(head(-1, [], 'websocket'), part(''));
    expect(transport.text)
      .to.contain('upgrade: websocket\r\n')
      .and.match(/sec-websocket-key: [\w+/]{22}==\r\n/);
    writer.beginTunnel();
    expect(writer.done).to.equal(false);
    const { length } = transport.writes;
    writer.data(part('abc'));
    expect(writer.data(part('', true))).to.equal(WRITTEN);
    expect(transport.writes.slice(length)).to.deep.equal(['abc']);
    expect(writer.done).to.equal(true);
  });
});
