import { expect } from 'chai';

import { UncacheableQueries } from '../../../../../src/engine/time-series/query/uncacheable-queries.js';

const HOUR = { from: 1, to: 60 };
const DAY = { from: 1, to: 1440 };

describe('UncacheableQueries', () => {
  it('leaves a query to the backend for a minute when its response was of no use twice', () => {
    const queries = new UncacheableQueries();
    queries.add('a', HOUR, 'time-zone', 0);
    expect(queries.find('a', HOUR, 1)).to.equal(undefined);
    queries.add('a', HOUR, 'time-zone', 1000);
    expect(queries.find('a', HOUR, 60_999)).to.equal('time-zone');
    expect(queries.find('a', HOUR, 61_000)).to.equal(undefined);
    expect(queries.find('b', HOUR, 1)).to.equal(undefined);
    queries.remove('a', HOUR);
    queries.add('a', HOUR, 'status-503', 2000);
    expect(queries.find('a', HOUR, 2001)).to.equal(undefined);
  });

  it('passes only windows at least as long as one with too many rows', () => {
    const queries = new UncacheableQueries();
    queries.add('a', DAY, 'too-many-rows', 0);
    queries.remove('a', HOUR);
    const found = [HOUR, DAY, { from: 0, to: 1440 }].map((steps) => queries.find('a', steps, 300_000));
    expect(found).to.deep.equal([undefined, 'too-many-rows', 'too-many-rows']);
    queries.add('a', HOUR, 'time-zone', 3);
    expect(queries.find('a', HOUR, 4)).to.equal(undefined);
  });

  it('passes every window for a reason other than size', () => {
    const queries = new UncacheableQueries();
    for (const nowMs of [0, 1]) queries.add('a', DAY, 'time-zone', nowMs);
    expect(queries.find('a', HOUR, 2)).to.equal('time-zone');
  });
});
