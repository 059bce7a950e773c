import { expect } from 'chai';
import fc from 'fast-check';

import {
  EvictionOrder,
  type SessionActivity,
} from '../../../../../src/engine/protocols/l4/datagram-eviction.js';

const LIMIT = 1024;

interface Session extends SessionActivity {
  sent: number;
  received: number;
  isEvicted: boolean;
}

/** A listener's table, on a clock that the test moves. */
class Table {
  now = 0;
  refused = 0;
  readonly #order = new EvictionOrder<Session>();
  #size = 0;

  open(): Session {
    const session: Session = {
      sent: 0,
      received: 0,
      traffic: 'unanswered',
      activeAt: -Infinity,
      isEvicted: false,
    };
    if (this.#size < LIMIT) this.#size++;
    else this.#evict();
    return this.count(session, 'sent');
  }

  count(session: Session, direction: 'sent' | 'received'): Session {
    session[direction]++;
    if (!session.isEvicted) this.#order.touch(session, this.now);
    return session;
  }

  #evict(): void {
    const evicted = this.#order.next(this.now);
    if (!evicted) this.refused++;
    else {
      evicted.isEvicted = true;
      this.#order.delete(evicted);
    }
  }
}

describe('the eviction of UDP sessions', () => {
  it('spares slow queries and streams among many quick queries', () => {
    const mix = fc.record({
      gapMs: fc.integer({ min: 1, max: 10 }),
      slowEvery: fc.integer({ min: 20, max: 200 }),
      slowMs: fc.integer({ min: 100, max: 8_000 }),
      streamGapMs: fc.integer({ min: 20, max: 20_000 }),
    });
    fc.assert(
      fc.property(mix, ({ gapMs, slowEvery, slowMs, streamGapMs }) => {
        const table = new Table();
        const stream = table.count(table.count(table.open(), 'received'), 'received');
        const waiting: { readonly session: Session; readonly dueAt: number }[] = [];
        let [lost, streamAt] = [0, 0];
        for (let query = 0; query < 10_000; query++, table.now += gapMs) {
          const session = table.open();
          if (query % slowEvery === 0) waiting.push({ session, dueAt: table.now + slowMs });
          else table.count(session, 'received');
          while (waiting[0] && waiting[0].dueAt <= table.now)
            lost += Number(table.count(waiting.shift()!.session, 'received').isEvicted);
          if (table.now - streamAt < streamGapMs) continue;
          streamAt = table.now;
          table.count(stream, 'received');
        }
        expect([lost, stream.isEvicted, table.refused]).to.deep.equal([0, false, 0]);
      }),
      { numRuns: 20 },
    );
  });

  it('admits every sender of a protocol without replies', () => {
    const table = new Table();
    for (let sender = 0; sender < 3 * LIMIT; sender++)
      for (const session = table.open(); session.sent < 5;) table.count(session, 'sent');
    expect(table.refused).to.equal(0);
  });
});
