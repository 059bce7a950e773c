import * as grpc from '@grpc/grpc-js';
import { expect } from 'chai';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { SUSPENDED } from '../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { TimerWheel } from '../../../../src/engine/base/time/timer-wheel.js';
import type { UpstreamTarget } from '../../../../src/engine/pipeline/exchange/backend/upstream.js';
import {
  authorizationService,
  ExternalAuthorization,
} from '../../../../src/engine/pipeline/filters/external-auth/external-auth.js';
import type { ExternalAuth } from '../../../../src/shared/ir/http-filter.js';
import { decodeCheck, encodeVerdict, headerOf, type SeenCheck } from '../../../support/engine/ext-authz.js';
import { FakeExchange, fieldsOf } from '../../../support/engine/fake-exchange.js';
import { Http2Bench } from '../../../support/engine/http2-bench.js';
import { until } from '../../../support/until.js';
import { SESSION_COOKIES } from '../../../../src/engine/pipeline/exchange/steps/response-steps.js';

const compileExternalAuth = (...given: Parameters<typeof authorizationService>) =>
  new ExternalAuthorization(given[0], authorizationService(...given));

const FILTER: ExternalAuth = {
  type: 'external-auth',
  protocol: 'grpc',
  upstream: 'u',
  path: '',
  allowedRequestHeaders: [],
  allowedResponseHeaders: [],
  forwardBodyBytes: 0,
};

const same = (bytes: Buffer): Buffer => bytes;
const SERVICE = {
  check: {
    path: '/envoy.service.auth.v3.Authorization/Check',
    requestStream: false,
    responseStream: false,
    requestSerialize: same,
    requestDeserialize: same,
    responseSerialize: same,
    responseDeserialize: same,
  },
} as const;

type Response = (
  seen: SeenCheck,
  call: grpc.ServerUnaryCall<Buffer, Buffer>,
) => Buffer | grpc.status | undefined;

describe('external authorization over gRPC', () => {
  let bench: Http2Bench;
  let server: grpc.Server;
  let target: UpstreamTarget;
  let reply: Response;
  let seen: SeenCheck | undefined;

  beforeEach(async () => {
    bench = new Http2Bench();
    seen = undefined;
    reply = () => encodeVerdict({ status: { code: 0 } });
    server = new grpc.Server();
    server.addService(SERVICE, {
      check(call: grpc.ServerUnaryCall<Buffer, Buffer>, done: grpc.sendUnaryData<Buffer>): void {
        seen = decodeCheck(call.request);
        const output = reply(seen, call);
        if (typeof output === 'number') done({ code: output, details: 'as asked' });
        else if (output) done(null, output);
      },
    });
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, bound) => {
        if (error) reject(error);
        else resolve(bound);
      });
    });
    const connector = bench.connector(port);
    target = { key: 'u', choose: () => connector };
  });

  afterEach(async () => {
    server.forceShutdown();
    await bench.close();
  });

  /** Runs the filter to its end. */
  async function run(
    exchange: FakeExchange,
    filter: Partial<ExternalAuth> = {},
  ): Promise<ExternalAuthorization> {
    const compiled = compileExternalAuth({ ...FILTER, ...filter }, target, bench.wheel);
    const settled = new Promise<void>((resolve) => (exchange.onSettled = resolve));
    expect(compiled.run(exchange)).to.equal(SUSPENDED);
    await settled;
    return compiled;
  }

  it('describes the client and the request, and an OK allows it', async () => {
    let timeout: unknown;
    reply = (_seen, call) => {
      timeout = Number(call.getDeadline()) - Date.now();
      return encodeVerdict({ status: { code: 0 }, later: 7 });
    };
    const headers = { authorization: 'Bearer x', 'x-name': 'J\xc3\xbcrgen' };
    const exchange = new FakeExchange(
      { method: 'PUT', target: '/a?b=1', authority: 'a.test:80', headers },
      { context: { remoteAddress: '192.0.2.7', remotePort: 4711 } },
    );
    exchange.request.fields.add('x-list', '1');
    exchange.request.fields.add('x-list', '2');
    await run(exchange);
    expect(exchange.proceeded).to.equal(1);
    expect(timeout).to.be.within(1, 10_000);
    expect(seen?.attributes.request.http).to.deep.include({
      method: 'PUT',
      path: '/a?b=1',
      host: 'a.test:80',
      scheme: 'http',
      protocol: 'HTTP/1.1',
      headers: {
        ':authority': 'a.test:80',
        ':method': 'PUT',
        ':path': '/a?b=1',
        ':scheme': 'http',
        'x-envoy-external-address': '192.0.2.7',
        'x-request-id': seen?.attributes.request.http.id,
        authorization: 'Bearer x',
        'x-name': 'Jürgen',
        'x-list': '1,2',
      },
    });
    expect(seen?.attributes.source.address.socketAddress).to.deep.equal({
      address: '192.0.2.7',
      portValue: 4711,
    });
  });

  for (const trusted of [false, true])
    it(`gives the backend the request ID and x-envoy headers that the service saw, from ${trusted ? 'a trusted proxy' : 'a client'}`, async () => {
      const headers = {
        'x-request-id': 'forged',
        'x-envoy-internal': 'true',
        'x-envoy-decorator-operation': '/a',
      };
      const exchange = new FakeExchange({ headers }, { context: { remoteAddress: '192.0.2.7', trusted } });
      await run(exchange);
      const checked = Object.entries(seen?.attributes.request.http.headers ?? {});
      const { 'x-request-id': id, ...others } = fieldsOf(exchange.request.fields);
      expect(checked.filter(([name]) => !name.startsWith(':'))).to.have.deep.members(
        Object.entries(fieldsOf(exchange.request.fields)),
      );
      expect(id).to.match(trusted ? /^forged$/ : /^[0-9a-f]{32}$/);
      expect(
        Object.fromEntries(Object.entries(others).filter(([name]) => name.includes('envoy'))),
      ).to.deep.equal({
        'x-envoy-external-address': '192.0.2.7',
        ...(trusted && { 'x-envoy-decorator-operation': '/a' }),
      });
    });

  it('tells only the allowed headers', async () => {
    const exchange = new FakeExchange({ headers: { authorization: 'x', cookie: 'secret', 'x-token': 't' } });
    await run(exchange, { allowedRequestHeaders: ['X-Token'] });
    expect(seen?.attributes.request.http.headers).to.have.keys(
      ':authority',
      ':method',
      ':path',
      ':scheme',
      'x-token',
    );
  });

  it('changes the request and the response as the service instructs', async () => {
    reply = () =>
      encodeVerdict({
        status: { code: 0 },
        okResponse: {
          headers: [
            headerOf('X-User', 'alice'),
            headerOf('x-tag', 'two', { append: { value: true } }),
            headerOf('x-tag', 'three', { append: { value: true } }),
            headerOf('x-if-absent', 'new', { appendAction: 1 }),
            headerOf('x-if-there', 'new', { appendAction: 3 }),
            headerOf('x-late', 'appended', { append: { value: true } }),
            headerOf('x-late', 'set'),
            headerOf('cookie', 'set and removed'),
            headerOf('host', 'evil.test'),
          ],
          headersToRemove: ['Cookie', 'host'],
          responseHeadersToAdd: [headerOf('set-cookie', 'a=1'), headerOf('set-cookie', 'b=2')],
        },
      });
    const headers = { 'x-user': 'admin', 'x-tag': 'one', 'x-if-absent': 'old', cookie: 'c' };
    const exchange = new FakeExchange({ headers });
    const { responseSteps } = await run(exchange);
    expect(fieldsOf(exchange.request.fields)).to.deep.equal({
      'x-envoy-external-address': exchange.client.address,
      'x-request-id': seen?.attributes.request.http.id,
      'x-tag': 'one,two,three',
      'x-late': 'set,appended',
      'x-if-absent': 'new',
      'x-if-there': 'new',
      'x-user': 'alice',
    });
    const head = new PlainResponseHead(200, new FieldList(['set-cookie', 'own=1']));
    responseSteps[0]?.run(exchange, head);
    expect(head.fields.getAll('set-cookie')).to.deep.equal(['own=1']);
    // The exchange adds session cookies after all response steps.
    expect([...(SESSION_COOKIES.get(exchange)?.values() ?? [])]).to.deep.equal([['a=1', 'b=2']]);
    const other = new PlainResponseHead(200);
    responseSteps[0]?.run(new FakeExchange(), other);
    expect(fieldsOf(other.fields), 'another request').to.deep.equal({});
  });

  it('gives a denial to the client, with its status, headers and body', async () => {
    reply = () =>
      encodeVerdict({
        status: { code: 16 },
        deniedResponse: {
          status: { code: 401 },
          headers: [headerOf('www-authenticate', 'Basic'), headerOf('connection', 'close')],
          body: 'who are you?',
        },
      });
    const exchange = new FakeExchange();
    await run(exchange);
    expect([exchange.proceeded, exchange.status, exchange.body]).to.deep.equal([0, 401, 'who are you?']);
    expect(exchange.sent).to.deep.equal({
      'www-authenticate': 'Basic',
      'content-type': 'text/plain',
      'content-length': '12',
    });
  });

  const denials: readonly (readonly [string, Readonly<Record<string, unknown>>, number])[] = [
    ['without a response', { status: { code: 7 } }, 403],
    ['with a status of success', { status: { code: 7 }, deniedResponse: { status: { code: 200 } } }, 403],
    ['without a status, but with a denial', { deniedResponse: { status: { code: 429 } } }, 429],
    ['that says OK as well', { status: { code: 0 }, deniedResponse: {} }, 403],
    ['that says nothing', {}, 403],
    ['with an error', { status: { code: 13 }, errorResponse: { status: { code: 503 } } }, 503],
    ['with an error without a status', { status: { code: 13 }, errorResponse: {} }, 403],
    ['with an error that says OK as well', { status: { code: 0 }, errorResponse: {} }, 403],
  ];
  for (const [title, response, status] of denials) {
    it(`denies at a response ${title}`, async () => {
      reply = () => encodeVerdict(response);
      const exchange = new FakeExchange();
      await run(exchange);
      expect([exchange.proceeded, exchange.status]).to.deep.equal([0, status]);
    });
  }

  const failures: readonly (readonly [string, Response])[] = [
    ['an error of the service', () => grpc.status.INTERNAL],
    ['bytes that are no message', () => Buffer.from([0x0a, 0x7f, 0x01])],
    ['a header that splits the message', () => encodeVerdict(okWith(headerOf('x', 'a\r\nb: c')))],
    ['a header without a name', () => encodeVerdict(okWith(headerOf('', 'a')))],
    [
      'a change of the query, which is not made',
      () => encodeVerdict({ status: {}, okResponse: { queryParametersToSet: [{ key: 'a', value: 'b' }] } }),
    ],
    ['a response that is too long', () => encodeVerdict({ status: { message: 'x'.repeat(300_000) } })],
  ];
  for (const [title, output] of failures) {
    it(`denies at ${title}`, async () => {
      reply = output;
      const exchange = new FakeExchange();
      await run(exchange);
      expect([exchange.proceeded, exchange.refusedWith?.status]).to.deep.equal([0, 503]);
    });
  }

  it('denies when nobody responds in time, is there, or speaks gRPC', async () => {
    reply = () => undefined;
    const late = new FakeExchange();
    let nowMs = 0;
    const wheel = new TimerWheel(20, () => nowMs);
    compileExternalAuth(FILTER, target, wheel).run(late);
    nowMs = 10_100;
    wheel.advance();
    await until(() => late.ended);
    expect(late.refusedWith?.status).to.equal(504);
    const none: UpstreamTarget = {
      key: 'u',
      choose: () => ({ cause: 'no-endpoint' as const, status: 503, reason: 'no endpoint' }),
    };
    const alone = new FakeExchange();
    compileExternalAuth(FILTER, none, bench.wheel).run(alone);
    await until(() => alone.ended);
    expect(alone.refusedWith?.status).to.equal(503);
    const dead = bench.connector(1);
    target = { key: 'u', choose: () => dead };
    const refused = new FakeExchange();
    await run(refused);
    expect(refused.refusedWith?.status).to.equal(503);
  });

  it('knows no other method of the service', async () => {
    server.removeService(SERVICE);
    const exchange = new FakeExchange();
    await run(exchange);
    expect(exchange.refusedWith).to.deep.equal({
      status: 503,
      detail: 'external authorization: gRPC status 12',
    });
  });

  for (const [title, bytes, limit, want] of [
    ['whole', Buffer.from('hello'), 100, { body: 'hello', rawBody: '' }],
    [
      'as bytes when it is no text',
      Buffer.from([0xff, 0xfe]),
      100,
      { body: '\ufffd\ufffd', rawBody: '//4=' },
    ],
  ] as const) {
    it(`tells the body, ${title}`, async () => {
      const exchange = new FakeExchange({ method: 'POST' });
      exchange.request.contentLength = bytes.length;
      exchange.collectBody = (most, done) => {
        Object.assign(exchange, { requestBytes: bytes.length });
        done(bytes.length > most ? undefined : bytes);
      };
      await run(exchange, { forwardBodyBytes: limit });
      expect(seen?.attributes.request.http).to.deep.include({ ...want, size: bytes.length });
    });
  }
});

function okWith(header: object): Readonly<Record<string, unknown>> {
  return { status: { code: 0 }, okResponse: { headers: [header] } };
}
