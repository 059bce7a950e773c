import { expect } from 'chai';

import { GRAPHITE } from '../../../../../src/engine/time-series/graphite/graphite-provider.js';
import {
  looksBack,
  readRenderRequest,
} from '../../../../../src/engine/time-series/graphite/render-request.js';
import { parametersFor, renderWindow } from '../../../../../src/engine/time-series/graphite/render-window.js';
import { NotSplittable } from '../../../../../src/engine/time-series/syntax/statement-tokens.js';

const NOW = 1_700_000_000;

const read = (search: string): ReturnType<typeof readRenderRequest> =>
  readRenderRequest({
    method: 'GET',
    path: '/render',
    search,
    contentType: '',
    body: undefined,
    requestedAtMs: NOW * 1000 + 999,
  });

function reasonOf(search: string): string {
  try {
    read(search);
    return 'cuttable';
  } catch (error) {
    return error instanceof NotSplittable ? error.reason : String(error);
  }
}

describe('looksBack', () => {
  for (const target of [
    'servers.*.cpu-{user,system}.[0-9]',
    `aliasByNode(scale(sumSeries(a.b, c.d), 0.5), 1, "x('y')")`,
    "seriesByTag('name=cpu') | groupByTags('sum', 'host')",
  ]) {
    it(`finds that every point of ${target} stands for itself`, () => {
      expect(looksBack(target)).to.equal(false);
    });
  }

  it('knows the functions that look at the point before', () => {
    expect(looksBack("alias(perSecond(a.b), 'x')")).to.equal(true);
  });

  for (const [target, reason] of [
    ['exponentialMovingAverage(a.b, 5)', 'function-exponentialmovingaverage'],
    ["groupByNode(a.*, 1, 'movingAverage')", 'function-movingaverage'],
    ["summarize(a.b, '1h')", 'function-summarize'],
    ['a.b | highestMax(3)', 'function-highestmax'],
    ['removeEmptySeries (a.*)', 'function-removeemptyseries'],
    ["timeShift(a.b, '1d')", 'function-timeshift'],
    ['derivative(scale(perSecond(a.b), 2))', 'function-derivative'],
    ['a.b | derivative() | derivative()', 'function-derivative'],
    ["groupByNode(a.*, 1, 'keepLastValue')", 'function-keeplastvalue'],
    ['cactiStyle(a.b)', 'function-cactistyle'],
    ['randomWalk("x")', 'function-randomwalk'],
    [`alias(a.b, "x')`, 'query-not-understood'],
  ] as const) {
    it(`leaves ${target} to Graphite`, () => {
      expect(() => looksBack(target)).to.throw(reason);
    });
  }
});

describe('readRenderRequest', () => {
  it('finds each moving window and its input', () => {
    const target = "alias(movingAverage(sum(a.{b,c}, movingMax( d, '5min')), 4), 'movingSum(e, 1)')";
    expect(read(`target=${target}&format=json`).movingWindows).to.deep.equal([
      {
        call: "movingAverage(sum(a.{b,c}, movingMax( d, '5min')), 4)",
        input: "sum(a.{b,c}, movingMax( d, '5min'))",
      },
      { call: "movingMax( d, '5min')", input: 'd' },
    ]);
    expect(reasonOf('target=a|movingAverage(5,0.5)&format=json')).to.equal('function-movingaverage');
  });

  it('reads windows as dashboards write them', () => {
    expect(read('target=a&target=b&from=-6h&until=now&format=json&maxDataPoints=500')).to.deep.equal({
      targets: ['a', 'b'],
      from: NOW - 21_600,
      until: NOW,
      now: NOW,
      maxDataPoints: 500,
      looksBack: false,
      movingWindows: [],
    });
    expect(read('target=a&from=1699990000&until=-5min&format=json')).to.include({
      from: 1_699_990_000,
      until: NOW - 300,
    });
  });

  for (const [search, reason] of [
    ['target=a&from=-1h', 'format'],
    ['target=a&from=-1h&format=png', 'format'],
    ['from=-1h&format=json', 'parameters'],
    ['target=a&from=20231114&format=json', 'parameters'],
    ['target=a&from=midnight&format=json', 'parameters'],
    ['target=a&from=-1mon&format=json', 'parameters'],
    ['target=a&from=now&format=json', 'window'],
    ['target=a&from=-1h&until=-2h&format=json', 'window'],
    ['target=a&from=-1h&format=json&maxDataPoints=1', 'parameter-maxDataPoints'],
    ['target=a&from=-1h&format=json&noNullPoints=true', 'parameter-noNullPoints'],
    ['target=a&from=-1h&format=json&jsonp=f', 'parameter-jsonp'],
    ['target=a&from=-1h&from=-2h&format=json', 'parameter-from'],
  ] as const) {
    it(`leaves ${search} to Graphite`, () => {
      expect(reasonOf(search)).to.equal(reason);
    });
  }
});

describe('a moving window inside another function', () => {
  /** Responds as Graphite does: only the moving window by itself shows the shift. */
  function readWithShift(shift: number): unknown {
    const search = "target=diffSeries(a,movingAverage(a,'1h'))&from=-24h&format=json";
    const request = { method: 'GET', path: '/render', search, contentType: '', body: undefined };
    const reading = GRAPHITE.read({ ...request, requestedAtMs: NOW * 1000 });
    if (reading.type !== 'ahead') throw new Error(reading.type);
    const responses = reading.questions.map(({ query }) => {
      const parameters = new URLSearchParams(query.path.split('?')[1]);
      // The responses were cached the day before.
      const start = Math.floor(Number(parameters.get('from')) / 60) * 60 + 60 - 86_400;
      const lines = parameters
        .getAll('target')
        .map((name) => `${name},${start + (name.startsWith('moving') ? shift : 0)},${start + 60},60|1`);
      return Buffer.from(lines.join('\n'));
    });
    return reading.then(responses);
  }

  it('is split unless the retention shifts it', () => {
    expect(readWithShift(0)).to.include({ type: 'range' });
    for (const shift of [60, 3600]) expect(() => readWithShift(shift)).to.throw('archives');
  });
});

describe('renderWindow', () => {
  it('has each stored point while there are not too many', () => {
    const request = read('target=a&from=1699999900&until=1699999990&format=json&maxDataPoints=9');
    expect(renderWindow(request, 10)).to.deep.include({
      grid: { stepMs: 10_000, phaseMs: 0 },
      steps: { from: 169_999_991, to: 169_999_999 },
      whole: { from: 169_999_991, to: 169_999_998 },
      perPoint: 1,
    });
  });

  it('makes one of several when there are more, and queries so that as many are taken for one', () => {
    const request = read('target=a&from=-1h&until=now&format=json&maxDataPoints=100');
    const window = renderWindow(request, 10);
    expect(window).to.include({ perPoint: 4 });
    const { to } = window.steps;
    const requests = parametersFor(request, window, { from: to - 1, to });
    expect(requests).to.include({ maxDataPoints: 4, until: window.end - 1, from: window.end - 4 * 40 - 1 });
    // The start is as old as the client's, so the same archive is read.
    expect((requests?.['now'] ?? 0) - (requests?.['from'] ?? 0)).to.equal(3600);
    expect(parametersFor(request, window, window.steps)).to.equal(undefined);
  });
});
