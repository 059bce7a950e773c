import { createServer as createHttp1Server } from 'node:http';
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from 'chai';

import { validateCommand } from '../../../src/tools/cli/validate-command.js';
import { ObservedGateway, serviceOf } from '../../support/causes/observed-gateway.js';
import { selfSigned } from '../../support/certificates.js';
import { canServeHttp3, describeWithHttp3 } from '../../support/client-protocols.js';
import { frameOf, fromText, readFrames } from '../../support/engine/grpc-web.js';
import { freePorts } from '../../support/free-ports.js';
import * as k8s from '../../support/manifests.js';
import { openResponse, sendRequest, type TestRequest } from '../../support/send-request.js';
import { once, until } from '../../support/until.js';

const PAGE = 'https://page.test';
const OTHER = 'https://other.test';
const WEB = { grpcWeb: { allowOrigins: [PAGE] } };
const TYPES = { binary: 'application/grpc-web+proto', text: 'application/grpc-web-text' } as const;
type Format = keyof typeof TYPES;
const OK = { 'grpc-status': '0' };
const LARGE = 'abcdefg'.repeat(300_000);

describe('gRPC-Web', function () {
  this.timeout(120_000);
  const gateway = new ObservedGateway();
  const ports = { http: 0, https: 0 };
  const calls: { headers: IncomingHttpHeaders; stream: ServerHttp2Stream }[] = [];
  const lastCall = () => calls.at(-1)!;

  /** Echoes the request, and ends as the method's name says. */
  const origin = createServer().on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
    calls.push({ headers, stream });
    const method = String(headers[':path']).split('/').at(-1);
    const head = { 'content-type': 'application/grpc' };
    const chunks: Buffer[] = [];
    stream.on('error', () => undefined).on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('wantTrailers', () => {
      stream.sendTrailers({ ...OK, 'x-note': 'done' });
    });
    stream.on('end', () => {
      if (stream.closed) return;
      const isFirst = calls.filter((one) => one.headers[':path'] === headers[':path']).length === 1;
      if (/^Json\d+$/.test(method!)) {
        stream.respond({
          ':status': method!.slice(4),
          'content-type': 'application/json',
          'x-token': 'secret',
        });
        stream[method === 'Json503' ? 'write' : 'end']('{"token":"secret"}');
      } else if (/^Stated\d+$/.test(method!)) {
        const stated = { 'grpc-status': method!.slice(6), 'grpc-message': '100%25 gone' };
        stream.respond({ ':status': 500, ...stated }, { endStream: true });
      } else if (method === 'Missing') stream.respond({ ...head, 'grpc-status': 5 }, { endStream: true });
      else if (method?.startsWith('Flaky') && isFirst)
        stream.respond({ ':status': 503 }, { endStream: true });
      else {
        stream.respond(head, { waitForTrailers: method !== 'Statusless' });
        stream[method === 'Watch' ? 'write' : 'end'](Buffer.concat(chunks));
      }
    });
  });
  const plain = createHttp1Server((request, response) => {
    request.resume().on('end', () => response.end(request.headers['content-type']));
  });

  async function call(
    host: string,
    method: string,
    format: Format,
    { text = 'hello', ...request }: TestRequest & { text?: string } = {},
  ) {
    const message = frameOf(text);
    const { status, headers, body } = await sendRequest(ports, {
      host: `${host}.test`,
      method: 'POST',
      path: `/shop.Orders/${method}`,
      body: format === 'text' ? message.toString('base64') : message,
      ...request,
      headers: { 'content-type': TYPES[format], origin: PAGE, ...request.headers },
    });
    expect(status).to.equal(200);
    return { headers, ...readFrames(format === 'text' ? fromText(body) : Buffer.from(body, 'latin1')) };
  }

  const preflight = (host: string, names: string, from = PAGE, path = '/shop.Orders/Echo') =>
    sendRequest(ports, {
      host: `${host}.test`,
      method: 'OPTIONS',
      path,
      headers: {
        origin: from,
        'access-control-request-method': 'POST',
        'access-control-request-headers': names,
      },
    });

  before(async () => {
    const [http = 0, https = 0, backend = 0, plainPort = 0] = await freePorts(4);
    Object.assign(ports, { http, https });
    await once(origin.listen(backend, '127.0.0.1'), 'listening');
    await once(plain.listen(plainPort, '127.0.0.1'), 'listening');
    const site = (kind: string, name: string, policies: readonly object[], rule: object = {}) => [
      k8s.manifest(kind, `shop/${name}`, {
        parentRefs: [{ name: 'gw' }],
        hostnames: [`${name}.test`],
        rules: [{ ...k8s.ruleTo('orders'), ...rule }],
      }),
      ...policies.map((spec, index) => k8s.trafficPolicy(`shop/${name}-${index}`, { kind, name }, spec)),
    ];
    const login = (name: string) => ({ authentication: { basic: { usersFrom: { name } } } });
    const byHeaders = [
      { name: 'content-type', value: 'application/grpc' },
      { name: 'x-tenant', value: 'a' },
    ];
    await gateway.serve([
      k8s.tlsSecret('shop/tls', selfSigned(['*.test', 'open.test'])),
      k8s.gateway(
        'shop/gw',
        [
          { name: 'http', port: http, protocol: 'HTTP' },
          { name: 'https', port: https, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } },
        ],
        {},
        { annotations: { 'trickstercache.org/http3': String(canServeHttp3()) } },
      ),
      serviceOf('orders', backend, 'kubernetes.io/h2c'),
      serviceOf('plain', plainPort),
      k8s.secret('shop/users', { users: 'ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=\n' }),
      ...site('GRPCRoute', 'open', [WEB]),
      ...site('GRPCRoute', 'off', []),
      ...site('GRPCRoute', 'answered', [{ ...WEB, answer: { status: 403, body: 'no' } }]),
      ...site('HTTPRoute', 'cookies', [{ grpcWeb: { allowOrigins: ['*'] } }], {
        filters: [{ type: 'CORS', cors: { allowOrigins: [PAGE], allowCredentials: true } }],
      }),
      ...site('GRPCRoute', 'login', [{ ...WEB, ...login('users') }]),
      ...site('GRPCRoute', 'closed', [{ ...WEB, ...login('missing') }]),
      ...site('GRPCRoute', 'small', [{ ...WEB, requestBody: { maxSize: '10' } }]),
      ...site('GRPCRoute', 'paced', [{ ...WEB, responseRate: { maxPerSecond: '4Mi' } }]),
      ...site('HTTPRoute', 'retried', [{ ...WEB, backends: { retry: { statuses: [503], methods: 'all' } } }]),
      ...site('HTTPRoute', 'mixed', [WEB]),
      ...site('HTTPRoute', 'matched', [WEB], { matches: [{ method: 'POST', headers: byHeaders }] }),
      ...site('HTTPRoute', 'plain', [WEB], k8s.ruleTo('plain')),
      ...site('HTTPRoute', 'split', [WEB], {
        backendRefs: [
          { name: 'plain', port: 80, weight: 1_000_000 },
          { name: 'orders', port: 80 },
        ],
      }),
      ...site('HTTPRoute', 'drained', [WEB], {
        backendRefs: [
          { name: 'plain', port: 80, weight: 0 },
          { name: 'orders', port: 80 },
        ],
      }),
      ...site('HTTPRoute', 'filtered', [WEB], {
        filters: [{ type: 'CORS', cors: { allowOrigins: [OTHER] } }],
      }),
      k8s.httpRoute(
        'shop/moved',
        'gw',
        [
          { name: 'old', ...k8s.ruleTo('orders'), matches: [{ path: { value: '/old' } }] },
          { name: 'new', ...k8s.ruleTo('orders') },
        ],
        { hostnames: ['moved.test'] },
      ),
      k8s.trafficPolicy('shop/old', k8s.routeRef('moved', 'old'), {
        ...WEB,
        nginx: { locationSnippet: 'rewrite ^/old(/.*)$ $1 last;' },
      }),
      k8s.trafficPolicy('shop/new', k8s.routeRef('moved', 'new'), { grpcWeb: { allowOrigins: [OTHER] } }),
    ]);
  });

  after(async () => {
    await gateway.stop();
    origin.close();
    plain.close();
  });

  function describeCalls(protocol: NonNullable<TestRequest['protocol']>): void {
    for (const format of ['binary', 'text'] as const) {
      it(`translates a small and a large call in the ${format} format`, async () => {
        for (const text of ['hello', LARGE]) {
          const { headers, messages, trailers } = await call('open', 'Echo', format, { protocol, text });
          expect(messages.length === 1 && messages[0] === text).to.equal(true);
          expect(trailers).to.deep.equal({ ...OK, 'x-note': 'done' });
          expect(headers['content-type']).to.equal(`${TYPES[format].replace('+proto', '')}+proto`);
          expect(headers['access-control-allow-origin']).to.equal(PAGE);
        }
        expect(lastCall().headers).to.include({ te: 'trailers', 'grpc-accept-encoding': 'identity' });
        expect(lastCall().headers['content-type']).to.match(/^application\/grpc(\+proto)?$/);
      });

      it(`passes a message on at once, and ends the stream at its deadline, in the ${format} format`, async () => {
        const request = { protocol, headers: { 'grpc-timeout': '2S' } };
        const { messages, trailers } = await call('open', 'Watch', format, request);
        expect(messages).to.deep.equal(['hello']);
        expect(trailers).to.include({ 'grpc-status': '4' });
      });
    }

    it('ends only the call whose body is malformed, early or late', async () => {
      for (const text of ['', LARGE]) {
        const body = `${frameOf(text).toString('base64')}!!!!`;
        const { headers } = await call('open', 'Echo', 'text', { protocol, body });
        expect(headers).to.include({
          'grpc-status': '13',
          'grpc-message': 'the gRPC-Web body is not valid base64',
          'access-control-allow-origin': PAGE,
        });
      }
      await until(() => gateway.accessLog.some(({ cause }) => cause === 'grpc-web-malformed'));
      expect((await call('open', 'Echo', 'text', { protocol })).trailers).to.include(OK);
    });
  }
  describe('calls, over HTTP/1.1', () => {
    describeCalls('TCP');
  });
  describe('calls, over HTTP/2', () => {
    describeCalls('HTTP/2');
  });
  describeWithHttp3('calls, over HTTP/3', () => {
    describeCalls('HTTP/3');
  });

  it('responds in the format that Accept names', async () => {
    const body = frameOf('hello');
    const request = { body, headers: { 'content-type': TYPES.binary, accept: TYPES.text } };
    expect((await call('open', 'Echo', 'text', request)).messages).to.deep.equal(['hello']);
  });

  it('keeps a status in the head, and counts the call as gRPC', async () => {
    const { headers, messages, trailers } = await call('open', 'Missing', 'text');
    expect([headers['grpc-status'], messages, trailers]).to.deep.equal(['5', [], undefined]);
    await until(() => gateway.accessLog.some(({ grpcStatus }) => grpcStatus === 5));
    expect(await gateway.count('trickster_route_grpc_calls_total', { grpc_status: 'NOT_FOUND' })).to.equal(1);
  });

  it('fails a call that the backend ends without a status', async () => {
    expect((await call('open', 'Statusless', 'binary')).trailers).to.include({ 'grpc-status': '13' });
  });

  it('cancels the call when the client leaves', async () => {
    const response = await openResponse(ports, {
      host: 'open.test',
      method: 'POST',
      path: '/shop.Orders/Watch',
      headers: { 'content-type': TYPES.binary },
      body: frameOf('hello'),
    });
    const { stream } = lastCall();
    response.destroy();
    await until(() => stream.closed);
    expect(stream.rstCode).to.equal(8);
  });

  it('stops reading from the backend while the client does not read', async () => {
    const response = await openResponse(ports, {
      host: 'open.test',
      method: 'POST',
      path: '/shop.Orders/Watch',
      headers: { 'content-type': TYPES.text },
      body: frameOf('').toString('base64'),
    });
    const { stream } = lastCall();
    const message = frameOf(Buffer.alloc(1 << 20));
    let written = 0;
    const write = () => stream.write(message, (error) => !error && ++written < 128 && write());
    write();
    await sleep(1500);
    expect(written).to.be.below(64);
    response.destroy();
  });

  for (const format of ['binary', 'text'] as const) {
    it(`sends the same message again for a retry, in the ${format} format`, async () => {
      const text = 'abc'.repeat(1000);
      expect((await call('retried', `Flaky-${format}`, format, { text })).messages).to.deep.equal([text]);
      expect(calls.at(-2)?.headers[':path']).to.equal(lastCall().headers[':path']);
    });

    it(`sends the trailers after a throttled body, in the ${format} format`, async () => {
      const { messages, trailers } = await call('paced', 'Echo', format, { text: LARGE });
      expect(messages[0] === LARGE).to.equal(true);
      expect(trailers).to.include(OK);
    });
  }

  it('applies a body limit to the decoded bytes', async () => {
    expect((await call('small', 'Echo', 'text', { text: '12345' })).trailers).to.include(OK);
    expect((await call('small', 'Echo', 'text', { text: '123456' })).headers['grpc-status']).to.equal('8');
  });

  it('responds to a preflight before a login, and refuses the call with a status that the page can read', async () => {
    const before = calls.length;
    const { status, headers } = await preflight('login', 'authorization,content-type');
    expect(status).to.equal(204);
    expect(headers).to.include({
      'access-control-allow-origin': PAGE,
      'access-control-allow-headers': 'authorization,content-type',
    });
    expect((await call('login', 'Echo', 'text')).headers).to.include({
      'grpc-status': '16',
      'content-type': 'application/grpc-web-text+proto',
      'access-control-allow-origin': PAGE,
      'access-control-expose-headers': '*',
    });
    expect(calls).to.have.length(before);
    const authorization = `Basic ${btoa('ann:secret')}`;
    for (const text of ['hello', LARGE])
      expect((await call('login', 'Echo', 'text', { headers: { authorization }, text })).trailers).to.include(
        OK,
      );
  });

  it('lets the page read why a rule fails closed', async () => {
    expect((await preflight('closed', 'x-grpc-web')).status).to.equal(204);
    const { headers } = await call('closed', 'Echo', 'binary');
    expect(headers).to.include({ 'grpc-status': '14', 'access-control-allow-origin': PAGE });
  });

  it('allows no other origin', async () => {
    const { headers } = await preflight('open', 'x-grpc-web', OTHER);
    expect(headers).to.not.have.property('access-control-allow-origin');
  });

  it('opens no other request of an HTTPRoute to the origins', async () => {
    const responses = [
      await preflight('mixed', 'x-grpc-web', PAGE, '/session/refresh'),
      await preflight('mixed', 'content-type'),
      await sendRequest(ports, { host: 'mixed.test', path: '/account', headers: { origin: PAGE } }),
    ];
    for (const { headers } of responses) expect(headers).to.not.have.property('access-control-allow-origin');
    expect(calls.slice(-2).map(({ headers }) => headers[':method'])).to.deep.equal(['OPTIONS', 'GET']);
    expect((await preflight('mixed', 'content-type, X-Grpc-Web')).status).to.equal(204);
  });

  it('matches a call by the content type of gRPC, and its preflight by the names of its headers', async () => {
    expect((await preflight('matched', 'content-type,x-grpc-web,x-tenant')).status).to.equal(204);
    expect((await preflight('matched', 'content-type,x-grpc-web')).status).to.equal(404);
    expect((await preflight('matched', 'content-type,x-grpc-web,x-tenant', OTHER)).status).to.equal(404);
    for (const format of ['binary', 'text'] as const)
      expect((await call('matched', 'Echo', format, { headers: { 'x-tenant': 'a' } })).trailers).to.include(
        OK,
      );
    expect((await call('matched', 'Echo', 'binary')).headers['grpc-status']).to.equal('12');
  });

  it("adds its origins to those of the rule's CORS filter, and exposes the status to both", async () => {
    for (const origin of [PAGE, OTHER]) {
      expect(
        (await preflight('filtered', 'x-grpc-web', origin)).headers['access-control-allow-origin'],
      ).to.equal(origin);
      const { headers } = await call('filtered', 'Missing', 'binary', { headers: { origin } });
      expect(headers['access-control-allow-origin']).to.equal(origin);
      expect(headers['access-control-expose-headers']).to.match(/^\*$|grpc-status, grpc-message/);
    }
  });

  it("keeps the cookies that the rule's CORS filter allows, and gives them to no other origin", async () => {
    for (const [origin, credentials] of [
      [PAGE, 'true'],
      [OTHER, undefined],
    ] as const)
      for (const { headers } of [
        await preflight('cookies', 'x-grpc-web', origin),
        await call('cookies', 'Echo', 'text', { headers: { origin } }),
      ]) {
        expect(headers['access-control-allow-origin']).to.equal(credentials ? origin : '*');
        expect(headers['access-control-allow-credentials']).to.equal(credentials);
      }
  });

  it('gives a page only the status of a response that is not gRPC', async () => {
    for (const [status, code] of Object.entries({ 200: '2', 401: '16', 503: '14' }))
      for (const protocol of ['TCP', 'HTTP/2'] as const) {
        const { headers, messages } = await call('mixed', `Json${status}`, 'text', { protocol });
        expect(headers).to.include({ 'grpc-status': code, 'access-control-allow-origin': PAGE });
        expect(headers).to.not.have.property('x-token');
        expect(messages).to.deep.equal([]);
      }
    await until(() =>
      gateway.accessLog.some(({ cause, grpcStatus }) => cause === 'response-not-grpc' && grpcStatus === 2),
    );
    expect((await call('answered', 'Echo', 'binary')).headers).to.include({
      'grpc-status': '7',
      'access-control-allow-origin': PAGE,
    });
  });

  it('keeps the gRPC error that such a response states, but never reports it as a success', async () => {
    const { headers } = await call('mixed', 'Stated9', 'binary');
    expect(headers).to.include({ 'grpc-status': '9', 'grpc-message': '100%25 gone' });
    expect(headers['proxy-status']).to.contain('http_protocol_error');
    expect((await call('mixed', 'Stated0', 'binary')).headers['grpc-status']).to.equal('14');
  });

  it('is translated beside a backend without HTTP/2 whose weight is 0', async () => {
    expect((await call('drained', 'Echo', 'text')).trailers).to.include(OK);
  });

  it('has the origins of the rule to which a rewrite leads', async () => {
    const { headers, messages } = await call('moved', '', 'text', { path: '/old/shop.Orders/Echo' });
    expect(messages).to.deep.equal(['hello']);
    expect(headers).to.not.have.property('access-control-allow-origin');
  });

  it('is not translated without the setting, or for a backend without HTTP/2', async () => {
    await call('off', 'Echo', 'binary');
    expect(lastCall().headers['content-type']).to.equal(TYPES.binary);
    const request = { method: 'POST', headers: { 'content-type': TYPES.text }, body: 'AAAAAAA=' };
    for (const host of ['plain.test', 'split.test'])
      expect((await sendRequest(ports, { host, ...request })).body).to.equal(TYPES.text);
  });

  it('lets validate name the rules that are not translated', () => {
    const notes = validateCommand([gateway.files.source])
      .text.split('\n')
      .filter((line) => line.includes('gRPC-Web'));
    expect(notes.map((line) => /HTTPRoute shop\/(\w+)/.exec(line)?.[1])).to.have.members(['plain', 'split']);
  });

  it('does not change a native call', async () => {
    const session = connect(`http://127.0.0.1:${ports.http}`);
    const head = {
      ':method': 'POST',
      ':authority': 'open.test',
      ':path': '/shop.Orders/Echo',
      te: 'trailers',
    };
    const stream = session.request({ ...head, 'content-type': 'application/grpc' }).end(frameOf('hello'));
    let trailers: IncomingHttpHeaders = {};
    stream.on('trailers', (received: IncomingHttpHeaders) => (trailers = received));
    const chunks = await stream.toArray();
    session.destroy();
    expect(trailers).to.include(OK);
    expect(Buffer.concat(chunks)).to.deep.equal(frameOf('hello'));
    expect(lastCall().headers).to.not.have.property('grpc-accept-encoding');
  });
});
