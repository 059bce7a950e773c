import { expect } from 'chai';

import { UncacheableQueries } from '../../../../../src/engine/time-series/query/uncacheable-queries.js';

describe('UncacheableQueries', () => {
  it('leaves a query to the backend for a minute when its response was of no use twice', () => {
    const queries = new UncacheableQueries();
    queries.add('a', 'time-zone', 0);
    expect(queries.find('a', 1)).to.equal(undefined);
    queries.add('a', 'time-zone', 1000);
    expect(queries.find('a', 60_999)).to.equal('time-zone');
    expect(queries.find('a', 61_000)).to.equal(undefined);
    expect(queries.find('b', 1)).to.equal(undefined);
    queries.remove('a');
    queries.add('a', 'status-503', 2000);
    expect(queries.find('a', 2001)).to.equal(undefined);
  });
});
