import { mock } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { TimerWheel } from '../../../../src/engine/base/time/timer-wheel.js';
import { ProgressWatch } from '../../../../src/engine/cache/fetch/progress-watch.js';
import { BodyChunk } from '../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { TAKEN } from '../../../../src/engine/pipeline/exchange/caching/response-cache.js';
import type { Exchange, ResponseTap } from '../../../../src/engine/pipeline/exchange/exchange.js';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import {
  PlainResponseHead,
  type RequestHead,
} from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { RecentResponses } from '../../../../src/engine/time-series/store/recent-responses.js';
import { DeltaCache } from '../../../../src/engine/time-series/delta-cache.js';
import type { CachePolicy } from '../../../../src/shared/ir/cache-policy.js';
import { backendOf } from '../../../support/engine/cache-harness.js';
import { FakeExchange, routeEntryOf } from '../../../support/engine/fake-exchange.js';
import { privateStore } from '../../../support/engine/private-store.js';

const START = 1_800_000_000;
const TARGETS = {
  range: () => `/api/v1/query_range?query=up&step=600&start=${START - 1200}&end=${START + 6000}`,
  instant: (nowMs: number) => `/api/v1/query?query=up&time=${nowMs / 1000}`,
  labels: () => '/api/v1/labels',
};
const KINDS = ['range', 'instant', 'labels'] as const;

/** Two workers, and a backend whose results name their tenant and the time of their evaluation. */
class Lab {
  nowMs = START * 1000 + 1;
  queryMs = 0;
  /** How far the clock advances each time that it is read. */
  tickMs = 0;
  padding = '';
  readonly duringNextFetch: (() => unknown)[] = [];
  /** The `Accept-Encoding` of each fetch. */
  readonly fetches: (string | undefined)[] = [];
  readonly store = privateStore({ maxSizeBytes: 1 << 20, maxObjectBytes: 1 << 16 });
  readonly #workers: readonly DeltaCache[];
  readonly #shared: Pick<Exchange, 'route' | 'backend'>;

  constructor(policy: Partial<CachePolicy> = {}) {
    const now = (): number => (this.nowMs += this.tickMs);
    this.#workers = [0, 1].map(
      () =>
        new DeltaCache({
          now,
          stores: new Map([['default', this.store]]),
          negativeCaches: new Map(),
          watchProgress: (handler) => new ProgressWatch(new TimerWheel(20, now), handler),
          background: { fetch: (like, head, tap) => this.#serve(like, head, tap) },
        }),
    );
    this.#shared = {
      route: routeEntryOf(''),
      backend: backendOf({ provider: 'prometheus', selfCheck: false, ...policy }),
    };
  }

  /** Starts a request that needs no relayed response. */
  begin(target: string): FakeExchange {
    const exchange = Object.assign(new FakeExchange({ target }), this.#shared);
    expect(this.#workers[0]!.admit(exchange)).to.equal(TAKEN);
    return exchange;
  }

  send(target: string, headers: Record<string, string> = {}, worker = 0): { tenant: string; atMs: number } {
    const exchange = Object.assign(new FakeExchange({ target }), this.#shared);
    for (const [name, value] of Object.entries(headers)) exchange.request.fields.set(name, value);
    const body =
      this.#workers[worker]!.admit(exchange) === TAKEN
        ? exchange.body
        : this.#serve(exchange, exchange.request, exchange.tap!);
    const [, tenant = '', atMs] = /"(\w*)@(\d+)"\]\]/.exec(body) ?? [];
    return { tenant, atMs: Number(atMs) };
  }

  #serve(exchange: Exchange, { fields }: RequestHead, tap: ResponseTap): string {
    const values = [[START + 6000, `${fields.get('x-scope-orgid') ?? ''}@${this.nowMs}`]];
    const data = { resultType: 'matrix', result: [{ metric: { padding: this.padding }, values }] };
    const text = JSON.stringify({ status: 'success', data });
    const coding = fields.get('accept-encoding');
    const body = coding ? gzipSync(text) : Buffer.from(text);
    this.fetches.push(coding);
    this.duringNextFetch.shift()?.();
    this.nowMs += this.queryMs;
    tap.onHead(
      exchange,
      new PlainResponseHead(200, new FieldList(coding ? ['content-encoding', coding] : []), body.length),
    );
    tap.onData(new BodyChunk().set(body, 0, body.length, true));
    tap.onEnd(undefined);
    return text;
  }
}

describe('small responses', () => {
  const GZIP = { 'accept-encoding': 'gzip' };

  it('to instant queries at a recent millisecond are requested uncompressed until one is large, and not stored', () => {
    const lab = new Lab();
    for (const bytes of [0, 16_000, 17_000, 17_000, 16_000, 0]) {
      lab.padding = 'a'.repeat(bytes);
      lab.send(TARGETS.instant(++lab.nowMs), GZIP);
    }
    expect(lab.fetches).to.deep.equal(['gzip', undefined, undefined, 'gzip', 'gzip', undefined]);
    expect(lab.store.statistics.objects).to.equal(0);
  });

  it('are remembered for each endpoint', () => {
    const lab = new Lab();
    lab.send('/api/v1/labels?end=1');
    for (const path of ['labels', 'label/job/values']) lab.send(`/api/v1/${path}?end=2`, GZIP);
    expect(lab.fetches).to.deep.equal([undefined, undefined, 'gzip']);
  });
});

describe('a burst of range queries', () => {
  const burst = (tickMs: number, steps = [1, 2, 3, 4]): readonly FakeExchange[] => {
    const lab = new Lab();
    const from = (start: number): string =>
      `/api/v1/query_range?query=up&step=600&start=${start}&end=${START + 6000}`;
    lab.nowMs += 86_400_000;
    lab.send(from(START));
    lab.tickMs = tickMs;
    return steps.map((step) => lab.begin(from(START + 600 * step)));
  };
  const served = (exchanges: readonly FakeExchange[]): readonly boolean[] =>
    exchanges.map(({ body }) => body.includes('matrix'));

  it('is served at once if the responses are cheap', () => {
    expect(served(burst(0))).to.deep.equal([true, true, true, true]);
  });

  it('writes identical responses once, also if they had to wait', async () => {
    const written = mock.method(RecentResponses.prototype, 'keep');
    const exchanges = burst(50, [1, 1, 1, 1, 1]);
    for (const _ of exchanges) await nextTurn();
    written.mock.restore();
    expect(served(exchanges)).to.deep.equal([true, true, true, true, true]);
    expect(written.mock.callCount()).to.equal(1);
  });

  it('lets the event loop turn after each expensive response, and skips a client that has left', async () => {
    const exchanges = burst(500);
    exchanges[2]!.closed = true;
    expect(served(exchanges)).to.deep.equal([true, false, false, false]);
    await nextTurn();
    expect(served(exchanges)).to.deep.equal([true, true, false, false]);
    await nextTurn();
    await nextTurn();
    expect(served(exchanges)).to.deep.equal([true, true, false, true]);
  });
});

describe('maxStaleness', () => {
  const maxStalenessMs = 20_000;

  it('serves no result that is older, purged, or of another tenant', async () => {
    const step = fc.record({
      kind: fc.constantFrom(...KINDS),
      tenant: fc.constantFrom('a', 'b'),
      worker: fc.nat(1),
      pauseMs: fc.nat(6000),
      queryMs: fc.nat(3000),
      purges: fc.nat(15).map((draw) => draw === 7),
    });
    await fc.assert(
      fc.property(fc.array(step, { minLength: 30, maxLength: 40 }), async (steps) => {
        const lab = new Lab({ maxStalenessMs });
        let purgedAtMs = 0;
        for (const { kind, tenant, worker, pauseMs, queryMs, purges } of steps) {
          const nowMs = (lab.nowMs += pauseMs + 1);
          lab.queryMs = queryMs;
          if (purges) await lab.store.purge({ by: 'everything', isSoft: false, atMs: (purgedAtMs = nowMs) });
          const result = lab.send(TARGETS[kind](nowMs), { 'x-scope-orgid': tenant }, worker);
          expect(result.tenant).to.equal(tenant);
          expect(result.atMs).to.be.at.least(Math.max(purgedAtMs, nowMs - maxStalenessMs));
        }
      }),
      { numRuns: 20 },
    );
  });

  for (const kind of KINDS) {
    it(`shares one ${kind} fetch among workers in each period, except with a reload`, () => {
      const lab = new Lab({ maxStalenessMs });
      for (let viewer = 0; viewer < 8; viewer++) {
        lab.send(TARGETS[kind](lab.nowMs), {}, viewer % 2);
        lab.nowMs += viewer < 7 ? 5000 : 1;
      }
      expect(lab.fetches).to.have.length(2);
      expect(lab.send(TARGETS[kind](lab.nowMs), { 'cache-control': 'no-cache' }).atMs).to.equal(lab.nowMs);
    });

    it(`does not outlast reauthorizeAfter for a ${kind} query`, () => {
      const lab = new Lab({ maxStalenessMs, reauthorizeMs: 1000 });
      for (const pauseMs of [0, 500, 500])
        lab.send(TARGETS[kind]((lab.nowMs += pauseMs)), { authorization: 'Basic YTpi' });
      expect(lab.fetches).to.have.length(2);
    });
  }

  it('gives an instant query for an earlier time its own result', () => {
    const lab = new Lab({ maxStalenessMs });
    lab.nowMs += 10_000;
    for (const agoMs of [0, 5000, 61_000, 60_000]) lab.send(TARGETS.instant(lab.nowMs - agoMs));
    expect(lab.fetches).to.have.length(4);
  });

  it('frees the memory of expired responses', () => {
    const lab = new Lab({ maxStalenessMs, volatileMs: 86_400_000 });
    for (const kind of KINDS) lab.send(TARGETS[kind](lab.nowMs));
    expect(lab.store.statistics.objects).to.equal(3);
    lab.send(TARGETS.instant((lab.nowMs += maxStalenessMs)));
    expect(lab.store.statistics.objects).to.equal(1);
  });

  it('does not share the result of a viewer whose clock is fast', () => {
    const lab = new Lab({ maxStalenessMs });
    lab.send(TARGETS.instant(lab.nowMs + 15_000));
    expect(lab.send(TARGETS.instant((lab.nowMs += 300))).atMs).to.equal(lab.nowMs);
  });

  for (const [agoMs, waits] of [
    [500, true],
    [10_000, false],
  ] as const)
    it(`${waits ? 'joins' : 'does not join'} a fetch for a time ${agoMs} ms later`, () => {
      const lab = new Lab({ maxStalenessMs });
      lab.nowMs += 15_000;
      lab.duringNextFetch.push(() => lab.send(TARGETS.instant(lab.nowMs - agoMs)));
      lab.send(TARGETS.instant(lab.nowMs));
      expect(lab.fetches).to.have.length(waits ? 1 : 2);
    });
});
