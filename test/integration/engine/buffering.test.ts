import { createServer as createHttpServer, type IncomingMessage, request } from 'node:http';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect } from 'chai';
import { NetTransport } from '../../../src/engine/transport/net/net-transport.js';
import { watchCauses } from '../../../src/shared/causes/report-cause.js';
import type { HttpRule } from '../../../src/shared/ir/http.js';
import { memoryBudget, MemoryLease } from '../../../src/shared/util/memory-budget.js';
import { orderSteps } from '../../../src/shared/ir/order-steps.js';
import { toClassControl } from '../../../src/controls/definitions.js';
import { ipAclOf } from '../../support/engine/access-fixture.js';
import { digestOf, patterned } from '../../support/engine/http3-fixture.js';
import { simpleConfiguration } from '../../support/engine/simple-configuration.js';
import { StreamFixture } from '../../support/engine/stream-fixture.js';
import { output, record, serveCgi } from '../../support/fastcgi-application.js';
import { freePort } from '../../support/free-port.js';
import { once, until } from '../../support/until.js';

const MIB = 1024 * 1024;
const END_REQUEST = record(3, '\0'.repeat(8));

describe('buffering between slow clients and backends', function () {
  this.timeout(30_000);
  const { limitBytes } = memoryBudget;
  let fixture: StreamFixture;
  let backend: Server;
  let sockets: Socket[];
  let port: number;
  let causes: string[];
  let timeouts: { readonly answerMs?: number };
  let accessControls: ReturnType<typeof ipAclOf>[] = [];
  let stopWatching: () => void;

  async function serve(
    server: Server,
    protocol: 'fastcgi' | 'http',
    maxRequestBodyBytes = -1,
  ): Promise<void> {
    backend = server.on('connection', (socket) => sockets.push(socket.on('error', () => socket.destroy())));
    await once(backend.listen(0, '127.0.0.1'), 'listening');
    await configure(protocol, maxRequestBodyBytes);
  }

  /** `suffix` changes the key of the upstream. With `~`, it is the same backend with other settings. */
  async function configure(
    protocol: 'fastcgi' | 'http',
    maxRequestBodyBytes = -1,
    suffix = '',
    filters: HttpRule['filters'] = [],
  ): Promise<void> {
    const origins = [{ address: '127.0.0.1', port: (backend.address() as AddressInfo).port }];
    const plain = simpleConfiguration({ port, origins });
    const keys = accessControls.map(({ key }) => key);
    const steps = orderSteps({ controls: keys.map(toClassControl), listed: [] });
    await fixture.serve({
      ...plain,
      accessControls,
      listeners: plain.listeners.map((one) => ({
        ...one,
        settings: { ...one.settings, maxRequestBodyBytes },
      })),
      upstreams: plain.upstreams.map((upstream) => ({ ...upstream, key: upstream.key + suffix, protocol })),
      routes: plain.routes.map((route) => ({
        ...route,
        rules: route.rules.map((rule) => ({
          ...rule,
          filters,
          ...(keys.length > 0 && { accessControls: keys, steps }),
          backends: rule.backends.map((one) => ({ ...one, upstream: `${one.upstream}${suffix}` })),
          buffersRequests: protocol === 'http',
          timeouts,
        })),
      })),
    });
  }

  /** Responds with the length that was announced, and the digest of the body. */
  const DIGESTERS = {
    fastcgi: () =>
      createServer((socket) => {
        serveCgi(socket, ({ variables, body }) =>
          output(`\r\n${variables['CONTENT_LENGTH']} ${digestOf(body)}`),
        );
      }),
    http: () =>
      createHttpServer((incoming, response) => {
        void buffer(incoming).then((body) =>
          response.end(`${incoming.headers['content-length']} ${digestOf(body)}`),
        );
      }),
  };

  function open(headers: Readonly<Record<string, string | number>> = {}, method = 'POST') {
    const sent = request({ host: '127.0.0.1', port, method, headers, agent: false });
    const response = new Promise<IncomingMessage>((resolve) => sent.on('response', resolve));
    sent.on('error', () => sent.destroy());
    if (method === 'GET') sent.end();
    return { sent, response };
  }

  /** A script that the test plays. */
  async function script(): Promise<{ socket: Socket; response: Promise<IncomingMessage> }> {
    const count = sockets.length;
    const { response } = open({}, 'GET');
    await until(() => sockets.length > count);
    return { socket: sockets[count]!.resume(), response };
  }

  beforeEach(async () => {
    fixture = new StreamFixture(new NetTransport(() => undefined));
    [port, sockets, causes] = [await freePort(), [], []];
    timeouts = {};
    stopWatching = watchCauses((cause) => causes.push(cause));
  });

  afterEach(async () => {
    memoryBudget.setLimit(limitBytes);
    stopWatching();
    await fixture.dataPlane.close();
    for (const socket of sockets) socket.destroy();
    backend.close();
    await until(() => memoryBudget.usedBytes('request-body') + memoryBudget.usedBytes('response-body') === 0);
  });

  for (const protocol of ['fastcgi', 'http'] as const) {
    const body = patterned(3 * MIB);

    for (const [how, headers] of Object.entries({ with: { 'content-length': body.length }, without: {} }))
      it(`connects over ${protocol} only when an upload ${how} a length is complete`, async () => {
        await serve(DIGESTERS[protocol](), protocol);
        const { sent, response } = open(headers);
        sent.write(body.subarray(0, 2 * MIB));
        await until(() => memoryBudget.usedBytes('request-body') >= 2 * MIB);
        expect(sockets).to.have.length(0);
        sent.end(body.subarray(2 * MIB));
        expect(String(await buffer(await response))).to.equal(`${body.length} ${digestOf(body)}`);
      });

    it(`streams the rest of an upload over ${protocol} when the room runs out`, async () => {
      await serve(DIGESTERS[protocol](), protocol);
      const { sent, response } = open({ 'content-length': body.length, expect: '100-continue' });
      await once(sent, 'continue');
      sent.write(body.subarray(0, MIB));
      await until(() => memoryBudget.usedBytes('request-body') >= MIB);
      memoryBudget.setLimit(MIB);
      sent.write(body.subarray(MIB, 2 * MIB));
      await until(() => sockets.length === 1);
      sent.end(body.subarray(2 * MIB));
      expect(String(await buffer(await response))).to.equal(`${body.length} ${digestOf(body)}`);
    });

    for (const [edit, suffix] of Object.entries({ 'its settings': '~edited', 'the Service': '-other' }))
      for (const [how, headers] of Object.entries({ with: { 'content-length': body.length }, without: {} }))
        it(`sends an upload ${how} a length to the current ${protocol} backend after an edit of ${edit}`, async () => {
          await serve(createServer(), protocol);
          await configure(protocol, -1, suffix);
          const { sent, response } = open(headers);
          sent.write(body.subarray(0, MIB));
          await until(() => memoryBudget.usedBytes('request-body') >= MIB);
          backend.close();
          await serve(DIGESTERS[protocol](), protocol);
          sent.end(body.subarray(MIB));
          expect(String(await buffer(await response))).to.equal(`${body.length} ${digestOf(body)}`);
        });

    for (const isEdited of [false, true])
      it(`sends an upload to the ${isEdited ? 'old' : 'new'} ${protocol} Service if its allowlist is ${isEdited ? 'edited' : 'unchanged'}`, async () => {
        const [key, old] = ['ip_acls/office', DIGESTERS[protocol]()];
        try {
          accessControls = [ipAclOf({ key, default: 'allow' })];
          await serve(old, protocol);
          await configure(protocol, -1, '-other');
          const { sent, response } = open();
          sent.write(body.subarray(0, MIB));
          await until(() => memoryBudget.usedBytes('request-body') >= MIB);
          if (isEdited) accessControls = [ipAclOf({ key, default: 'deny' })];
          await serve(DIGESTERS[protocol](), protocol);
          const reached = Promise.race(
            [old, backend].map(async (server) => once(server, 'connection').then(() => server)),
          );
          sent.end(body.subarray(MIB));
          expect(String(await buffer(await response))).to.equal(`${body.length} ${digestOf(body)}`);
          expect((await reached) === old).to.equal(isEdited);
        } finally {
          accessControls = [];
          old.close();
        }
      });

    it(`connects over ${protocol} to the removed backend at once if the rule has other filters now`, async () => {
      await serve(DIGESTERS[protocol](), protocol);
      const { sent, response } = open({ 'content-length': body.length });
      sent.write(body.subarray(0, MIB));
      await until(() => memoryBudget.usedBytes('request-body') >= MIB);
      await configure(protocol, -1, '-other', [
        { type: 'request-headers', set: [], add: [], remove: ['x-role'] },
      ]);
      sent.write(body.subarray(MIB, 2 * MIB));
      await until(() => sockets.length === 1);
      sent.end(body.subarray(2 * MIB));
      expect(String(await buffer(await response))).to.equal(`${body.length} ${digestOf(body)}`);
    });

    it(`leaves the room of a buffered upload over ${protocol} to required copies`, async () => {
      await serve(DIGESTERS[protocol](), protocol);
      const room = memoryBudget.roomOf(undefined, false);
      open().sent.write(body);
      await until(() => memoryBudget.usedBytes('request-body') >= body.length);
      expect(memoryBudget.roomOf(undefined, false)).to.equal(room);
    });

    it(`sends neither an abandoned nor an oversized upload over ${protocol}`, async () => {
      await serve(DIGESTERS[protocol](), protocol, MIB);
      const abandoned = open().sent;
      abandoned.write(body.subarray(0, MIB / 2));
      await until(() => memoryBudget.usedBytes('request-body') > 0);
      abandoned.destroy();
      await until(() => memoryBudget.usedBytes('request-body') === 0);
      const { sent, response } = open({ 'transfer-encoding': 'chunked' });
      sent.end(body.subarray(0, MIB + 1));
      expect([(await response).statusCode, sockets.length]).to.eql([413, 0]);
    });
  }

  it('ends a buffered body with trailers once', async () => {
    let received = '';
    const recorder = createHttpServer((incoming, response) =>
      incoming.resume().on('end', () => response.end()),
    );
    recorder.on('connection', (socket) => socket.on('data', (bytes) => (received += String(bytes))));
    await serve(recorder, 'http');
    const { sent, response } = open({ expect: '100-continue' });
    await once(sent, 'continue');
    sent.write('body');
    sent.addTrailers({ 'x-sum': '1' });
    sent.end();
    expect((await response).statusCode).to.equal(200);
    expect(received.slice(received.indexOf('\r\n\r\n') + 4)).to.equal('4\r\nbody\r\n0\r\nx-sum: 1\r\n\r\n');
  });

  it('collects a FastCGI upload without a length while optional copies fill the budget', async () => {
    await serve(DIGESTERS.fastcgi(), 'fastcgi');
    const neighbors = new MemoryLease('response-body');
    neighbors.force(limitBytes);
    const { sent, response } = open({ 'transfer-encoding': 'chunked' });
    sent.end(patterned(3 * MIB));
    const { statusCode } = await response;
    neighbors.release();
    expect(statusCode).to.equal(200);
  });

  it('does not count the reading of a buffered body as a late response [extended]', async () => {
    timeouts = { answerMs: 2_000 };
    const slowReader = createHttpServer((incoming, response) => {
      setTimeout(() => incoming.resume().on('end', () => response.end()), 3_000);
    });
    await serve(slowReader, 'http');
    const { sent, response } = open();
    sent.end(Buffer.alloc(24 * MIB));
    expect((await response).statusCode).to.equal(200);
  });

  it('refuses a FastCGI upload without a length that cannot be buffered', async () => {
    await serve(DIGESTERS.fastcgi(), 'fastcgi');
    const statuses = [];
    for (const budget of [64 * MIB, MIB]) {
      memoryBudget.setLimit(budget);
      const { sent, response } = open();
      sent.write(Buffer.alloc(17 * MIB));
      statuses.push((await response).statusCode);
      sent.destroy();
    }
    expect(statuses).to.eql([411, 503]);
    for (const cause of ['fastcgi-length-required', 'fastcgi-memory-budget'] as const)
      await until(() => fixture.counters.readCause(cause) === 1);
  });

  it('frees the FastCGI process before the client reads', async () => {
    await serve(createServer(), 'fastcgi');
    const body = patterned(20 * MIB);
    const { socket, response } = await script();
    socket.write(output(`\r\n${body.toString('latin1')}`));
    await once(socket, 'close');
    expect(memoryBudget.usedBytes('response-body')).to.be.above(MIB);
    expect(digestOf(await buffer(await response))).to.equal(digestOf(body));
  });

  it('makes the FastCGI process wait for the client when the room runs out', async () => {
    await serve(createServer(), 'fastcgi');
    memoryBudget.setLimit(8 * MIB);
    const body = patterned(30 * MIB);
    const { socket, response } = await script();
    socket.write(output(`\r\n${body.toString('latin1')}`));
    await until(() => memoryBudget.usedBytes('response-body') >= MIB);
    let most = 0;
    const incoming = (await response).on('data', () => {
      most = Math.max(most, memoryBudget.usedBytes('response-body'));
    });
    expect(digestOf(await buffer(incoming))).to.equal(digestOf(body));
    expect(most).to.be.below(1.25 * MIB);
  });

  it('names the cause of an invalid FastCGI response', async () => {
    await serve(createServer(), 'fastcgi');
    const { socket, response } = await script();
    socket.write(output('Status: soon\r\n\r\n'));
    expect((await response).statusCode).to.equal(502);
    await until(() => fixture.counters.readCause('fastcgi-invalid-response') === 1);
  });

  it('passes flushed output on at once', async () => {
    await serve(createServer(), 'fastcgi');
    const { socket, response } = await script();
    socket.write(record(6, '\r\none'));
    const incoming = await response;
    expect(String((await once(incoming, 'data'))[0])).to.equal('one');
    socket.write(record(6, 'two'));
    expect(String((await once(incoming, 'data'))[0])).to.equal('two');
  });

  for (const head of ['Status: 204\r\n\r\n', 'Content-Length: 2\r\n\r\nok'])
    it(`lets a script run to its end after ${JSON.stringify(head)}`, async () => {
      await serve(createServer(), 'fastcgi');
      const { socket, response } = await script();
      socket.write(record(6, head));
      await buffer(await response);
      // More than the kernel takes for a connection that is not read.
      const printed = Buffer.concat(Array.from({ length: 200 }, () => record(6, 'x'.repeat(60_000))));
      const error = await new Promise((resolve) => socket.write(printed, resolve));
      expect([error ?? undefined, socket.readableEnded]).to.eql([undefined, false]);
      socket.write(END_REQUEST);
      await once(socket, 'close');
      expect(causes).to.eql([]);
    });

  it('disconnects a script that prints without end after its response', async () => {
    await serve(createServer(), 'fastcgi');
    const { socket } = await script();
    socket.write(record(6, 'Status: 204\r\n\r\n'));
    socket.write(Buffer.concat(Array.from({ length: 300 }, () => record(6, 'x'.repeat(60_000)))));
    await until(() => socket.destroyed);
    expect(causes).to.eql(['fastcgi-script-abandoned']);
  });
});
