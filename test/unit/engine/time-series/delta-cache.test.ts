import { expect } from 'chai';

import { ProgressWatch } from '../../../../src/engine/cache/fetch/progress-watch.js';
import { BodyChunk } from '../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { DeltaCache } from '../../../../src/engine/time-series/delta-cache.js';
import { TimerWheel } from '../../../../src/engine/base/time/timer-wheel.js';
import { backendOf, START } from '../../../support/engine/cache-harness.js';
import { FakeExchange, routeEntryOf } from '../../../support/engine/fake-exchange.js';
import { privateStore } from '../../../support/engine/private-store.js';

const BYTE = Buffer.from('{');

/** A fetch whose body has begun, and a second request that waits for it. */
function begin(target: string) {
  let nowMs = START;
  const timers = new TimerWheel(20, () => nowMs);
  const cache = new DeltaCache({
    stores: new Map([['default', privateStore({ maxSizeBytes: 1 << 20, maxObjectBytes: 1 << 16 })]]),
    negativeCaches: new Map(),
    background: { fetch: () => undefined },
    watchProgress: (handler) => new ProgressWatch(timers, handler),
    now: () => nowMs,
  });
  const shared = { route: routeEntryOf(''), backend: backendOf({ provider: 'prometheus' }) };
  const [first, second] = [new FakeExchange({ target }), new FakeExchange({ target })];
  for (const exchange of [first, second]) cache.admit(Object.assign(exchange, shared));
  first.tap?.onHead(first, new PlainResponseHead(200, new FieldList(), -1));
  return {
    first,
    second,
    sendByte: () => first.tap?.onData(new BodyChunk().set(BYTE, 0, 1, false)),
    pass: (seconds: number): void => {
      for (let left = seconds; left > 0; left--) {
        nowMs += 1000;
        timers.advance();
      }
    },
  };
}

for (const target of ['/api/v1/query_range?query=up&start=60&end=600&step=60', '/api/v1/labels'])
  describe(`the shared fetch of ${target}`, () => {
    it('lets the waiting requests go after a minute without a byte, and leaves its own client alone', () => {
      const { first, second, sendByte, pass } = begin(target);
      pass(50);
      sendByte();
      pass(50);
      expect(second.forwarded).to.equal(0);
      pass(15);
      expect([second.forwarded, second.refusedWith, first.isFetchAbandoned]).to.deep.equal([
        1,
        undefined,
        false,
      ]);
    });

    it('continues without its client, until it has made no progress for a minute', () => {
      const { first, second, pass } = begin(target);
      expect(first.tap?.wantsRest()).to.equal(true);
      pass(65);
      expect([second.forwarded, first.isFetchAbandoned]).to.deep.equal([1, true]);
    });
  });
