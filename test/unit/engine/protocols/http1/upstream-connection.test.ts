import { expect } from 'chai';
import { PlainRequestHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { ANY, type UpstreamHandler } from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import { Http1UpstreamConnection } from '../../../../../src/engine/protocols/http1/upstream-connection.js';
import { Http1UpstreamWorker } from '../../../../../src/engine/protocols/http1/http1-upstream-worker.js';
import { BufferPool, type PooledBuffer } from '../../../../../src/engine/transport/buffer-pool.js';
import {
  FAILED,
  PENDING,
  WRITTEN,
  type WriteOutcome,
} from '../../../../../src/engine/transport/transport.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';
import { reportedCauses } from '../../../../support/reported-causes.js';
import { ONLY_CONNECTING } from '../../../../support/engine/connecting-transport.js';

/** Records what it receives and responds as configured. */
class Recorder implements UpstreamHandler {
  readonly received: string[] = [];
  outcome: WriteOutcome = WRITTEN;
  pooled: PooledBuffer | undefined;
  /** Runs within the call that brings the head. */
  atHead: () => void = () => undefined;

  onUpstreamInformational(head: { status: number }): void {
    this.received.push(`interim ${head.status}`);
    this.atHead();
  }

  onUpstreamHead(head: { status: number }, chunk: BodyChunk): WriteOutcome {
    this.received.push(`head ${head.status}`);
    this.atHead();
    return this.onUpstreamData(chunk);
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    this.received.push(`data ${chunk.view().toString('latin1')}${chunk.last ? '.' : ''}`);
    this.pooled = chunk.pooled;
    return this.outcome;
  }

  onUpstreamTrailers(): void {
    this.received.push('trailers');
  }

  onUpstreamDrain(): void {
    this.received.push('drain');
  }

  onUpstreamFailure({ kind, detail }: { kind: string; detail: string }): void {
    this.received.push(`failure ${kind}: ${detail}`);
  }
}

interface RequestOptions {
  readonly method?: string;
  readonly upgrade?: string;
  readonly body?: string;
  readonly last?: boolean;
  readonly contentLength?: number;
}

function setUp(request: RequestOptions = {}, connect = true) {
  const socket = new FakeConnection();
  const worker = new Http1UpstreamWorker({
    transport: { ...ONLY_CONNECTING, connect: () => socket },
    wheel: new TimerWheel(),
    counters: new Float64Array(16),
    buffers: new BufferPool(),
  });
  const pool: string[] = [];
  const connection = new Http1UpstreamConnection(
    worker,
    {
      isSingleUse: false,
      onIdle: () => pool.push('idle'),
      onKept: () => pool.push('kept'),
      onDropped: () => pool.push('dropped'),
      onGone: () => pool.push('gone'),
      onSilent: () => undefined,
      kindOf: (error) => (error?.code.startsWith('ERR_TLS') === true ? 'tls' : 'connect'),
    },
    { address: '127.0.0.1', port: 1 },
  );
  connection.connect((handler) => Object.assign(socket, { handler }));
  const begin = (options: RequestOptions = request): Recorder => {
    const { method = 'GET', upgrade = '', body = '', last = true, contentLength = body.length } = options;
    const handler = new Recorder();
    const head = new PlainRequestHead({
      method,
      upgrade,
      contentLength,
      scheme: 'http',
      authority: 'a.test',
      path: '/',
    });
    const bytes = Buffer.from(body);
    connection.begin(
      { head, chunk: new BodyChunk().set(bytes, 0, bytes.length, last), reuse: ANY, namespace: undefined },
      handler,
    );
    return handler;
  };
  const handler = begin();
  if (connect) connection.onConnect();
  return { socket, worker, pool, connection, handler, begin };
}

const OK = 'HTTP/1.1 200 OK\r\n';

describe('Http1UpstreamConnection', () => {
  it('serves one request after the other', () => {
    const { socket, pool, connection, handler, begin } = setUp();
    socket.receive(`${OK}content-length: 2\r\n\r\nab`);
    expect(handler.received).to.deep.equal(['head 200', 'data ab.']);
    expect(pool).to.deep.equal(['idle']);
    const second = begin();
    expect(connection.reused).to.equal(true);
    socket.receive(`${OK}content-length: 0\r\nconnection: close\r\n\r\n`);
    expect(second.received).to.deep.equal(['head 200', 'data .']);
    expect(pool.slice(1)).to.deep.equal(['gone']);
  });

  it('puts a head together that comes in parts', () => {
    const { socket, handler } = setUp();
    for (const text of ['HTT', 'P/1.1 200 OK\r\ncontent-', 'length: 1\r\n', '\r\na']) socket.receive(text);
    expect(handler.received).to.deep.equal(['head 200', 'data a.']);
  });

  describe('interim responses', () => {
    it('are passed on, except 100, wherever they are cut', () => {
      const { socket, handler } = setUp();
      socket.receive('HTTP/1.1 100 Continue\r\n\r\n');
      socket.receive('HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 1');
      socket.receive('03 Early Hints\r\n\r\n');
      socket.receive(`${OK}content-length: 0\r\n\r\n`);
      expect(handler.received).to.deep.equal(['interim 103', 'interim 103', 'head 200', 'data .']);
    });

    it('are not borne without end', () => {
      const { socket, handler } = setUp();
      socket.receive('HTTP/1.1 103 Early Hints\r\n\r\n'.repeat(40));
      expect(handler.received.filter((line) => line === 'interim 103')).to.have.length(32);
      expect(handler.received.at(-1)).to.equal(
        'failure protocol: the backend sent more than 32 interim responses',
      );
    });

    it('may make the handler give up', () => {
      const { socket, connection, handler, pool } = setUp();
      handler.atHead = () => {
        connection.abort();
      };
      socket.receive(`HTTP/1.1 103 Early Hints\r\n\r\n${OK}content-length: 0\r\n\r\n`);
      expect(handler.received).to.deep.equal(['interim 103']);
      expect(pool).to.deep.equal(['gone']);
    });
  });

  describe('fails', () => {
    for (const [what, texts, failure] of [
      ['a head that is none', ['nonsense\r\n\r\n'], /^failure protocol: ./],
      ['a head without end', Array.from({ length: 3 }, () => 'x'.repeat(30_000)), /^failure protocol: ./],
      ['an upgrade unasked', ['HTTP/1.1 101 Switching Protocols\r\n\r\n'], /unrequested upgrade/],
      [
        'a chunk in the first read',
        [`${OK}transfer-encoding: chunked\r\n\r\nzz\r\n`],
        /^failure protocol: ./,
      ],
      [
        'a chunk in a later read',
        [`${OK}transfer-encoding: chunked\r\n\r\n1\r\na\r\n`, 'zz\r\n'],
        /^failure protocol: ./,
      ],
    ] as const) {
      it(`by ${what}`, () => {
        const { socket, handler, pool } = setUp();
        for (const text of texts) if (!pool.includes('gone')) socket.receive(text);
        expect(handler.received.at(-1)).to.match(failure);
        expect(pool).to.deep.equal(['gone']);
      });
    }

    it('by a head that is larger than allowed', () => {
      const { socket, handler } = setUp();
      socket.receive(`${OK}x-a: `);
      for (let kib = 0; kib < 127; kib++) socket.receive('x'.repeat(1024));
      expect(handler.received).to.deep.equal([]);
      socket.receive('x'.repeat(2048));
      expect(handler.received).to.have.length(1);
      expect(handler.received[0]).to.match(/^failure protocol: .*(large|long)/);
    });

    for (const [before, ended, closed] of [
      ['', 'early: the backend closed the connection before responding', 'early: ECONNRESET'],
      [
        'HTTP/1.1 200',
        'protocol: the backend closed the connection during the response headers',
        'truncated: ECONNRESET',
      ],
      [
        `${OK}content-length: 5\r\n\r\nab`,
        'truncated: the backend closed the connection during the response',
        'truncated: ECONNRESET',
      ],
      [
        `${OK}transfer-encoding: chunked\r\n\r\n`,
        'truncated: the backend closed the connection during the response',
        'truncated: ECONNRESET',
      ],
    ] as const) {
      it(`by an end after ${JSON.stringify(before)}`, () => {
        const orderly = setUp();
        if (before !== '') orderly.socket.receive(before);
        orderly.connection.onEnd();
        expect(orderly.handler.received.at(-1)).to.equal(`failure ${ended}`);
        const { length } = orderly.handler.received;
        orderly.connection.onClose(undefined);
        expect(orderly.handler.received).to.have.length(length);

        const broken = setUp();
        if (before !== '') broken.socket.receive(before);
        broken.connection.onClose({ code: 'ECONNRESET', message: 'reset' });
        expect(broken.handler.received.at(-1)).to.equal(`failure ${closed}`);
      });
    }

    it('by a connection that is not made', () => {
      for (const [error, failure] of [
        [undefined, 'failure connect: closed'],
        [{ code: 'ECONNREFUSED', message: 'refused' }, 'failure connect: refused'],
        [{ code: 'ERR_TLS_CERT', message: 'not for this name' }, 'failure tls: not for this name'],
      ] as const) {
        const { connection, handler } = setUp({}, false);
        connection.onClose(error);
        expect(handler.received).to.deep.equal([failure]);
      }
    });

    it('when the gateway closes its connections', () => {
      const busy = setUp();
      busy.connection.close();
      expect(busy.handler.received).to.deep.equal([
        'failure truncated: the gateway is closing its connections',
      ]);
      const idle = setUp();
      idle.socket.receive(`${OK}content-length: 0\r\n\r\n`);
      idle.connection.close();
      idle.connection.close();
      expect(idle.pool).to.deep.equal(['idle', 'gone']);
      idle.connection.onConnect();
      expect(idle.socket.calls.filter((call) => call === 'resume')).to.have.length(1);
    });
  });

  it('takes the end of the connection for the end of a body without length', () => {
    const { socket, connection, handler, pool } = setUp();
    socket.receive(`${OK}\r\nab`);
    socket.receive('cd');
    connection.onEnd();
    expect(handler.received).to.deep.equal(['head 200', 'data ab', 'data cd', 'data .']);
    expect(pool).to.deep.equal(['gone']);
  });

  it('expects no body after HEAD, 204 and 304', () => {
    for (const [method, status] of [
      ['HEAD', '200 OK'],
      ['GET', '204 No Content'],
      ['GET', '304 Not Modified'],
    ] as const) {
      const { socket, handler, pool } = setUp({ method });
      socket.receive(`HTTP/1.1 ${status}\r\ncontent-length: 5\r\n\r\n`);
      expect(handler.received.at(-1)).to.equal('data .');
      expect(pool).to.deep.equal(['idle']);
    }
  });

  it('is not used again after a byte too many', () => {
    const { socket, handler, pool } = setUp();
    socket.receive(`${OK}content-length: 2\r\n\r\nabc`);
    expect(handler.received).to.deep.equal(['head 200', 'data ab.']);
    expect(pool).to.deep.equal(['gone']);
  });

  it('is a transfer in progress while its response moves, or waits for a slow client', () => {
    const { socket, connection, handler } = setUp();
    socket.kernel = { stalledMs: Infinity, quietMs: 0 };
    expect(connection.isTransferring, 'before the response').to.equal(false);
    socket.receive(`${OK}content-length: 9\r\n\r\na`);
    expect(connection.isTransferring, 'moving').to.equal(true);
    socket.kernel = { stalledMs: Infinity, quietMs: 5_000 };
    expect(connection.isTransferring, 'quiet').to.equal(false);
    handler.outcome = PENDING;
    socket.receive('b');
    expect(connection.isTransferring, 'held up').to.equal(true);
  });

  const causes = reportedCauses();

  it('closes when bytes come while it is idle, or the backend ends it', () => {
    const poisoned = setUp();
    poisoned.socket.receive(`${OK}content-length: 0\r\n\r\n`);
    poisoned.socket.receive(OK);
    const ended = setUp();
    ended.socket.receive(`${OK}content-length: 0\r\n\r\n`);
    ended.connection.onEnd();
    const closed = setUp();
    closed.socket.receive(`${OK}content-length: 0\r\n\r\n`);
    closed.connection.onClose(undefined);
    for (const { pool } of [poisoned, ended, closed]) expect(pool).to.deep.equal(['idle', 'dropped', 'gone']);
    expect(causes).to.deep.equal(['backend-unsolicited-data']);
  });

  it('gives its buffer back when it is idle, then closes', () => {
    const { socket, connection, pool, begin } = setUp();
    socket.receive(`${OK}content-length: 0\r\n\r\n`);
    connection.park(10_000);
    connection.expire();
    expect(pool).to.deep.equal(['idle', 'kept']);
    const second = begin();
    connection.expire();
    socket.receive(`${OK}content-length: 1\r\n\r\na`);
    expect(second.received).to.deep.equal(['head 200', 'data a.']);
    connection.park(1_000);
    connection.expire();
    expect(pool.at(-1)).to.equal('gone');
  });

  it('closes at once or after its response when it is retired', () => {
    const idle = setUp();
    idle.socket.receive(`${OK}content-length: 0\r\n\r\n`);
    idle.connection.retire();
    expect(idle.pool).to.deep.equal(['idle', 'gone']);
    const busy = setUp();
    busy.socket.receive(`${OK}content-length: 2\r\n\r\n`);
    busy.connection.retire();
    busy.socket.receive('ab');
    expect(busy.handler.received.at(-1)).to.equal('data ab.');
    expect(busy.pool).to.deep.equal(['gone']);
    const sending = setUp();
    sending.connection.retire();
    sending.socket.receive(`${OK}content-length: 0\r\n\r\n`);
    expect(sending.handler.received.at(-1)).to.equal('data .');
    expect(sending.pool).to.deep.equal(['gone']);
  });

  it('pauses until what was pending is taken', () => {
    const { socket, connection, handler } = setUp();
    handler.outcome = PENDING;
    socket.receive(`${OK}content-length: 4\r\n\r\nab`);
    expect(socket.calls).to.deep.equal(['resume', 'pause']);
    connection.resume();
    connection.resume();
    expect(socket.calls).to.deep.equal(['resume', 'pause', 'resume']);
    socket.receive('cd');
    expect(handler.received.at(-1)).to.equal('data cd.');
  });

  it('leaves its buffer to who has not sent the last chunk yet', () => {
    const { socket, pool, handler, begin } = setUp();
    socket.receive(`${OK}content-length: 4\r\n\r\nab`);
    expect(handler.pooled, 'not the last piece').to.equal(undefined);
    handler.outcome = PENDING;
    socket.receive('cd');
    const pinned = handler.pooled!;
    expect(pool).to.deep.equal(['idle']);

    const next = begin();
    socket.receive(`${OK}content-length: 2\r\n\r\nab`);
    expect(next.received.at(-1)).to.equal('data ab.');
    expect(next.pooled, 'reads elsewhere').not.to.equal(pinned);
    expect(pinned.readBuffer.toString('latin1', 0, 2)).to.equal('cd');
  });

  it('does not wake after it was closed while it was paused', () => {
    const { socket, connection, handler } = setUp();
    handler.outcome = PENDING;
    socket.receive(`${OK}content-length: 4\r\n\r\nab`);
    connection.abort();
    connection.resume();
    expect(socket.calls).to.deep.equal(['resume', 'pause', 'destroy']);
  });

  it('reports when the body of the request may flow again', () => {
    const { socket, connection, handler } = setUp({
      method: 'POST',
      body: 'a',
      last: false,
      contentLength: 3,
    });
    const rest = Buffer.from('b');
    socket.outcome = PENDING;
    expect(connection.sendData(new BodyChunk().set(rest, 0, 1, false))).to.equal(PENDING);
    connection.onDrain();
    connection.onDrain();
    expect(handler.received).to.deep.equal(['drain']);
    socket.outcome = WRITTEN;
    expect(connection.sendData(new BodyChunk().set(rest, 0, 1, true))).to.equal(WRITTEN);
    expect(socket.text).to.match(/\r\n\r\nabb$/);
  });

  it('is closed when the response was complete before the request', () => {
    const { socket, handler, pool } = setUp({ method: 'POST', body: 'a', last: false, contentLength: 3 });
    socket.receive(`${OK}content-length: 0\r\n\r\n`);
    expect(handler.received).to.deep.equal(['head 200', 'data .']);
    expect(pool).to.deep.equal(['gone']);
  });

  it('passes trailers on, unless the handler has given up within the call', () => {
    const text = `${OK}transfer-encoding: chunked\r\n\r\n1\r\na\r\n0\r\nx-sum: 1\r\n\r\n`;
    const { socket, handler, pool } = setUp();
    socket.receive(text);
    expect(handler.received).to.deep.equal(['head 200', 'data a', 'trailers']);
    expect(pool).to.deep.equal(['idle']);
    const other = setUp();
    other.handler.atHead = () => {
      other.connection.abort();
    };
    other.handler.outcome = FAILED;
    other.socket.receive(text);
    expect(other.handler.received).to.deep.equal(['head 200', 'data a']);
    expect(other.pool).to.deep.equal(['gone']);
  });

  it('fails a request whose trailers cannot be encoded with their own cause', () => {
    const { connection, socket, handler } = setUp({ method: 'POST', last: false, contentLength: -1 });
    const failures: unknown[] = [];
    handler.onUpstreamFailure = (failure) => {
      failures.push(failure);
    };
    connection.sendTrailers(new FieldList(['x-large', 'x'.repeat(200_000)]));
    expect(socket.calls).to.include('destroy');
    connection.onClose(undefined);
    expect(failures).to.have.length(1);
    expect(failures[0]).to.include({ cause: 'request-trailers-too-large', isLocal: true });
  });

  describe('a tunnel', () => {
    const opened = () => {
      const set = setUp({ upgrade: 'echo', last: false });
      set.socket.receive(
        'HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\nhi',
      );
      return set;
    };
    const lastChunk = () => new BodyChunk().clear(true);

    it('ends when both sides have ended, the backend first', () => {
      const { socket, connection, handler, pool } = opened();
      socket.receive('there');
      expect(handler.received).to.deep.equal(['head 101', 'data hi', 'data there']);
      connection.onEnd();
      expect(handler.received.at(-1)).to.equal('data .');
      expect(pool).to.deep.equal([]);
      connection.sendData(lastChunk());
      expect(socket.calls).to.deep.equal(['resume', 'end', 'close']);
      expect(pool).to.deep.equal(['gone']);
    });

    it('ends when both sides have ended, the client first', () => {
      const { connection, handler, pool } = opened();
      connection.sendData(lastChunk());
      connection.onDrain();
      expect(pool).to.deep.equal([]);
      connection.onEnd();
      expect(handler.received.at(-1)).to.equal('data .');
      expect(pool).to.deep.equal(['gone']);
    });

    it('ends after what is still to be written', () => {
      const { socket, connection, pool } = opened();
      socket.outcome = PENDING;
      const bytes = Buffer.from('bye');
      connection.sendData(new BodyChunk().set(bytes, 0, 3, true));
      connection.onEnd();
      expect(pool).to.deep.equal([]);
      connection.onDrain();
      connection.onDrain();
      expect(pool).to.deep.equal(['gone']);
    });

    it('passes an abort on as a reset, which the backend cannot mistake for the end', () => {
      const { socket, connection } = opened();
      connection.abort();
      expect(socket.calls).to.deep.equal(['resume', 'reset']);
    });

    it('is truncated by a reset', () => {
      const { connection, handler } = opened();
      connection.onClose({ code: 'ECONNRESET', message: 'reset' });
      expect(handler.received.at(-1)).to.equal('failure truncated: ECONNRESET');
    });
  });
});
