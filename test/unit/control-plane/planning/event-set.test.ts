import { expect } from 'chai';
import * as fc from 'fast-check';

import { EventSet, inOrder } from '../../../../src/control-plane/planning/event-set.js';
import { type PlannedEvent, warning } from '../../../../src/control-plane/planning/events.js';

function eventOf(nth: number, uid = 'first'): PlannedEvent {
  return warning({ kind: 'HTTPRoute', namespace: 'ns', name: `r${nth}`, uid }, 'Rejected', 'why');
}

describe('planning/event-set', () => {
  it('has what its sources report now, in order and once, and so has a set that follows it', async () => {
    const output = fc.array(
      fc.nat(600).map((nth) => eventOf(nth)),
      { maxLength: 400, size: 'max' },
    );
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c'), output)), (steps) => {
        const [set, follower] = [new EventSet(), new EventSet()];
        const sources = new Map<string, readonly PlannedEvent[]>();
        for (const [source, events] of steps) {
          sources.set(source, events);
          set.set(source, events);
          follower.follow('set', set.events);
          expect(follower.events).to.deep.equal(inOrder([...sources.values()].flat()));
        }
      }),
      { numRuns: 20 },
    );
  });

  it('stays the same when the same is reported again, but not of an object that was made anew', () => {
    const set = new EventSet();
    set.set('a', [eventOf(1)]);
    const { events } = set;
    set.set('a', [eventOf(1), eventOf(1)]);
    expect(set.events).to.equal(events);
    set.set('a', [eventOf(1, 'second')]);
    expect(set.events).to.deep.equal([eventOf(1, 'second')]);
  });
});
