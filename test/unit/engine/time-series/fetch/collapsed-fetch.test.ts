import { mock } from 'node:test';

import { expect } from 'chai';

import {
  FAILED,
  type FlightOutcome,
  type FlightTable,
  NO_RESPONSE,
  STORED,
} from '../../../../../src/engine/cache/flights/flight-table.js';
import type { Exchange } from '../../../../../src/engine/pipeline/exchange/exchange.js';
import { CollapsedFetch, type Retry } from '../../../../../src/engine/time-series/fetch/collapsed-fetch.js';

type Outcome = 'ok' | 'failed' | 'look again' | 'rejected';

/** Workers that share a table, and a backend whose responses the test gives. */
class Bench {
  readonly requests: { readonly atMs: number; readonly respond: (outcome: Outcome) => void }[] = [];
  readonly outcomes: (Outcome | Retry)[] = [];
  readonly claims = new Map<string, ((outcome: FlightOutcome) => void)[]>();
  cancelled = 0;
  readonly #sharedTable: FlightTable = {
    claim: ({ text }, ended) => {
      const waiting = this.claims.get(text);
      if (waiting) return void waiting.push(ended);
      this.claims.set(text, []);
      const end = (outcome: FlightOutcome): void => {
        const all = this.claims.get(text) ?? [];
        this.claims.delete(text);
        for (const notify of all) notify(outcome);
      };
      return { isAwaited: false, end };
    },
  };

  /** Begins the fetch of one worker. */
  begin(leader = { closed: false }): CollapsedFetch<Outcome> {
    const services = { sharedTable: this.#sharedTable, now: () => Date.now() };
    const fetch = new CollapsedFetch<Outcome>(services, {
      fetchKey: 'fetch',
      start: (_like, respond, demand) => {
        this.requests.push({ atMs: Date.now(), respond });
        demand.adopt(() => this.cancelled++);
      },
      isFailure: (outcome) => outcome === 'failed',
      isError: (outcome) => outcome === 'failed' || outcome === 'rejected',
      toWorkers: (outcome) =>
        ({ ok: STORED, failed: NO_RESPONSE, 'look again': FAILED, rejected: FAILED })[
          outcome
        ] as FlightOutcome,
      fromWorker: (outcome) => (outcome === NO_RESPONSE ? 'failed' : 'look again'),
      onEnd: () => undefined,
    });
    const respond = fetch.begin(leader as Exchange, false);
    if (respond) this.requests.push({ atMs: Date.now(), respond });
    return fetch;
  }

  follow(fetch: CollapsedFetch<Outcome>, { count = 1, closed = false } = {}): void {
    for (let i = 0; i < count; i++)
      fetch.follow({ closed } as Exchange, (outcome, retry) => this.outcomes.push(retry ?? outcome));
  }

  get times(): readonly number[] {
    return this.requests.map(({ atMs }) => atMs);
  }
}

function advance(ms: number): void {
  for (let passed = 0; passed < ms; passed += 100) mock.timers.tick(100);
}

describe('CollapsedFetch', () => {
  let bench: Bench;

  beforeEach(() => {
    mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'Date'] });
    bench = new Bench();
  });

  afterEach(() => {
    mock.timers.reset();
  });

  it('serves those behind a fetch that hangs with a second one, in all workers', () => {
    for (const fetch of [bench.begin(), bench.begin()]) bench.follow(fetch);
    advance(30_000);
    expect(bench.times).to.deep.equal([0, 30_000]);
    bench.requests[1]?.respond('ok');
    expect(bench.outcomes).to.have.members(['ok', 'look again']);
    expect(bench.claims.size, 'nobody waits for the first one any more').to.equal(0);
    bench.requests[0]?.respond('failed');
    expect(bench.outcomes).to.have.length(2);
  });

  it('sends a slow backend one request for 1,000 clients in four workers', () => {
    for (let worker = 0; worker < 4; worker++) bench.follow(bench.begin(), { count: 250 });
    advance(29_000);
    expect(bench.times).to.deep.equal([0]);
    bench.requests[0]?.respond('ok');
    advance(60_000);
    expect([bench.outcomes.length, bench.requests.length]).to.deep.equal([1_000, 1]);
  });

  it('never repeats a request that nobody else waits for, until somebody comes', () => {
    const fetch = bench.begin();
    bench.follow(fetch, { closed: true });
    advance(40_000);
    expect(bench.times).to.deep.equal([0]);
    bench.follow(fetch);
    advance(100);
    expect(bench.requests).to.have.length(2);
  });

  it('sends a query no more often than it was requested, and cancels the copies after the first response', () => {
    bench.follow(bench.begin(), { count: 2 });
    advance(200_000);
    expect([bench.times, bench.cancelled]).to.deep.equal([[0, 30_000, 60_000], 0]);
    bench.requests[0]?.respond('ok');
    advance(200);
    expect(bench.cancelled).to.equal(2);
  });

  it('recovers within 30 s in a worker that joins after several fetches have hung', () => {
    bench.follow(bench.begin(), { count: 2 });
    advance(70_000);
    bench.follow(bench.begin());
    advance(30_000);
    bench.requests[3]?.respond('ok');
    expect(bench.outcomes).to.deep.equal(['ok']);
  });

  it('cancels a background fetch when its last client has left', () => {
    const [leader, follower] = [{ closed: false }, { closed: false }];
    const fetch = bench.begin(leader);
    fetch.adopt(() => bench.cancelled++);
    fetch.follow(follower as Exchange, () => undefined);
    const counts = [leader, follower].map((client) => {
      client.closed = true;
      advance(200);
      return bench.cancelled;
    });
    expect([counts, bench.claims.size]).to.deep.equal([[0, 1], 0]);
  });

  it('passes on the timeout of a backend that stays hung', () => {
    bench.follow(bench.begin());
    advance(60_000);
    bench.requests[0]?.respond('failed');
    expect(bench.outcomes).to.deep.equal(['failed']);
  });

  it('lets the waiting requests try again when no fetch is left', () => {
    for (const fetch of [bench.begin(), bench.begin()]) bench.follow(fetch);
    advance(2_000);
    bench.requests[0]?.respond('failed');
    expect(bench.outcomes).to.deep.equal(['collapsed', 'collapsed']);
  });

  it('sends a request to the backend alone after three failures, or after a rejection', () => {
    const client = { closed: false } as Exchange;
    for (const outcome of ['failed', 'failed', 'failed'] as const) {
      bench.begin().follow(client, (_outcome, retry) => bench.outcomes.push(retry ?? outcome));
      bench.requests.at(-1)?.respond(outcome);
    }
    bench.follow(bench.begin());
    bench.requests.at(-1)?.respond('rejected');
    expect(bench.outcomes).to.deep.equal(['collapsed', 'collapsed', 'alone', 'alone']);
  });

  it('keeps a late failure from the request whose own fetch still runs, and from one that has just come', () => {
    const fetch = bench.begin();
    fetch.await((outcome) => bench.outcomes.push(outcome));
    advance(40_000);
    bench.follow(fetch);
    advance(100);
    bench.requests[1]?.respond('failed');
    bench.requests[0]?.respond('ok');
    expect(bench.outcomes).to.deep.equal(['collapsed', 'ok']);
  });

  it('keeps a running repeat when the fetch of another worker brings nothing', () => {
    bench.begin();
    bench.follow(bench.begin());
    advance(35_000);
    bench.requests[0]?.respond('look again');
    advance(30_000);
    bench.requests[1]?.respond('ok');
    expect([bench.outcomes, bench.times, bench.cancelled]).to.deep.equal([['ok'], [0, 30_000], 0]);
  });
});
