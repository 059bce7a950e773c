import { setImmediate } from 'node:timers/promises';

import { expect } from 'chai';
import type { ExternalAuth } from '../../../../../../src/shared/ir/http-filter.js';
import {
  type StepOutcome,
  SUSPENDED,
} from '../../../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { TimerWheel } from '../../../../../../src/engine/base/time/timer-wheel.js';
import {
  authorizationService,
  ExternalAuthorization,
} from '../../../../../../src/engine/pipeline/filters/external-auth/external-auth.js';
import { PlayedService } from '../../../../../support/engine/played-service.js';
import { FakeExchange, fieldsOf } from '../../../../../support/engine/fake-exchange.js';

const FILTER: ExternalAuth = {
  type: 'external-auth',
  protocol: 'http',
  upstream: 'u',
  path: '/check/',
  allowedRequestHeaders: ['X-Token'],
  allowedResponseHeaders: ['X-User'],
  forwardBodyBytes: 0,
};

describe('external authorization over HTTP', () => {
  let service: PlayedService;
  let nowMs = 0;
  let wheel: TimerWheel;

  beforeEach(() => {
    service = new PlayedService();
    nowMs = 0;
    wheel = new TimerWheel(20, () => nowMs);
  });

  function run(exchange: FakeExchange, filter: Partial<ExternalAuth> = {}): StepOutcome {
    const whole = { ...FILTER, ...filter };
    return new ExternalAuthorization(whole, authorizationService(whole, service, wheel)).run(exchange);
  }

  it('queries with host, method, path and the allowed headers', () => {
    const headers = { authorization: 'Bearer x', 'x-token': 't', cookie: 'secret' };
    const exchange = new FakeExchange({ method: 'PUT', target: '/a?b=1', authority: 'a.test:80', headers });
    expect(run(exchange)).to.equal(SUSPENDED);
    expect(service.requests).to.include({
      method: 'PUT',
      authority: 'a.test:80',
      path: '/check/a?b=1',
      contentLength: 0,
    });
    expect(fieldsOf(service.requests!.fields)).to.deep.equal({
      authorization: 'Bearer x',
      'x-token': 't',
      'cdn-loop': 'trickster-gateway',
    });
  });

  it('lets a request pass at 200, with what the service reports and nothing that the client made up', async () => {
    const exchange = new FakeExchange({ headers: { 'x-user': 'admin', 'x-other': '1' } });
    run(exchange);
    expect(exchange.proceeded).to.equal(0);
    service.sendResponse(200, ['x-user', 'alice', 'x-internal', '1']);
    await setImmediate();
    expect(exchange.proceeded).to.equal(1);
    expect(fieldsOf(exchange.request.fields)).to.deep.equal({ 'x-other': '1', 'x-user': 'alice' });
    const spoofed = new FakeExchange({ headers: { 'x-user': 'admin' } });
    run(spoofed);
    service.sendResponse(200);
    await setImmediate();
    expect(fieldsOf(spoofed.request.fields)).to.deep.equal({});
  });

  it('copies no header of the response when the list is empty', async () => {
    const exchange = new FakeExchange({ headers: { 'content-type': 'text/plain' } });
    run(exchange, { allowedResponseHeaders: [] });
    service.sendResponse(200, ['x-user', 'alice', 'content-type', 'text/html', 'host', 'other']);
    await setImmediate();
    expect(fieldsOf(exchange.request.fields)).to.deep.equal({ 'content-type': 'text/plain' });
  });

  it('gives any other response to the client', async () => {
    const exchange = new FakeExchange();
    run(exchange);
    service.sendResponse(401, ['www-authenticate', 'Basic'], 'who?');
    await setImmediate();
    expect(exchange.proceeded).to.equal(0);
    expect([exchange.status, exchange.body]).to.deep.equal([401, 'who?']);
    expect(exchange.sent).to.deep.equal({ 'www-authenticate': 'Basic', 'content-length': '4' });
    for (const status of [201, 204, 304]) {
      const odd = new FakeExchange();
      run(odd);
      service.sendResponse(status);
      await setImmediate();
      expect(odd.status).to.equal(403);
    }
  });

  it('denies when the service fails, does not respond, or is not there', async () => {
    const failed = new FakeExchange();
    run(failed);
    service.handler?.onUpstreamFailure({ kind: 'connect', detail: 'ECONNREFUSED' });
    await setImmediate();
    expect(failed.refusedWith?.status).to.equal(503);
    const late = new FakeExchange();
    run(late);
    nowMs = 10_100;
    wheel.advance();
    await setImmediate();
    expect(late.refusedWith?.status).to.equal(504);
    expect(service.aborted).to.equal(true);
    service.sendResponse(200);
    await setImmediate();
    expect(late.proceeded, 'too late').to.equal(0);
    service.unavailable = true;
    const alone = new FakeExchange();
    run(alone);
    await setImmediate();
    expect(alone.refusedWith?.status).to.equal(503);
  });

  it('cuts a denial that is too long and does nothing for a client that left', async () => {
    const exchange = new FakeExchange();
    run(exchange);
    service.sendResponse(403, [], 'x'.repeat(70_000));
    await setImmediate();
    expect([exchange.status, exchange.body]).to.deep.equal([403, '']);
    const gone = new FakeExchange();
    run(gone);
    gone.closed = true;
    service.sendResponse(200);
    await setImmediate();
    expect(gone.proceeded).to.equal(0);
  });

  /** A request with `hello world`, whose length is known or not. */
  const greeting = (contentLength: number): FakeExchange => {
    const exchange = new FakeExchange({ method: 'POST' });
    exchange.request.contentLength = contentLength;
    exchange.collectBody = (most, done) => {
      const bytes = Buffer.from('hello world');
      Object.assign(exchange, { requestBytes: bytes.length });
      done(bytes.length > most ? undefined : bytes);
    };
    return exchange;
  };

  for (const contentLength of [11, -1]) {
    it(`sends the whole body or refuses it: length ${contentLength}`, async () => {
      expect(run(greeting(contentLength), { forwardBodyBytes: 11 })).to.equal(SUSPENDED);
      expect(service.body).to.equal('hello world');
      expect(service.requests?.fields.get('content-length')).to.equal('11');
      service.requests = undefined;
      const large = greeting(contentLength);
      run(large, { forwardBodyBytes: 10 });
      await setImmediate();
      expect(large.refusedWith?.status).to.equal(413);
      expect(service.requests).to.equal(undefined);
    });
  }
});
