import { expect } from 'chai';

import { Advisor } from '../../../../src/operations/advice/advisor.js';
import { omissionText } from '../../../../src/operations/management/api/advice.js';

function createAdvisor() {
  let deliver: (batch: object) => void = () => undefined;
  const bus = { publish: () => undefined, subscribe: (_: unknown, to: typeof deliver) => (deliver = to) };
  const advisor = new Advisor(bus as never, {
    replica: 'one',
    roundTrip: () => Promise.resolve(),
    cacheBytes: () => 1e6,
    routeOf: (key) => key,
    routePrefixes: () => undefined,
    served: () => undefined,
  });
  let observation = 0;
  /** Observes routes of which the Nth has N requests, or else only cached requests. */
  const observe = (
    routes: number,
    { cachedRequests = 0, signal = new AbortController().signal, ...request } = {},
  ) => {
    const advice = advisor.observe({ durationMs: 1, ...request }, signal);
    const counts = Array.from(
      { length: routes },
      (_, index) =>
        [
          `HTTPRoute/shop/r${index}`,
          { requests: cachedRequests > 0 ? 0 : index + 1, cachedRequests, hits: 0 },
        ] as const,
    );
    deliver({ observation: ++observation, samples: [], counts: new Map(counts), assets: new Map() });
    return advice;
  };
  return { advisor, observe };
}

describe('the advisor', () => {
  it('advises the 100 busiest routes, and says how many it leaves out', async () => {
    const advice = await createAdvisor().observe(130);
    expect(Math.min(...advice.routes.map(({ requests }) => requests))).to.equal(31);
    expect(omissionText(advice)).to.contain('30 more routes');
  });

  it('mentions no omission if every route has advice', async () => {
    expect(omissionText(await createAdvisor().observe(100))).to.equal(undefined);
  });

  describe('after good advice from ten minutes of traffic', () => {
    const realNow = Date.now;
    afterEach(() => (Date.now = realNow));

    for (const [name, minutes, options, isReplaced] of [
      ['is complete', 1, {}, true],
      ['is stopped after a longer time', 11, { signal: AbortSignal.abort() }, true],
      ['is stopped early', 2, { signal: AbortSignal.abort() }, false],
      ['lasts seconds', 0.1, {}, false],
      ['sees too little traffic', 10, { cachedRequests: 0 }, false],
      ['covers one route', 10, { routePrefixes: ['HTTPRoute/shop/r0@'] }, false],
    ] as const)
      it(`${isReplaced ? 'replaces' : 'keeps'} it if the next observation ${name}`, async () => {
        let now = 0;
        Date.now = () => now;
        const { advisor, observe } = createAdvisor();
        const first = observe(1, { cachedRequests: 500 });
        now += 600_000;
        const good = await first;
        const second = observe(1, { cachedRequests: 500, ...options });
        now += minutes * 60_000;
        const latest = await second;
        expect(advisor.state).to.deep.equal(isReplaced ? { advice: latest } : { advice: good, latest });
      });
  });
});
