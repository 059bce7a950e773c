import { expect } from 'chai';

import { mergeOverviews } from '../../../../src/tools/cli/plugin/merged-server.js';
import { TrafficHistory } from '../../../../src/operations/diagnostics/traffic-history.js';
import { trafficTotals } from '../../../../src/operations/diagnostics/traffic-report.js';
import type { Overview } from '../../../../src/operations/management/api/overview.js';
import { HISTORY_MS, SAMPLE_MS } from '../../../../src/operations/management/api/traffic.js';
import { TrafficCounters } from '../../../../src/shared/telemetry/traffic-counters.js';
import { ManualClock } from '../../../support/manual-clock.js';

describe('the traffic history', () => {
  let clock: ManualClock;
  let workers: TrafficCounters[];
  let history: TrafficHistory;
  let sampling: AbortController;

  function serve(worker: number, status: number, cache: string, sent: number): void {
    workers[worker]!.countRequest(0, status, 2, { received: 0, sent });
    if (cache === '') workers[worker]!.countUncached();
    else workers[worker]!.countCacheResult(cache, sent);
  }

  beforeEach(() => {
    [clock, workers, sampling] = [
      new ManualClock(700),
      [new TrafficCounters(), new TrafficCounters()],
      new AbortController(),
    ];
    history = new TrafficHistory(
      () => trafficTotals({ blocks: () => workers, rows: () => new Map([['listener', 0]]) }),
      clock,
    );
    void history.run(sampling.signal);
  });
  afterEach(() => {
    sampling.abort();
  });

  it('counts a revalidation as saved bytes but not as a saved request', async () => {
    serve(0, 200, 'hit', 100);
    serve(1, 200, 'rhit', 20);
    serve(1, 200, 'kmiss', 3);
    serve(0, 503, '', 4000);
    await clock.advance(2 * SAMPLE_MS);
    const [first, second] = history.since(0);
    expect(first).to.include({
      atMs: 2000,
      requests: 4,
      serverErrors: 1,
      cacheRequests: 3,
      cacheHits: 2,
      cacheRevalidations: 1,
      savedRequests: 1,
      savedBytes: 120,
    });
    expect(second).to.include({ atMs: 4000, requests: 0, savedBytes: 0 });
  });

  it('keeps 15 minutes', async () => {
    await clock.advance(HISTORY_MS + 3 * SAMPLE_MS);
    expect(history.since(0)).to.have.length(450);
  });

  it('of several replicas ends at the newest sample that all of them have', async () => {
    serve(0, 200, '', 0);
    await clock.advance(2 * SAMPLE_MS);
    const replica = (name: string, count: number) => {
      const value: Overview = {
        scope: 'replica',
        replicas: [],
        revision: '',
        problems: [],
        problemCount: 0,
        samples: history.since(0).slice(0, count),
      };
      return { name, value };
    };
    const { samples } = mergeOverviews([replica('a', 2), replica('b', 1)], []);
    expect(samples.map(({ atMs, requests }) => [atMs, requests])).to.deep.equal([[2000, 2]]);
  });
});
