import { expect } from 'chai';
import type { DownstreamContext } from '../../../../../src/engine/pipeline/exchange/downstream/downstream.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import {
  DEFAULT_DOWNSTREAM_TIMEOUTS,
  Http1Worker,
} from '../../../../../src/engine/protocols/http1/http1-worker.js';
import {
  AWAITING_HEAD,
  BAD_REQUEST,
  BODY,
  BROKEN_BODY,
  DISCARDED,
  DISCARDING,
  ENDLESS,
  HEAD_BEGUN,
  NO_HTTP,
  NOTHING,
  PREFACE,
  REQUEST,
  RequestReader,
  SERVING,
  type ReadEvent,
} from '../../../../../src/engine/protocols/http1/request-reader.js';
import { BufferPool } from '../../../../../src/engine/transport/buffer-pool.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';

function setUp() {
  const transport = new FakeConnection();
  const worker = new Http1Worker({
    runner: {} as never, // nothing is run here
    wheel: new TimerWheel(),
    buffers: new BufferPool(),
    timeouts: DEFAULT_DOWNSTREAM_TIMEOUTS,
    http2: () => undefined,
    closed: () => undefined,
  });
  const reader = new RequestReader(worker, transport, { secure: false, trusted: false } as DownstreamContext);
  reader.buffer.share();
  /** Events until there is none, each with the payload that came. */
  const drain = (mayBegin = true): (ReadEvent | string)[] => {
    const seen: (ReadEvent | string)[] = [];
    let event: ReadEvent;
    do {
      event = reader.next(mayBegin);
      seen.push(event);
      if (event === REQUEST || event === BODY) seen.push(worker.chunk.view().toString('latin1'));
    } while (event > NOTHING);
    reader.pause();
    return seen;
  };
  let mayBegin = true;
  let seen: (ReadEvent | string)[] = [];
  transport.handler = {
    ...transport.handler,
    onRead: (buffer, length) => {
      reader.buffer.locate(buffer, length);
      seen = drain(mayBegin);
    },
  };
  const read = (text: string, may = true): (ReadEvent | string)[] => {
    mayBegin = may;
    transport.receive(text);
    return seen;
  };
  /** Goes on with what was kept. */
  const goOn = (): (ReadEvent | string)[] => {
    reader.buffer.locateAhead();
    return drain();
  };
  return { reader, transport, worker, read, goOn };
}

const GET = 'GET / HTTP/1.1\r\nhost: a.test\r\n\r\n';
const post = (fields: string): string => `POST / HTTP/1.1\r\nhost: a.test\r\n${fields}\r\n\r\n`;

describe('RequestReader', () => {
  it('does not read the next request into the buffer that a backend still sends the body from', () => {
    const { reader, worker, read } = setUp();
    read(post('content-length: 4'));
    reader.buffer.take();
    const next = reader.next.bind(reader);
    // The exchange returns `PENDING` for the chunk.
    reader.next = (mayBegin) => {
      const event = next(mayBegin);
      if (event === BODY) reader.buffer.borrowed = true;
      return event;
    };
    read('body');
    const pending = worker.chunk.view();
    read(GET);
    expect(pending.toString()).to.equal('body');
  });

  it('keeps what comes ahead of its turn', () => {
    const { reader, read, goOn } = setUp();
    expect(read(GET + GET)).to.deep.equal([REQUEST, '', NOTHING]);
    expect(reader.phase).to.equal(SERVING);
    expect(reader.buffer.ahead?.toString()).to.equal(GET);
    reader.phase = AWAITING_HEAD;
    expect(goOn()).to.deep.equal([REQUEST, '', NOTHING]);
    expect(reader.buffer.ahead).to.equal(undefined);
  });

  it('begins no request while the response before it has not left', () => {
    const { read, goOn } = setUp();
    expect(read(GET, false)).to.deep.equal([NOTHING]);
    expect(goOn()).to.deep.equal([REQUEST, '', NOTHING]);
  });

  it('puts a head together wherever it is cut, behind an empty line too', () => {
    const text = `\r\n${GET}`;
    for (let at = 1; at < text.length; at++) {
      const { read } = setUp();
      expect(read(text.slice(0, at)), `cut at ${at}`).to.deep.equal([at > 2 ? HEAD_BEGUN : NOTHING]);
      expect(read(text.slice(at)), `cut at ${at}`).to.deep.equal([REQUEST, '', NOTHING]);
    }
  });

  it('skips a limited number of empty lines, and takes one without CR for irregular', () => {
    for (const [lines, event, irregular] of [
      ['\r\n'.repeat(32), REQUEST, false],
      ['\r\n\n', REQUEST, true],
      ['\r\n'.repeat(33), BAD_REQUEST, false],
    ] as const) {
      const { reader, read } = setUp();
      expect([read(lines + GET)[0], reader.irregular]).to.deep.equal([event, irregular]);
    }
  });

  it('finds the end of a slowly arriving head in a read that ends within the body', () => {
    const { read } = setUp();
    const head = post('content-length: 1');
    for (const byte of head.slice(0, -1)) read(byte);
    expect(read('\na')).to.deep.equal([REQUEST, 'a', NOTHING]);
  });

  it('reads no request after a discarded body with irregular chunks', () => {
    const { reader, read } = setUp();
    read(post('transfer-encoding: chunked'));
    reader.discard();
    expect(read(`0 \r\n\r\n${GET}`)).to.deep.equal([ENDLESS, NOTHING]);
  });

  it('tells once that a head has begun', () => {
    const { read } = setUp();
    expect(read('GET / ')).to.deep.equal([HEAD_BEGUN]);
    expect(read('HTTP/1.1\r\n')).to.deep.equal([NOTHING]);
    expect(read('host: a.test\r\n\r\n')).to.deep.equal([REQUEST, '', NOTHING]);
  });

  it('cuts the body, unless it is held or borrowed', () => {
    const { reader, read, goOn } = setUp();
    expect(read(`${post('content-length: 4')}a`)).to.deep.equal([REQUEST, 'a', NOTHING]);
    reader.held = true;
    expect(read('b')).to.deep.equal([NOTHING]);
    reader.resume();
    reader.buffer.borrowed = true;
    expect(goOn()).to.deep.equal([NOTHING]);
    expect(read('c')).to.deep.equal([NOTHING]);
    reader.resume();
    expect(goOn()).to.deep.equal([BODY, 'bc', NOTHING]);
    expect(read(`d${GET}`)).to.deep.equal([BODY, 'd', NOTHING]);
    expect(reader.buffer.ahead?.toString()).to.equal(GET);
  });

  it('holds a body whose client waits to be told to send it', () => {
    const { reader, read } = setUp();
    read(post('content-length: 1\r\nexpect: 100-continue'));
    expect([reader.continueDue, reader.held, reader.flows]).to.deep.equal([true, true, false]);
    const impatient = setUp();
    impatient.read(`${post('content-length: 2\r\nexpect: 100-continue')}a`);
    expect([impatient.reader.continueDue, impatient.reader.held]).to.deep.equal([false, false]);
  });

  it('drops the rest of a body, up to a limit', () => {
    const { reader, read } = setUp();
    read(post('content-length: 3'));
    expect(reader.isRestLong).to.equal(false);
    reader.discard();
    expect(read('ab')).to.deep.equal([NOTHING]);
    expect(reader.phase).to.equal(DISCARDING);
    expect(read('c')).to.deep.equal([DISCARDED, NOTHING]);
    const long = setUp();
    long.read(post('content-length: 300000'));
    expect(long.reader.isRestLong).to.equal(true);
    long.reader.discard();
    const seen = Array.from({ length: 5 }, () => long.read('x'.repeat(60_000))[0]);
    expect(seen).to.deep.equal([NOTHING, NOTHING, NOTHING, NOTHING, ENDLESS]);
  });

  it('reports what it refuses', () => {
    for (const [text, event, problem] of [
      [`${GET.slice(0, -2)}bad field\r\n\r\n`, BAD_REQUEST, 'header-name-invalid'],
      [`${post('transfer-encoding: chunked')}zz\r\n`, BAD_REQUEST, 'chunk-invalid'],
      ['INVALID CONNECTION PREFACE\r\n\r\n', NO_HTTP, 'request-line-invalid'],
    ] as const) {
      const { reader, read } = setUp();
      expect(read(text)[0], text).to.equal(event);
      expect(reader.problem).to.equal(problem);
    }
    const later = setUp();
    later.read(`${post('transfer-encoding: chunked')}1\r\na\r\n`);
    expect(later.read('zz\r\n')).to.deep.equal([BROKEN_BODY, NOTHING]);
  });

  it('knows HTTP/2 before the first request only', () => {
    const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
    const first = setUp();
    first.transport.handler = {
      ...first.transport.handler,
      onRead: (buffer, length) => {
        first.reader.buffer.locate(buffer, length);
        expect(first.reader.next(true)).to.equal(PREFACE);
        expect(first.reader.buffer.takeRest().toString()).to.equal(preface);
        expect(first.reader.next(true)).to.equal(NOTHING);
      },
    };
    first.transport.receive(preface);
    const second = setUp();
    second.read(GET);
    second.reader.phase = AWAITING_HEAD;
    expect(second.read(preface)[0]).to.equal(BAD_REQUEST);
  });

  it('reads while somebody wants it', () => {
    const { reader, transport, read } = setUp();
    reader.setReading();
    read(GET);
    for (const length of [60_000, 10_000]) read('x'.repeat(length));
    reader.setReading();
    expect(transport.calls, 'so much ahead').to.deep.equal(['resume', 'pause']);
    reader.linger();
    reader.setReading();
    expect(transport.calls).to.deep.equal(['resume', 'pause', 'resume']);
    reader.leave();
    reader.setReading();
    expect(transport.calls).to.have.length(3);
  });
});
