import { expect } from 'chai';
import * as fc from 'fast-check';

import type { RateLimit } from '../../../../src/controls/rate-limit/config.js';
import { resetActive } from '../../../../src/controls/rate-limit/count-table.js';
import { PublishedCounts } from '../../../../src/controls/rate-limit/published-counts.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { FakeExchange } from '../../../support/engine/fake-exchange.js';
import { sendThrough, TestLimiter } from '../../../support/engine/test-limiter.js';
import {
  RATE_CHARGES,
  RATE_LIMIT_HEADER,
} from '../../../../src/engine/pipeline/exchange/steps/rate-charges.js';
import { BACKEND_QUOTA } from '../../../../src/engine/pipeline/exchange/backend/backend-quota.js';

describe('RateGuard', () => {
  let now = 0;

  const guarded = (limit: Partial<RateLimit>): TestLimiter => new TestLimiter(limit, { now: () => now });

  const times = (count: number, passes: () => boolean): number =>
    Array.from({ length: count }, passes).filter(Boolean).length;

  beforeEach(() => {
    now = 600_000; // a window begins
  });

  it('allows as many as the limit specifies, and reports when there is room again', () => {
    const { sendRequest, passes } = guarded({ requests: 3, windowMs: 60_000 });
    expect(times(5, passes)).to.equal(3);
    const { refusedWith } = sendRequest();
    expect(refusedWith?.status).to.equal(429);
    const [name, seconds] = refusedWith?.fields ?? [];
    expect(name).to.equal('retry-after');
    now += Number(seconds) * 1000 - 1000;
    expect(passes()).to.equal(false);
    now += 1000;
    expect(passes()).to.equal(true);
  });

  it('sets no backend quota without a limit', () => {
    expect(BACKEND_QUOTA.get(guarded({ requests: 1, countsBackend: true }).sendRequest())).to.not.equal(
      undefined,
    );
    expect(BACKEND_QUOTA.get(guarded({ requests: 0, countsBackend: true }).sendRequest())).to.equal(
      undefined,
    );
  });

  it('has no two full windows side by side', () => {
    const { passes } = guarded({ requests: 10, windowMs: 60_000 });
    now += 59_000;
    expect(times(20, passes)).to.equal(10);
    now += 2_000;
    expect(times(20, passes)).to.equal(0);
    now += 58_000;
    expect(times(20, passes)).to.equal(10);
  });

  it('counts addresses apart, and of IPv6 networks of 64 bits', () => {
    const { passes } = guarded({ requests: 1 });
    const requests = [
      '192.0.2.1',
      '192.0.2.1',
      '192.0.2.2',
      '2001:db8::1',
      '2001:db8:0:0:9::',
      '2001:db8:0:1::1',
    ];
    expect(requests.map((address) => passes(address))).to.deep.equal([true, false, true, true, false, true]);
  });

  it('counts by several things at once, or all together', () => {
    const apart = guarded({ requests: 1, keys: ['client_ip', 'header:X-Tenant'] });
    const requests = [
      ['a', 'b'],
      ['a', 'b'],
      ['a', 'c'],
      ['ab', ''],
    ] as const;
    expect(requests.map((from) => apart.passes(...from))).to.deep.equal([true, false, true, true]);
    const together = guarded({ requests: 1, keys: [] });
    expect(requests.map((from) => together.passes(...from))).to.deep.equal([true, false, false, false]);
  });

  it('counts for all threads', () => {
    const one = guarded({ requests: 2 });
    const other = new TestLimiter(one.limit, { pool: one.pool, memory: one.memory, now: () => now });
    expect([one.passes(), other.passes(), one.passes(), other.passes()]).to.deep.equal([
      true,
      true,
      false,
      false,
    ]);
  });

  it('is not for clients of excepted addresses', () => {
    const { sendRequest, passes } = guarded({
      requests: 1,
      connections: 1,
      exceptAddresses: ['192.0.2.0/30', '2001:db8::/32'],
    });
    expect(times(3, () => passes('192.0.2.3'))).to.equal(3);
    expect(times(3, () => passes('2001:db8::1'))).to.equal(3);
    expect(RATE_LIMIT_HEADER.get(sendRequest('192.0.2.3'))).to.equal(undefined);
    expect(times(3, () => passes('192.0.2.4'))).to.equal(1);
  });

  it('tells what is left', () => {
    const { guard, sendRequest } = guarded({ requests: 5, windowMs: 10_000, name: 'a"b' });
    now += 9_000;
    sendRequest();
    now += 2_500;
    const exchange = sendRequest();
    const head = new PlainResponseHead(200);
    guard.respond(exchange, head);
    expect(head.fields.get('ratelimit')).to.equal('"a_b";r=3;t=8');
    expect(head.fields.get('ratelimit-policy')).to.equal('"a_b";q=5;w=10');
  });

  it('tells what is left of several limits in one field', () => {
    const exchange = new FakeExchange();
    const guards = ['day', 'minute'].map((name) => guarded({ requests: 5, name }).guard);
    const head = new PlainResponseHead(200);
    for (const guard of guards) guard.admit(exchange);
    for (const guard of guards) guard.respond(exchange, head);
    expect(head.fields.getAll('ratelimit')).to.deep.equal(['"day";r=4;t=60, "minute";r=4;t=60']);
    expect(head.fields.getAll('ratelimit-policy')).to.have.length(2);
  });

  describe('beside other limits', () => {
    it('serves the same requests as if the refused ones had never been sent', async () => {
      const limit = fc.record({
        requests: fc.integer({ min: 1, max: 8 }),
        windowMs: fc.constantFrom(1_000, 3_000, 60_000),
        keys: fc.constantFrom<readonly string[]>([], ['client_ip']),
      });
      const request = fc.record({ pauseMs: fc.oneof(fc.nat(50), fc.nat(1_500)), client: fc.nat(2) });
      const limits = fc.array(limit, { minLength: 2, maxLength: 3 });
      await fc.assert(
        fc.property(limits, fc.array(request, { minLength: 30, maxLength: 80 }), (settings, requests) => {
          const together = settings.map(guarded);
          // Each of these gets only the served requests, so it refunds nothing.
          const apart = settings.map(guarded);
          for (const { pauseMs, client } of requests) {
            now += pauseMs;
            const remoteAddress = `192.0.2.${client}`;
            const probe = new FakeExchange({}, { context: { remoteAddress } });
            const hasRoom = apart.every(({ guard }) => !guard.peek(probe, probe.request));
            if (hasRoom) for (const one of apart) expect(one.passes(remoteAddress)).to.equal(true);
            expect(sendThrough(together, remoteAddress).refusedWith === undefined).to.equal(hasRoom);
          }
        }),
      );
    });

    it('counts a request that is refused for its connections', () => {
      const [rate, connections] = [guarded({ requests: 5 }), guarded({ connections: 1 })];
      expect(times(3, () => !sendThrough([rate, connections]).refusedWith)).to.equal(1);
      expect(rate.admitted(5)).to.equal(2);
    });

    it('takes no refund from the next window', () => {
      const limiter = guarded({ requests: 5, windowMs: 60_000 });
      const charges = RATE_CHARGES.get(limiter.sendRequest());
      now += 60_000;
      limiter.passes();
      charges?.refund();
      expect(limiter.count('192.0.2.1')).to.equal(1);
    });

    it('makes up for a request that was published just before its refund, however often that happens', () => {
      const limiter = guarded({ requests: 5, windowMs: 60_000 });
      const counts = new PublishedCounts(limiter.limit, limiter.table);
      let published = 0;
      const publish = (): void => {
        for (const { requests } of counts.take(now / 60_000, 10)) published += requests;
      };
      for (let i = 0; i < 20; i++) {
        const charges = RATE_CHARGES.get(limiter.sendRequest());
        publish();
        charges?.refund();
      }
      expect([published, limiter.admitted(9)]).to.deep.equal([1, 5]);
      publish();
      expect(published).to.equal(5);
    });
  });

  describe('publishing the counts of many keys', () => {
    const keys = Array.from({ length: 400 }, (_, index) => `key ${index}`);

    function publisher(requests: number) {
      const limiter = guarded({ requests, windowMs: 60_000 });
      const counts = new PublishedCounts(limiter.limit, limiter.table);
      const take = (): number[] => counts.take(Math.floor(now / 60_000), 5000).map((one) => one.requests);
      for (const key of keys) limiter.count(key, 1);
      limiter.table.touch();
      return { limiter, take };
    }

    it('defers none of a small limit', () => {
      expect(publisher(32).take()).to.have.length(400);
    });

    it('lets keys far from their limit take turns, and loses none of their requests', () => {
      const { take } = publisher(1000);
      const turns = Array.from({ length: 8 }, () => take().length);
      expect(turns).to.deep.equal([...Array<number>(6).fill(64), 16, 0]);
    });

    it('reaches every key, although others keep getting requests', () => {
      const { limiter, take } = publisher(1000);
      const turns = Array.from({ length: 7 }, () => {
        for (const key of keys) limiter.count(key, 1);
        return take();
      });
      // A key that has waited for N turns has N + 1 requests.
      expect(turns.map((requests) => Math.max(...requests))).to.deep.equal([2, 3, 4, 5, 6, 7, 8]);
    });

    it('never defers a burst, or a key above half of its limit', () => {
      const { limiter, take } = publisher(1000);
      for (const requests of [32, 468, 2, 2]) {
        limiter.count('busy', requests);
        expect(take()).to.include(requests);
      }
    });
  });

  describe('connections', () => {
    it('are as many at a time as the limit specifies', () => {
      const { sendRequest, passes } = guarded({ connections: 2 });
      const [first] = [sendRequest(), sendRequest()];
      expect([passes(), passes('192.0.2.2')]).to.deep.equal([false, true]);
      first.atEnds.forEach((end) => {
        end();
      });
      expect([passes(), passes()]).to.deep.equal([true, false]);
    });

    it('of a thread that died are forgotten, and those that go on end only once', () => {
      const { sendRequest, passes, memory } = guarded({ connections: 1 });
      const before = sendRequest();
      resetActive(memory);
      expect(passes()).to.equal(true);
      before.atEnds.forEach((end) => {
        end();
      });
      expect(passes()).to.equal(false);
    });
  });
});
