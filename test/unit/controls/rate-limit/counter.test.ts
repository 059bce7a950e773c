import { expect } from 'chai';
import * as fc from 'fast-check';

import { FakeExchange } from '../../../support/engine/fake-exchange.js';
import { TestLimiter } from '../../../support/engine/test-limiter.js';

const START_MS = 1_800_000_000_000;

/** Bursts of requests. A pause is in thousandths of a window. */
const traffic = fc.record({
  requests: fc.integer({ min: 1, max: 30 }),
  windowMs: fc.constantFrom(1_000, 5_334, 60_000, 86_400_000, 90 * 86_400_000),
  bursts: fc.array(
    fc.record({
      pause: fc.oneof(fc.nat(50), fc.nat(1_000), fc.nat(2_500)),
      size: fc.oneof(fc.constant(1), fc.nat(40)),
    }),
    { minLength: 5, maxLength: 25 },
  ),
});

describe('a rate limit, against an exact log of its requests,', () => {
  let now = 0;

  function limiterOf(settings: ConstructorParameters<typeof TestLimiter>[0]): TestLimiter {
    now = START_MS;
    return new TestLimiter(settings, { now: () => now });
  }

  function play(
    bursts: readonly { pause: number; size: number }[],
    windowMs: number,
    send: () => void,
  ): void {
    for (const { pause, size } of bursts) {
      now += Math.round((pause * windowMs) / 1_000);
      for (let sent = 0; sent < size; sent++) send();
    }
  }

  const inLast = (log: readonly number[], ms: number): number => log.filter((at) => at > now - ms).length;

  it('never refuses a client within the limit', async () => {
    await fc.assert(
      fc.property(traffic, ({ requests, windowMs, bursts }) => {
        const { passes } = limiterOf({ requests, windowMs });
        const log: number[] = [];
        play(bursts, windowMs, () => {
          now = Math.max(now, (log.at(-requests) ?? 0) + windowMs);
          log.push(now);
          expect(passes()).to.equal(true);
        });
      }),
    );
  });

  it('never admits more than twice the limit in one window', async () => {
    await fc.assert(
      fc.property(traffic, ({ requests, windowMs, bursts }) => {
        const { passes } = limiterOf({ requests, windowMs });
        const log: number[] = [];
        play(bursts, windowMs, () => {
          if (passes()) log.push(now);
          expect(inLast(log, windowMs)).to.be.at.most(2 * requests);
          expect(inLast(log, 5 * windowMs)).to.be.at.most(6 * requests);
        });
      }),
    );
  });

  it('serves a client after Retry-After, and not a second earlier', async () => {
    await fc.assert(
      fc.property(traffic, fc.boolean(), ({ requests, windowMs, bursts }, isBucket) => {
        const { sendRequest, passes } = limiterOf({
          requests,
          windowMs,
          ...(isBucket && { refillMs: windowMs / requests }),
        });
        play(bursts, windowMs, () => {
          const seconds = sendRequest().refusedWith?.fields?.[1];
          if (seconds === undefined) return;
          now += Number(seconds) * 1_000 - 1_000;
          expect(passes()).to.equal(false);
          now += 1_000;
          expect(passes()).to.equal(true);
        });
      }),
    );
  });

  it('gives a client that never pauses its quota once a day, from the first day', () => {
    for (const hour of [0, 5, 13, 23]) {
      const limiter = limiterOf({ requests: 20, windowMs: 86_400_000 });
      now += hour * 3_600_000;
      const days = Array.from({ length: 4 }, () => {
        let served = 0;
        for (let hours = 0; hours < 24; hours++, now += 3_600_000) served += limiter.admitted(25);
        return served;
      });
      expect(days).to.deep.equal([20, 20, 20, 20]);
    }
  });

  it("decides as nginx's leaky buckets do, where a refused request counts in none", async () => {
    const zone = fc.record({ rate: fc.integer({ min: 1, max: 9 }), burst: fc.integer({ min: 9, max: 30 }) });
    await fc.assert(
      fc.property(traffic, fc.array(zone, { minLength: 1, maxLength: 2 }), ({ bursts }, zones) => {
        const guards = zones.map(({ rate, burst }, index) => {
          const windowMs = Math.ceil(((burst + 1) * 1_000) / rate);
          return limiterOf({ key: `zone/${index}`, requests: burst + 1, windowMs, refillMs: 1_000 / rate })
            .guard;
        });
        /** The excess is in thousandths of a request. */
        let state = zones.map((one) => ({ ...one, excess: 0, at: 0 }));
        play(bursts, 3_000, () => {
          const next = state.map((one) => ({
            ...one,
            excess: Math.max(0, one.excess - one.rate * (now - one.at) + 1_000),
            at: now,
          }));
          const isServed = next.every(({ excess, burst }) => excess <= burst * 1_000);
          if (isServed) state = next;
          const exchange = new FakeExchange();
          for (const guard of guards) if (!exchange.refusedWith) guard.admit(exchange);
          expect(exchange.refusedWith === undefined).to.equal(isServed);
        });
      }),
    );
  });
});
