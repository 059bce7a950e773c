import { expect } from 'chai';
import * as fc from 'fast-check';

import { EXACT_STATUSES, type ResponseCounts } from '../../../../src/shared/telemetry/response-counters.js';
import { TrafficCounters } from '../../../../src/shared/telemetry/traffic-counters.js';

describe('ResponseCounters', () => {
  it('count the first statuses of a row exactly, and further ones by their class', async () => {
    const { responses } = new TrafficCounters();
    const request = fc.tuple(fc.nat(1), fc.integer({ min: 100, max: 999 }), fc.nat(20_000));
    await fc.assert(
      fc.property(fc.array(request, { size: 'medium' }), (requests) => {
        for (const row of [0, 1]) responses.clear(row);
        for (const [row, status, ms] of requests) responses.count(row, status, ms, 10);
        for (const row of [0, 1]) {
          const statuses = requests.filter(([own]) => own === row).map(([, status]) => status);
          const exact = [...new Set(statuses)].slice(0, EXACT_STATUSES);
          const codes = Map.groupBy(statuses, (status) =>
            exact.includes(status) ? String(status) : `${String(Math.min(status, 599))[0]}xx`,
          );
          const counts: ResponseCounts = {
            statuses: new Map(),
            durationSum: 0,
            durationBuckets: [],
            sentBytes: 0,
            cacheRequests: 0,
            cacheHits: 0,
          };
          responses.addTo(counts, row);
          expect(counts.sentBytes).to.equal(10 * statuses.length);
          expect(counts.statuses).to.deep.equal(new Map([...codes].map(([code, all]) => [code, all.length])));
          expect(counts.durationBuckets.reduce((sum, count) => sum + count)).to.equal(statuses.length);
        }
      }),
    );
  });
});
