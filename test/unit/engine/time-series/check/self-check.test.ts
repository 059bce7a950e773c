import { expect } from 'chai';
import * as fc from 'fast-check';

import { QueryStatistics } from '../../../../../src/engine/cache/admin/query-statistics.js';
import { SeriesFindings } from '../../../../../src/engine/cache/admin/series-findings.js';
import { ProgressWatch } from '../../../../../src/engine/cache/fetch/progress-watch.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import type { Exchange, ResponseTap } from '../../../../../src/engine/pipeline/exchange/exchange.js';
import { TAKEN } from '../../../../../src/engine/pipeline/exchange/caching/response-cache.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import type { MessageBus, Topic } from '../../../../../src/engine/base/threads/message-bus.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { DeltaCache } from '../../../../../src/engine/time-series/delta-cache.js';
import type { CachePolicy } from '../../../../../src/shared/ir/cache-policy.js';
import { backendOf } from '../../../../support/engine/cache-harness.js';
import { FakeExchange, routeEntryOf } from '../../../../support/engine/fake-exchange.js';
import { privateStore } from '../../../../support/engine/private-store.js';

const STEP = 15;
const START = 1_800_000_000;

/** Two workers with one store, a backend that responds at once, and a clock in seconds. */
class Lab {
  now = START;
  status = 200;
  tail = '';
  /** Fetches are aborted without an outcome. */
  losesFetches = false;
  /** The value of a step in a request that begins at `start`, or undefined if it has none. */
  valueAt: (time: number, start: number, query: string) => number | undefined = (time) => time % 97;
  readonly sent: { readonly steps: number; readonly authorization: string | undefined }[] = [];
  readonly #statistics = new QueryStatistics();
  readonly #workers: DeltaCache[];
  readonly #shared;
  readonly #pending: (() => void)[] = [];
  #requests = 0;

  constructor(policy: Partial<CachePolicy> = {}) {
    const now = (): number => this.now * 1000;
    const timers = new TimerWheel(20, now);
    const stores = new Map([['default', privateStore({ maxSizeBytes: 1 << 24, maxObjectBytes: 1 << 20 })]]);
    const subscribers: ((value: unknown) => void)[] = [];
    const bus: MessageBus = {
      publish: (_, value) => {
        for (const subscriber of subscribers) subscriber(value);
      },
      subscribe: <T>(topic: Topic<T>, subscriber: (value: T) => void) =>
        subscribers.push((value) => {
          subscriber(topic.read(value));
        }),
    };
    const options: ConstructorParameters<typeof DeltaCache>[0] = {
      stores,
      now,
      queries: this.#statistics,
      negativeCaches: new Map(),
      watchProgress: (handler) => new ProgressWatch(timers, handler),
      background: {
        fetch: (like, { path, fields }, tap) =>
          this.#pending.push(() => this.#serve(like, path, fields.get('authorization'), tap)),
      },
    };
    this.#workers = [0, 1].map(() => new DeltaCache({ ...options, findings: new SeriesFindings(bus) }));
    this.#shared = {
      route: routeEntryOf(''),
      backend: backendOf({ provider: 'prometheus', selfCheckPercent: 0, ...policy }),
    };
  }

  get counts() {
    return this.#statistics.counts()[0]!;
  }

  /** Returns the status if it is not 200, and otherwise whether the response is the backend's own. */
  request({
    end = this.now,
    seconds = 3600,
    query = 'up',
    authorization = '',
    endpoint = 'query_range',
  } = {}): boolean | number {
    const target = `/api/v1/${endpoint}?query=${query}&start=${end - seconds}&end=${end}&step=${STEP}${endpoint === 'query' ? `&time=${end}` : ''}`;
    const exchange = Object.assign(new FakeExchange({ target }), this.#shared);
    if (authorization !== '') exchange.request.fields.set('authorization', authorization);
    return this.#send(exchange, target);
  }

  #send(exchange: FakeExchange, target: string): boolean | number {
    const verdict = this.#workers[this.#requests++ % 2]!.admit(exchange);
    while (this.#pending.length > 0) this.#pending.shift()!();
    const isForwarded = verdict !== TAKEN || exchange.forwarded > 0;
    const body = isForwarded
      ? this.#serve(exchange, target, exchange.request.fields.get('authorization'), exchange.tap)
      : exchange.body;
    while (this.#pending.length > 0) this.#pending.shift()!();
    const status = isForwarded ? this.status : (exchange.refusedWith?.status ?? exchange.status);
    return status === 200 ? body === this.#responseFor(target).body : status;
  }

  /** Refreshes every 30 s, and returns the minutes at which the graph was wrong. */
  watch(minutes: number, terms: Parameters<Lab['request']>[0] = {}): number[] {
    return Array.from({ length: 2 * minutes }, (_, index) => index / 2).filter(() => {
      this.now += 30;
      return this.request(terms) !== true;
    });
  }

  #responseFor(target: string): { body: string; steps: number } {
    const parameters = new URLSearchParams(target.split('?')[1]);
    const [start, end] = [Number(parameters.get('start')), Number(parameters.get('end'))];
    const times = Array.from({ length: (end - start) / STEP + 1 }, (_, index) => start + index * STEP);
    const values = times
      .map((time) => [time, String(this.valueAt(time, start, parameters.get('query')!))])
      .filter(([, value]) => value !== 'undefined');
    const result = JSON.stringify(values.length > 0 ? [{ metric: {}, values }] : []);
    return {
      body: `{"status":"success","data":{"resultType":"matrix","result":${result}}${this.tail}}`,
      steps: times.length,
    };
  }

  #serve(
    exchange: Exchange,
    target: string,
    authorization: string | undefined,
    tap: ResponseTap | undefined,
  ): string {
    const { body, steps } = this.#responseFor(target);
    this.sent.push({ steps, authorization });
    if (this.losesFetches) {
      tap?.onAbort();
      return '';
    }
    tap?.onHead(exchange, new PlainResponseHead(this.status, new FieldList(), body.length));
    tap?.onData(new BodyChunk().set(Buffer.from(body), 0, body.length, true));
    tap?.onEnd(undefined);
    return body;
  }
}

function lateLab(minutes: number, policy: Partial<CachePolicy> = {}): Lab {
  const lab = new Lab(policy);
  lab.valueAt = (time) => (time <= lab.now - minutes * 60 ? time % 97 : undefined);
  return lab;
}

it('a range query fails after a bounded number of lost fetches', () => {
  const lab = new Lab();
  expect(lab.request()).to.equal(true);
  lab.now += 600;
  lab.losesFetches = true;
  expect(lab.request()).to.equal(502);
  expect(lab.sent.length).to.be.within(3, 40);
});

describe('the self-check of time series', function () {
  this.timeout(60_000);

  for (const minutes of [2, 3, 6, 10]) {
    it(`learns that data is ${minutes} minutes late, and then stays right in every worker`, () => {
      const lab = lateLab(minutes);
      expect(Math.max(...lab.watch(100))).to.be.below(6);
      expect(lab.counts.latenessMs / 60_000).to.be.within(minutes, 2 * minutes + 2);
      expect(lab.counts.differed).to.be.above(0);
      expect(lab.counts.passed).to.deep.equal([]);
    });
  }

  it('repairs the hole of a single delay, and forgets the lateness later', () => {
    const lab = new Lab();
    lab.valueAt = (time) => (time > START && lab.now < START + 600 ? undefined : 1);
    expect(Math.max(...lab.watch(80))).to.be.below(15);
    expect(lab.counts.latenessMs).to.equal(0);
  });

  it('fetches nothing again when it is turned off', () => {
    const lab = lateLab(3, { selfCheck: false, selfCheckPercent: 100 });
    expect(lab.watch(20)).to.include(19.5);
    expect(Math.max(...lab.sent.slice(1).map(({ steps }) => steps))).to.equal(8);
  });

  it('reads less than a tenth of the samples of a three-hour panel with punctual data', () => {
    const lab = lateLab(0);
    lab.request({ seconds: 10_800 });
    lab.sent.length = 0;
    expect(lab.watch(60, { seconds: 10_800 })).to.deep.equal([]);
    // Each request also reads five minutes before its window. The default sample adds 1 %.
    const read = lab.sent.reduce((sum, { steps }) => sum + steps + 20, 0);
    expect(read / (120 * 741) + 0.01).to.be.below(0.1);
    expect(lab.counts).to.include({ differed: 0, latenessMs: 0, accelerated: 121 });
  });

  it('sends one request for each refresh of punctual data, for any window and any pauses', async () => {
    const pauses = fc.array(fc.constantFrom(15, 30, 60, 135, 300, 720, 900), {
      minLength: 40,
      maxLength: 60,
    });
    await fc.assert(
      fc.property(fc.constantFrom(300, 900, 3600, 21_600), pauses, (seconds, all) => {
        const lab = lateLab(0);
        for (const pause of all) {
          lab.now += pause;
          expect(lab.request({ seconds, authorization: 'Basic YTpi' })).to.equal(true);
        }
        expect(lab.sent).to.have.length(all.length);
      }),
      { numRuns: 20, examples: [[21_600, Array(20).fill(720)]] },
    );
  });

  it('repairs a punctual query within six minutes once its data is up to nine minutes late [extended]', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 6, max: 40 }), fc.integer({ min: 2, max: 9 }), (before, minutes) => {
        const lab = lateLab(0);
        lab.watch(before);
        const stalledAt = lab.now;
        lab.valueAt = (time) => (time <= Math.max(stalledAt, lab.now - minutes * 60) ? time % 97 : undefined);
        expect(Math.max(...lab.watch(40))).to.be.below(minutes + 6);
      }),
      { numRuns: 20 },
    );
  });

  it('repairs a single point that is up to 15 minutes late', () => {
    for (let minutes = 2; minutes <= 15; minutes++) {
      const lab = lateLab(0);
      lab.watch(minutes + 7);
      const late = lab.now + STEP;
      lab.valueAt = (time) => (time === late && lab.now < late + minutes * 60 ? undefined : time % 97);
      expect(Math.max(...lab.watch(35))).to.be.below(minutes + 15);
    }
  });

  it('learns no lateness from results that the backend does not repeat', () => {
    const lab = new Lab();
    lab.valueAt = () => lab.sent.length;
    lab.watch(60);
    expect(lab.counts).to.include({ latenessMs: 0, accelerated: 120 });
    expect(lab.sent.length).to.be.within(121, 123);
  });

  it('fetches the same steps for a query, whatever the results of another query are', () => {
    const stepsBeside = (other: (lab: Lab, time: number) => number): number[] => {
      const lab = new Lab();
      lab.valueAt = (time, _, query) => (query === 'up' ? 1 : other(lab, time));
      return Array.from({ length: 80 }, () => {
        lab.now += 30;
        for (const query of ['other', 'third', 'up']) lab.request({ query });
        return lab.sent.at(-1)!.steps;
      });
    };
    const usual = stepsBeside(() => 1);
    expect(stepsBeside(({ sent }) => sent.length)).to.deep.equal(usual);
    expect(stepsBeside(({ now }, time) => Number(time < now - 600))).to.deep.equal(usual);
  });

  it('is right from the start for a new query whose data is as late as that of another', () => {
    const lab = lateLab(10);
    lab.watch(10);
    expect(lab.watch(20, { query: 'other' })).to.deep.equal([]);
  });

  it('repairs a backfill with the credentials of the request that was sampled', () => {
    const lab = new Lab({ selfCheckPercent: 100 });
    const old = { end: START - 86_400, authorization: 'Basic YTpi' };
    lab.request(old);
    lab.valueAt = (time) => (time === old.end - 600 ? 1000 : time % 97);
    expect(lab.watch(2, old)).to.deep.equal([0]);
    expect(lab.counts).to.include({ differed: 1, latenessMs: 0 });
    expect(lab.counts.lastDifference?.query).to.equal('up');
    expect(new Set(lab.sent.map(({ authorization }) => authorization))).to.deep.equal(
      new Set([old.authorization]),
    );
  });

  it('passes a query through whose points depend on the window', () => {
    const lab = new Lab({ selfCheckPercent: 100 });
    lab.valueAt = (time, start) => time - start;
    expect(Math.max(...lab.watch(30))).to.be.below(5);
    expect(lab.counts.passed.map(({ reason }) => reason)).to.deep.equal(['keeps-differing']);
  });

  it('takes no rounding of floats for a difference', () => {
    const lab = new Lab({ selfCheckPercent: 100 });
    lab.valueAt = () => (lab.now % 60 === 0 ? 0.3 : 0.1 + 0.2);
    lab.watch(10);
    expect(lab.counts.checked).to.be.above(5);
    expect(lab.counts.differed).to.equal(0);
  });
});

describe('a user whose access is revoked', () => {
  for (const endpoint of ['query_range', 'query']) {
    it(`gets no cached ${endpoint} after a minute`, () => {
      const lab = new Lab();
      const old = { end: START - 86_400, authorization: 'Basic YTpi', endpoint };
      for (let time = 0; time < 6; time++) lab.request(old);
      lab.status = 401;
      lab.now += 59;
      expect([lab.request(old), lab.request(old), lab.sent.length]).to.deep.equal([true, true, 1]);
      lab.now += 1;
      expect([lab.request(old), lab.request(old), lab.request(old)]).to.deep.equal([401, 401, 401]);
    });
  }

  it('costs one step a minute while it is not, and nothing without credentials', () => {
    for (const [authorization, expected] of [
      ['Basic YTpi', [241, 1, 1]],
      ['', [241]],
    ] as const) {
      const lab = new Lab();
      expect(lab.watch(2.5, { end: START - 86_400, authorization })).to.deep.equal([]);
      expect(lab.sent.map(({ steps }) => steps).slice(0, 3)).to.deep.equal(expected);
    }
  });
});

describe('VictoriaMetrics', () => {
  /** A sample lasts until the next one only if a request reads at least two. */
  function victoria(every: number): Lab {
    const lab = new Lab();
    lab.tail = ',"stats":{"seriesFetched": "1","executionTimeMsec":0}';
    lab.valueAt = (time, start) => {
      const read = Math.floor(lab.now / every) - Math.floor((start - 315) / every);
      return time % every === 0 || (read > 1 && time - (time % every) > start - 315) ? 1 : undefined;
    };
    return lab;
  }

  it('is queried with an overlap, so a sparse series gets no holes', () => {
    const lab = victoria(300);
    expect(lab.watch(20)).to.deep.equal([]);
    expect(lab.counts.passed).to.deep.equal([]);
  });

  it('evaluates the whole window of a series that is too sparse for the overlap', () => {
    const lab = victoria(1200);
    expect(Math.max(...lab.watch(60))).to.be.below(10);
    expect(lab.counts.passed.map(({ reason }) => reason)).to.include('keeps-differing');
  });

  it('stays accelerated if its data is late', () => {
    for (const minutes of [2, 3, 6, 10]) {
      const lab = Object.assign(lateLab(minutes), { tail: victoria(15).tail });
      expect(Math.max(...lab.watch(70))).to.be.below(6);
      expect(lab.counts.passed).to.deep.equal([]);
    }
  });

  it('replaces the stored points that an overlap contradicts', () => {
    const lab = victoria(15);
    const end = START - 86_400;
    lab.request({ end });
    lab.valueAt = () => 2;
    expect(lab.request({ end: end + 60 })).to.equal(true);
    const sent = lab.sent.length;
    expect(lab.request({ end, seconds: 600 })).to.equal(true);
    expect(lab.sent).to.have.length(sent);
    expect(lab.request({ end: end + 120 })).to.equal(true);
    expect(lab.counts).to.deep.include({ accelerated: 4, passed: [] });
    expect(lab.counts.differed).to.equal(1);
  });

  for (const query of ['x%20default%200', 'limitk(1,x)', 'scalar(x)', 'sort_desc(x)']) {
    it(`evaluates ${query} itself, unlike Prometheus`, () => {
      const [own, prometheus] = [victoria(15), new Lab()];
      for (const lab of [own, prometheus]) lab.watch(2, { query });
      expect(own.counts).to.deep.include({ accelerated: 0, passed: [{ reason: 'metricsql', requests: 4 }] });
      expect(prometheus.counts.accelerated).to.equal(4);
    });
  }
});

describe('a volatile window in a comment', () => {
  it('does not use the points that were stored without it', () => {
    const lab = new Lab();
    const query = encodeURIComponent('up # trickster-volatile-window:3000');
    lab.request();
    lab.valueAt = (time) => (time === START - 1800 ? 1000 : time % 97);
    expect(lab.request({ query })).to.equal(true);
    expect(lab.request({ query })).to.equal(true);
    expect(lab.sent.at(-1)!.steps).to.be.at.most(3000 / STEP + 1);
  });
});
