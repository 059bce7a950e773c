import { expect } from 'chai';
import * as fc from 'fast-check';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { PlainResponseHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { Http1Server } from '../../../../../src/engine/protocols/http1/http1-server.js';
import { BufferPool } from '../../../../../src/engine/transport/buffer-pool.js';
import { PENDING } from '../../../../../src/engine/transport/transport.js';
import { contextOf } from '../../../../support/engine/exchange-fixture.js';
import { FakeConnection } from '../../../../support/engine/fake-connection.js';
import { manualWheel } from '../../../../support/engine/manual-wheel.js';
import { RespondingRunner } from '../../../../support/engine/relay-runner.js';
import { reportedCauses } from '../../../../support/reported-causes.js';

const MOVING = { stalledMs: 1_000, quietMs: 1_000 };
const GET = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n';
const UPLOAD = 'PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 100000000\r\n\r\n';

describe('the timers of an HTTP/1.1 client', () => {
  const causes = reportedCauses();

  function connect() {
    const { wheel, pass } = manualWheel();
    const socket = new FakeConnection();
    const runner = new RespondingRunner(() => ({ status: 200, body: Buffer.from('response') }));
    const server = new Http1Server({ runner, wheel, buffers: new BufferPool() });
    server.serve(socket, contextOf({}));
    return { pass, socket, runner, server };
  }

  for (const [status, seconds, isSending] of [
    [307, 15, false],
    [307, 300, true],
    [413, 30, true],
  ] as const) {
    it(`discard an upload that ${isSending ? 'goes on' : 'stalls'} for ${seconds} s after a ${status}`, async () => {
      const { pass, socket, runner } = connect();
      socket.receive(UPLOAD);
      const { stream } = runner.exchanges[0]!;
      stream.sendHead(new PlainResponseHead(status), new BodyChunk().clear(true));
      stream.release();
      const upload = (): void => {
        if (isSending) socket.receive('x'.repeat(1_000));
      };
      await pass(seconds - 1, upload);
      expect(socket.calls).to.include('end').and.not.include('close');
      await pass(5, upload);
      expect(socket.calls).to.include('close');
      expect(causes).to.deep.equal(['lingering-timeout']);
    });
  }

  it('let a client read slowly, and end one that has stopped', async () => {
    const { pass, socket, runner } = connect();
    socket.outcome = PENDING;
    socket.kernel = MOVING;
    socket.receive(GET);
    await pass(600);
    expect(causes).to.deep.equal([]);
    socket.kernel = { stalledMs: 60_000, quietMs: 60_000 };
    await pass(61);
    expect(causes).to.deep.equal(['send-timeout']);
    expect(socket.calls).to.include('destroy');
    expect(runner.exchanges[0]?.aborted).to.be.a('string');
  });

  it('close an idle connection once its last response is delivered', async () => {
    const { pass, socket, runner } = connect();
    socket.kernel = MOVING;
    socket.receive(GET);
    runner.exchanges[0]?.stream.release();
    await pass(200);
    expect(causes).to.deep.equal([]);
    socket.kernel = { stalledMs: Infinity, quietMs: 0 };
    await pass(6);
    expect(causes).to.deep.equal(['keep-alive-timeout']);
  });

  for (const [cause, input, seconds] of [
    ['request-header-timeout', 'GET / HT', 11],
    ['request-body-timeout', UPLOAD, 61],
  ] as const) {
    it(`respond with 408 for the cause ${cause}`, async () => {
      const { pass, socket, runner } = connect();
      const seen: unknown[] = [];
      runner.reject = (_context, refusal) => seen.push(refusal);
      socket.receive(input);
      await pass(seconds);
      expect(socket.text).to.match(/^HTTP\/1.1 408/);
      expect(seen).to.deep.equal([cause]);
    });
  }

  it('spare a transfer in progress when open files run out', () => {
    const { socket, runner, server } = connect();
    socket.receive(UPLOAD);
    Object.assign(runner.exchanges[0]!, { rule: { namespace: 'a' } });
    socket.kernel = MOVING;
    expect(server.abortRequests('a', 1)).to.equal(0);
    socket.kernel = { stalledMs: Infinity, quietMs: 5_000 };
    expect(server.abortRequests('a', 1)).to.equal(1);
    expect(causes).to.deep.equal(['open-files-share']);
  });
});

describe('an HTTP/1.1 client whose bytes arrive in a batched read', () => {
  const request = fc.record({ body: fc.stringMatching(/^[a-z]{0,40}$/), isChunked: fc.boolean() });
  const read = fc.record({ length: fc.integer({ min: 1, max: 150 }), isLent: fc.boolean() });

  function encode(index: number, body: string, isChunked: boolean): string {
    const start = `PUT /${index} HTTP/1.1\r\nHost: a\r\nX-Body: ${body}\r\n`;
    if (!isChunked) return `${start}Content-Length: ${body.length}\r\n\r\n${body}`;
    const chunk = body && `${body.length.toString(16)}\r\n${body}\r\n`;
    return `${start}Transfer-Encoding: chunked\r\n\r\n${chunk}0\r\n\r\n`;
  }

  it('gets each request served whole, however the reads are split and mixed', async () => {
    await fc.assert(
      fc.property(
        fc.array(request, { maxLength: 5 }),
        fc.array(read, { minLength: 1 }),
        (requests, reads) => {
          const served: string[] = [];
          const runner = new RespondingRunner(({ head, body, stream }) => {
            served.push(`${head.path} ${head.fields.get('x-body')} ${Buffer.concat(body).toString()}`);
            toRelease.push(stream);
            return { status: 204 };
          });
          const toRelease: { release(): void }[] = [];
          const socket = new FakeConnection();
          new Http1Server({ runner, wheel: manualWheel().wheel, buffers: new BufferPool() }).serve(
            socket,
            contextOf({}),
          );
          let rest = requests.map(({ body, isChunked }, index) => encode(index, body, isChunked)).join('');
          for (let count = 0; rest !== ''; count++) {
            const { length, isLent } = reads[count % reads.length]!;
            const text = rest.slice(0, length);
            rest = rest.slice(length);
            // The bytes around the range belong to other clients.
            const shared = Buffer.from(`${GET}${text}\r\n\r\n${GET}`);
            if (!isLent || !socket.handler.onLent!(shared, GET.length, GET.length + text.length))
              socket.receive(text);
            shared.fill('!');
            while (toRelease.length > 0) toRelease.shift()!.release();
          }
          expect(served).to.deep.equal(requests.map(({ body }, index) => `/${index} ${body} ${body}`));
        },
      ),
    );
  });
});
