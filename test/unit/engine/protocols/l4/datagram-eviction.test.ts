import { expect } from 'chai';
import * as fc from 'fast-check';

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
  it('spares slow queries and streams among many quick queries', async () => {
    const mix = fc.record({
      gapMs: fc.integer({ min: 1, max: 10 }),
      slowEvery: fc.integer({ min: 20, max: 200 }),
      slowMs: fc.integer({ min: 100, max: 8_000 }),
      streamGapMs: fc.integer({ min: 20, max: 20_000 }),
    });
    await fc.assert(
      fc.property(mix, ({ gapMs, slowEvery, slowMs, streamGapMs }) => {
        const table = new Table();
        // Once queries fill the table within 2 s, a stream that pauses for 5 s gives way to them.
        const pauseMs = gapMs < 3 ? Math.min(streamGapMs, 4_500) : streamGapMs;
        const stream = table.count(table.count(table.open(), 'received'), 'received');
        const waiting: { readonly session: Session; readonly dueAt: number }[] = [];
        let [lost, streamAt] = [0, 0];
        for (let query = 0; query < 10_000; query++, table.now += gapMs) {
          const session = table.open();
          if (query % slowEvery === 0) waiting.push({ session, dueAt: table.now + slowMs });
          else table.count(session, 'received');
          while (waiting[0] && waiting[0].dueAt <= table.now)
            lost += Number(table.count(waiting.shift()!.session, 'received').isEvicted);
          if (table.now - streamAt < pauseMs) continue;
          streamAt = table.now;
          table.count(stream, 'received');
        }
        expect([lost, stream.isEvicted, table.refused]).to.deep.equal([0, false, 0]);
      }),
      { numRuns: 20 },
    );
  });

  for (const [what, replyMs, nextMs] of [
    ['a slow query', 4_000, 0],
    ['a handshake', 20, 1_500],
  ] as const) {
    it(`takes idle sessions before ${what}`, () => {
      const table = new Table();
      for (let index = 0; index < LIMIT; index++)
        table.count(table.count(table.open(), 'received'), 'received');
      table.now += 10_000;
      const session = table.open();
      table.now += replyMs;
      table.open();
      table.count(session, 'received');
      table.now += nextMs;
      table.open();
      expect([session.isEvicted, table.refused]).to.deep.equal([false, 0]);
    });
  }

  it('admits every sender of a protocol without replies', () => {
    const table = new Table();
    for (let sender = 0; sender < 3 * LIMIT; sender++)
      for (const session = table.open(); session.sent < 5;) table.count(session, 'sent');
    expect(table.refused).to.equal(0);
  });
});
