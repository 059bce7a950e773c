import { watchCauses } from '../../../../../src/shared/causes/report-cause.js';
import { expect } from 'chai';

import { BackendWatch } from '../../../../../src/engine/runtime/data-plane/backend-watch.js';
import { TailObserver } from '../../../../../src/engine/observability/tail/tail-observer.js';
import { TrafficObserver } from '../../../../../src/engine/runtime/data-plane/traffic-observer.js';
import type { ExchangeRecord } from '../../../../../src/engine/pipeline/exchange/exchange-record.js';
import { BusNode } from '../../../../../src/engine/base/threads/message-bus.js';
import { TrafficCounters } from '../../../../../src/shared/telemetry/traffic-counters.js';
import { RuleWatch } from '../../../../../src/engine/runtime/data-plane/rule-watch.js';

function observerOf(counters: TrafficCounters): TrafficObserver {
  return new TrafficObserver(
    counters,
    { backends: new BackendWatch(new BusNode()), rules: new RuleWatch(new BusNode()) },
    { add: () => undefined },
    new TailObserver(new BusNode(), () => undefined),
  );
}

describe('TrafficObserver', () => {
  it('reports an invalid response for the process log, and no other cause of an exchange', () => {
    const observer = observerOf(new TrafficCounters());
    const seen: unknown[] = [];
    const stop = watchCauses((cause, peer) => seen.push([cause, peer?.remoteAddress]));
    const failed = { status: 502, request: { bytes: 0 }, context: { listener: 'edge' }, cacheResult: '' };
    for (const cause of ['response-length-invalid', 'backend-closed'])
      observer.onExchangeEnd({ ...failed, cause, endpoint: { address: '192.0.2.1' } } as ExchangeRecord);
    stop();
    expect(seen).to.deep.equal([['response-length-invalid', '192.0.2.1']]);
  });

  it('forgets the row of a route that has gone, which may be given to another, and keeps that of a listener', () => {
    const counters = new TrafficCounters();
    const observer = observerOf(counters);
    const record = {
      status: 200,
      request: { bytes: 0 },
      context: { listener: 'edge' },
      rule: { route: 'shop' },
      cacheResult: '',
    } as ExchangeRecord;
    const rows = [
      ['edge', 1],
      ['shop', 2, new Map<string, number>()],
    ] as const;
    observer.follow([], rows);
    observer.onExchangeEnd(record);
    const gone = (key: string) => ({ upserts: [], removals: [key] });
    observer.follow([{ listeners: gone('edge'), routes: gone('shop') }], []);
    observer.onExchangeEnd(record);
    expect(rows.map(([, row]) => counters.readListener(row).responses[1])).to.deep.equal([2, 1]);
  });
});
