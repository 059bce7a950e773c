import { expect } from 'chai';
import { RetryBudget } from '../../../../../src/engine/pipeline/exchange/attempts/retry-budget.js';
import type { RetryPolicy } from '../../../../../src/shared/ir/upstream.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import {
  PlainRequestHead,
  PlainResponseHead,
} from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import type { HttpExchange } from '../../../../../src/engine/pipeline/exchange/http-exchange.js';
import { HttpExchangeRunner } from '../../../../../src/engine/pipeline/exchange/http-exchange-runner.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { INTERCEPT } from '../../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import type { Unavailable } from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../../../../src/engine/pipeline/exchange/backend/upstream-failure.js';
import { FAILED, PENDING, WRITTEN } from '../../../../../src/engine/transport/transport.js';
import { exchangeBetween as setUp, Tap } from '../../../../support/engine/exchange-between.js';

function part(text = '', last = false): BodyChunk {
  const bytes = Buffer.from(text);
  return new BodyChunk().set(bytes, 0, bytes.length, last);
}

const response = (status: number): PlainResponseHead => new PlainResponseHead(status);
const failure = (kind: UpstreamFailure['kind']): UpstreamFailure => ({ kind, detail: kind });
const unavailable = (status: number): Unavailable => ({ cause: 'no-endpoint', status, reason: 'none' });
const policy = (extra: Partial<RetryPolicy> = {}): RetryPolicy => ({
  attempts: 1,
  codes: [503],
  backoffMs: 0,
  ...extra,
});

describe('HttpExchange', () => {
  it('relays a response and ends once', () => {
    const { client, ended, exchange } = setUp();
    exchange.fetch.onUpstreamInformational(response(103));
    expect(exchange.fetch.onUpstreamHead(response(200), part('a'))).to.equal(WRITTEN);
    exchange.fetch.onUpstreamInformational(response(103));
    exchange.onResponseDrain();
    exchange.fetch.onUpstreamData(part('b', true));
    expect(client.received).to.deep.equal(['interim 103', 'head 200', 'data a', 'data b.', 'release']);
    expect(ended).to.deep.equal(['complete 200']);
  });

  it('receives nothing after its end', () => {
    const { client, ended, exchange, tick } = setUp();
    exchange.fetch.onUpstreamHead(response(200), part('a', true));
    const { length } = client.received;
    expect(exchange.onRequestData(part('x'))).to.equal(WRITTEN);
    expect(exchange.fetch.onUpstreamHead(response(200), part('', true))).to.equal(FAILED);
    expect(exchange.fetch.onUpstreamData(part('x'))).to.equal(FAILED);
    expect(exchange.respondData(part('x'))).to.equal(FAILED);
    const source = { resume: () => undefined, cancel: () => undefined };
    expect(exchange.respondHead(response(200), part(), source)).to.equal(FAILED);
    exchange.onRequestTrailers(new FieldList());
    exchange.fetch.onUpstreamTrailers(new FieldList());
    exchange.fetch.onUpstreamDrain();
    exchange.fetch.onUpstreamInformational(response(103));
    exchange.fetch.onUpstreamFailure(failure('truncated'));
    exchange.respondTrailers(new FieldList());
    exchange.respondAbort('shared-fetch-failed', 'late');
    exchange.onRequestAbort('late');
    exchange.sendResponse(response(200));
    exchange.forward();
    exchange.proceed();
    tick();
    expect(client.received).to.have.length(length);
    expect(ended).to.deep.equal(['complete 200']);
  });

  it('ends a response that carries nothing for too long, except of gRPC', () => {
    const events = setUp({ streamIdleMs: 200 });
    const call = setUp({ streamIdleMs: 200, method: 'POST', isGrpc: true });
    for (const { exchange } of [events, call]) exchange.fetch.onUpstreamHead(response(200), part('a'));
    for (let i = 0; i < 4; i++) {
      events.tick();
      events.exchange.fetch.onUpstreamData(part('b'));
    }
    expect(events.ended).to.deep.equal([]);
    for (let i = 0; i < 4; i++) for (const { tick } of [events, call]) tick();
    expect(events.ended).to.deep.equal(['timeout 200']);
    expect(events.client.received.slice(-2)).to.deep.equal(['abort', 'release']);
    expect(call.ended).to.deep.equal([]);
  });

  describe('a call of gRPC', () => {
    it('may be quiet for as long as its caller waits', () => {
      const times = { awaitHeadMs: 50 };
      const quiet = setUp({ method: 'POST', isGrpc: true, times });
      quiet.tick();
      expect(quiet.ended).to.deep.equal([]);
      // What is not gRPC is over by then.
      const other = setUp({ method: 'POST', times });
      other.tick();
      expect(other.ended).to.deep.equal(['gateway 504']);
    });

    it('ends with the deadline of its caller, or of the rule when that is earlier', () => {
      for (const [grpcTimeout, requestMs] of [
        ['50m', 0],
        ['50m', 60_000],
        ['1H', 50],
      ] as const) {
        const call = setUp({ method: 'POST', isGrpc: true, grpcTimeout, times: { requestMs } });
        call.tick();
        // DEADLINE_EXCEEDED, in a response of its own form.
        expect(call.ended).to.deep.equal(['gateway 200']);
        expect(call.attempts[0]?.received).to.deep.equal(['abort']);
      }
    });

    it("blames the backend for the rule's timeout, but not for the caller's deadline", () => {
      const blamed: string[] = [];
      for (const [grpcTimeout, requestMs] of [
        ['50m', 0],
        ['60m', 60_000],
        ['1H', 50],
      ] as const) {
        const onAttemptFailed = () => void blamed.push(grpcTimeout);
        setUp({ method: 'POST', isGrpc: true, grpcTimeout, times: { requestMs }, onAttemptFailed }).tick();
      }
      expect(blamed).to.deep.equal(['1H']);
    });
  });

  describe('the body of the request', () => {
    it('flows to the backend, which may hold it back', () => {
      const { attempts, client, exchange } = setUp({ method: 'POST', first: 'a', last: false });
      const [attempt] = attempts;
      expect(attempt?.body).to.equal('a');
      if (attempt) attempt.outcome = PENDING;
      expect(exchange.onRequestData(part('b'))).to.equal(PENDING);
      exchange.fetch.onUpstreamDrain();
      exchange.fetch.onUpstreamDrain();
      expect(client.received).to.deep.equal(['resume body']);
      exchange.onRequestTrailers(new FieldList(['x-sum', '1']));
      expect(attempt?.received).to.deep.equal(['data b', 'trailers']);
    });

    it('is refused when it grows beyond the limit', () => {
      const { attempts, client, ended, exchange } = setUp({ method: 'POST', last: false, limit: 2 });
      expect(exchange.onRequestData(part('abc'))).to.equal(WRITTEN);
      expect(client.received).to.include('head 413');
      expect(attempts[0]?.received).to.deep.equal(['abort']);
      expect(ended).to.deep.equal(['gateway 413']);
    });

    it('breaks off what was served already', () => {
      const { client, ended, exchange } = setUp({ method: 'POST', last: false, limit: 2 });
      exchange.fetch.onUpstreamHead(response(200), part('x'));
      exchange.onRequestData(part('abc'));
      expect(client.received).to.include('abort');
      expect(ended).to.deep.equal(['gateway 200']);
    });

    it('waits for the next attempt, trailers included', () => {
      const { attempts, client, exchange, tick } = setUp({
        method: 'PUT',
        first: 'a',
        last: false,
        retry: policy(),
      });
      exchange.fetch.onUpstreamHead(response(503), part('no', true));
      expect(client.received).to.deep.equal(['pause body']);
      expect(exchange.onRequestData(part('b'))).to.equal(WRITTEN);
      exchange.onRequestTrailers(new FieldList(['x-sum', '1']));
      tick();
      expect(attempts[1]?.body).to.equal('ab');
      expect(attempts[1]?.received).to.deep.equal(['trailers']);
    });
  });

  describe('another attempt', () => {
    it('follows a response that the policy does not take', () => {
      const { attempts, client, exchange, tick } = setUp({ retry: policy() });
      expect(exchange.fetch.onUpstreamHead(response(503), part('no'))).to.equal(FAILED);
      expect(attempts[0]?.received).to.deep.equal(['abort']);
      tick();
      exchange.fetch.onUpstreamHead(response(503), part('still', true));
      expect(client.received).to.deep.equal(['head 503', 'data still.', 'release']);
      expect(attempts).to.have.length(2);
    });

    it('must be within the budget', () => {
      const budgeted = (minRetriesPerSecond: number) => ({
        retry: policy({}),
        retryBudget: new RetryBudget(
          { percent: 0, intervalMs: 10_000, minRetriesPerSecond },
          new Int32Array(16),
        ),
      });
      const hasResponse = setUp(budgeted(0));
      hasResponse.exchange.fetch.onUpstreamHead(response(503), part('', true));
      expect(hasResponse.ended).to.deep.equal(['complete 503']);
      const failed = setUp(budgeted(0));
      failed.exchange.fetch.onUpstreamFailure(failure('timeout'));
      expect(failed.ended).to.deep.equal(['gateway 504']);
      const granted = setUp(budgeted(1));
      granted.exchange.fetch.onUpstreamFailure(failure('early'));
      granted.tick();
      expect(granted.attempts).to.have.length(2);
    });

    it('is paced by default', () => {
      const { attempts, ended, exchange, tick } = setUp({ retry: { attempts: 1, codes: [] } });
      exchange.fetch.onUpstreamFailure(failure('connect'));
      exchange.onRequestAbort('gone');
      tick();
      expect(attempts).to.have.length(1);
      expect(ended).to.deep.equal(['client 0']);
    });

    it('replaces a dead connection, once', () => {
      const { attempts, ended, exchange } = setUp({ reused: true });
      exchange.fetch.onUpstreamFailure(failure('early'));
      expect(attempts).to.have.length(2);
      exchange.fetch.onUpstreamFailure(failure('early'));
      expect(attempts).to.have.length(2);
      expect(ended).to.deep.equal(['gateway 503']);
    });

    it('is made at another endpoint when there is one', () => {
      const other = setUp({ choices: [1, 2] });
      other.exchange.fetch.onUpstreamFailure(failure('connect'));
      expect(other.attempts.map(({ endpoint }) => endpoint.port)).to.deep.equal([1, 2]);
      const none = setUp({ choices: [1, unavailable(500)] });
      none.exchange.fetch.onUpstreamFailure(failure('connect'));
      expect(none.ended).to.deep.equal(['gateway 503']);
    });

    it('is not made for a body that is no longer there', () => {
      const large = 'a'.repeat(100_000);
      const { attempts, ended, exchange } = setUp({ method: 'POST', first: large, last: false });
      exchange.onRequestData(part('b', true));
      exchange.fetch.onUpstreamFailure(failure('connect'));
      expect(attempts).to.have.length(1);
      expect(ended).to.deep.equal(['gateway 503']);
    });

    it('takes a large body along until a connection is open, and no longer', () => {
      const first = 'a'.repeat(100_000);
      const options = { method: 'PUT', first, last: false, choices: [1, 2, 3], isConnecting: true };
      const { attempts, ended, exchange } = setUp(options);
      exchange.onRequestData(part('b', true));
      exchange.fetch.onUpstreamFailure(failure('connect'));
      expect(attempts.map(({ body }) => body.length)).to.deep.equal([100_000, 100_001]);
      exchange.fetch.onUpstreamFailure(failure('early'));
      expect(ended).to.deep.equal(['gateway 503']);
    });

    it('takes the body of a POST along when no connection was made, and never when one was', () => {
      const options = { method: 'POST', first: 'a', last: false, choices: [1, 2] };
      const unsent = setUp(options);
      unsent.exchange.onRequestData(part('b', true));
      unsent.exchange.fetch.onUpstreamFailure(failure('connect'));
      expect(unsent.attempts.map(({ body }) => body)).to.deep.equal(['a', 'ab']);
      for (const kind of ['early', 'timeout'] as const) {
        const sent = setUp({ ...options, retry: policy({ attempts: 2 }) });
        sent.exchange.onRequestData(part('b', true));
        sent.exchange.fetch.onUpstreamFailure(failure(kind));
        sent.tick();
        expect(sent.attempts, kind).to.have.length(1);
        expect(sent.ended).to.deep.equal([kind === 'timeout' ? 'gateway 504' : 'gateway 503']);
      }
    });

    it('follows a 408 on a connection that was idle, for what may be sent twice', () => {
      const { attempts, ended, exchange } = setUp({ reused: true });
      expect(exchange.fetch.onUpstreamHead(response(408), part('bye'))).to.equal(FAILED);
      expect(attempts).to.have.length(2);
      expect(attempts[0]?.received).to.deep.equal(['abort']);
      // The same response to the request itself is one.
      exchange.fetch.onUpstreamHead(response(408), part('', true));
      expect(ended).to.deep.equal(['complete 408']);
      for (const options of [{ reused: false }, { reused: true, method: 'POST' }]) {
        const other = setUp(options);
        other.exchange.fetch.onUpstreamHead(response(408), part('', true));
        expect(other.ended).to.deep.equal(['complete 408']);
      }
    });
  });

  it('refuses without a backend to query', () => {
    const none = setUp({ choices: [unavailable(503)] });
    expect(none.ended).to.deep.equal(['gateway 503']);
    const nothing = setUp({ upstream: undefined });
    expect(nothing.ended).to.deep.equal(['gateway 500']);
    const grpc = setUp({ choices: [unavailable(503)], isGrpc: true });
    expect(grpc.client.received).to.deep.equal(['head 200', 'data .', 'release']);
    expect(grpc.ended).to.deep.equal(['gateway 200']);
  });

  it('breaks off a response that ends early', () => {
    const { client, ended, exchange } = setUp();
    exchange.fetch.onUpstreamHead(response(200), part('a'));
    exchange.fetch.onUpstreamFailure(failure('truncated'));
    expect(client.received.slice(2)).to.deep.equal(['abort', 'release']);
    expect(ended).to.deep.equal(['upstream 200']);
  });

  describe('a client that is gone', () => {
    it('ends the attempt', () => {
      for (const send of [
        (exchange: HttpExchange) => exchange.fetch.onUpstreamHead(response(200), part('a')),
        (exchange: HttpExchange) => {
          exchange.sendResponse(response(200), Buffer.from('a'));
          return FAILED;
        },
      ]) {
        const { attempts, client, ended, exchange } = setUp();
        client.outcome = FAILED;
        expect(send(exchange)).to.equal(FAILED);
        expect(attempts[0]?.received).to.deep.equal(['abort']);
        expect(ended).to.deep.equal(['client 200']);
      }
    });

    it('is noticed within the body', () => {
      const { attempts, client, ended, exchange } = setUp();
      exchange.fetch.onUpstreamHead(response(200), part('a'));
      client.outcome = FAILED;
      expect(exchange.fetch.onUpstreamData(part('b'))).to.equal(FAILED);
      expect(attempts[0]?.received).to.deep.equal(['abort']);
      expect(ended).to.deep.equal(['client 200']);
    });

    it('does not end a fetch that the store wants', () => {
      const tap = new Tap();
      tap.isWanted = true;
      const { attempts, client, ended, exchange } = setUp({ tap });
      exchange.fetch.onUpstreamHead(response(200), part('a'));
      exchange.onRequestAbort('gone');
      expect(client.received.at(-1)).to.equal('release');
      expect(attempts[0]?.received).to.deep.equal(['resume']);
      expect(exchange.fetch.onUpstreamData(part('b'))).to.equal(WRITTEN);
      exchange.fetch.onUpstreamTrailers(new FieldList(['x-sum', '1']));
      expect(tap.received).to.deep.equal(['head', 'data a', 'data b', 'end']);
      expect(ended).to.deep.equal(['client 200']);
      expect(client.received.filter((line) => line === 'release')).to.have.length(1);
    });

    it('ends a stored response on its way', () => {
      const { ended, exchange } = setUp({ choices: [1] });
      const calls: string[] = [];
      const source = { resume: () => calls.push('resume'), cancel: () => calls.push('cancel') };
      expect(exchange.respondHead(response(200), part('a'), source)).to.equal(WRITTEN);
      exchange.onResponseDrain();
      exchange.onRequestAbort('gone');
      expect(calls).to.deep.equal(['resume', 'cancel']);
      expect(ended).to.deep.equal(['client 200']);
    });
  });

  it('ends when the client has taken the last byte of a stored response', () => {
    for (const [end, call, termination] of [
      [
        (exchange: HttpExchange) => {
          exchange.onResponseDrain();
        },
        'resume',
        'complete',
      ],
      [
        (exchange: HttpExchange) => {
          exchange.onRequestAbort('gone');
        },
        'cancel',
        'client',
      ],
    ] as const) {
      const { client, ended, exchange } = setUp();
      const calls: string[] = [];
      const source = { resume: () => calls.push('resume'), cancel: () => calls.push('cancel') };
      client.outcome = PENDING;
      expect(exchange.respondHead(response(200), part('a', true), source)).to.equal(PENDING);
      expect(ended).to.deep.equal([]);
      end(exchange);
      expect(calls).to.deep.equal([call]);
      expect(ended).to.deep.equal([`${termination} 200`]);
      expect(client.received.at(-1)).to.equal('release');
    }
  });

  describe('a response for the tap alone', () => {
    it('does not reach the client', () => {
      const tap = new Tap();
      tap.verdict = INTERCEPT;
      const { client, exchange } = setUp({ tap });
      expect(exchange.fetch.onUpstreamHead(response(304), part('a'))).to.equal(WRITTEN);
      expect(exchange.fetch.onUpstreamData(part('b', true))).to.equal(WRITTEN);
      expect(tap.received).to.deep.equal(['head', 'data a', 'data b', 'end']);
      expect(client.received).to.deep.equal([]);
    });

    it('is a refusal when it breaks', () => {
      const tap = new Tap();
      tap.verdict = INTERCEPT;
      const { client, ended, exchange } = setUp({ tap });
      exchange.fetch.onUpstreamHead(response(200), part('a'));
      exchange.fetch.onUpstreamFailure(failure('truncated'));
      expect(tap.received.at(-1)).to.equal('abort');
      expect(client.received).to.include('head 502');
      expect(ended).to.deep.equal(['gateway 502']);
    });
  });

  describe('a tunnel', () => {
    const opened = () => {
      const set = setUp({ upgrade: 'echo', last: false });
      set.exchange.fetch.onUpstreamHead(response(101), part('hi'));
      return set;
    };

    it('ends when both sides have ended', () => {
      const { attempts, client, ended, exchange } = opened();
      expect(client.received).to.deep.equal(['head 101', 'data hi', 'resume body']);
      const [attempt] = attempts;
      if (attempt) attempt.outcome = PENDING;
      expect(exchange.onRequestData(part('a', true))).to.equal(PENDING);
      exchange.fetch.onUpstreamDrain();
      expect(client.received.at(-1)).to.equal('resume body');
      exchange.fetch.onUpstreamData(part('b', true));
      expect(attempt?.received).to.deep.equal(['data a.']);
      expect(ended).to.deep.equal(['complete 101']);
    });

    it('ends with the client', () => {
      const { attempts, ended, exchange } = opened();
      exchange.onRequestAbort('gone');
      expect(attempts[0]?.received).to.deep.equal(['abort']);
      expect(ended).to.deep.equal(['client 101']);
    });
  });

  it('fetches for the store without a client', () => {
    const { attempts, client, ended, exchange, services } = setUp();
    const tap = new Tap();
    const runner = new HttpExchangeRunner(services);
    runner.fetch(exchange, PlainRequestHead.of(exchange.request), tap);
    expect(attempts).to.have.length(2);
    const handler = attempts[1]?.handler;
    handler?.onUpstreamInformational(response(103));
    handler?.onUpstreamHead(response(200), part('a'));
    handler?.onUpstreamData(part('b', true));
    expect(tap.received).to.deep.equal(['head', 'data a', 'data b', 'end']);
    runner.fetch(exchange, PlainRequestHead.of(exchange.request), tap);
    const broken = attempts[2]?.handler;
    broken?.onUpstreamHead(response(200), part('a'));
    broken?.onUpstreamFailure(failure('truncated'));
    expect(tap.received.slice(4)).to.deep.equal(['head', 'data a', 'abort']);
    expect(client.received).to.deep.equal([]);
    expect(ended).to.deep.equal([]);
  });
});
