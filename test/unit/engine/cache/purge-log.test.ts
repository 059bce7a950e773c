import { expect } from 'chai';
import * as fc from 'fast-check';
import { Cells } from '../../../../src/engine/cache/stores/cells.js';
import { PURGE_LOG_CELLS, PurgeLog } from '../../../../src/engine/cache/stores/purge-log.js';
import { matchesPattern } from '../../../../src/engine/cache/stores/purge-pattern.js';
import { matches, type Purge, scopeTag } from '../../../../src/engine/cache/stores/purge.js';
import { CacheHarness } from '../../../support/engine/cache-harness.js';
import { effectsOf } from '../../../../src/engine/scripting/sandbox/filter-call.js';

const logOf = (ringBytes: number) =>
  new PurgeLog(new Cells(new Int32Array(PURGE_LOG_CELLS)), Buffer.alloc(ringBytes));

describe('PurgeLog', () => {
  const uris = ['http://a.test/x/1', 'http://a.test/x/ü', 'https://b.test/'];
  const response = fc.record({
    uri: fc.constantFrom(...uris),
    tags: fc.subarray(['red', 'green', scopeTag('shop/p')]),
    namespace: fc.constantFrom('shop', 'blog'),
  });
  const target = fc.constantFrom(
    { by: 'everything', pattern: '^/x/[0-9]' } as const,
    { by: 'prefix', value: 'http://a.test/x' } as const,
    { by: 'host', value: 'b.test' } as const,
    ...uris.map((value) => ({ by: 'uri', value }) as const),
    ...['red', 'green', 'blue'].map((value) => ({ by: 'tag', value }) as const),
  );
  const purges = fc.array(
    fc
      .tuple(target, fc.constantFrom({}, { namespace: 'shop' }, { namespace: 'other' }, { scope: 'shop/p' }))
      .map(([what, limits]): Purge => ({ atMs: 0, isSoft: false, ...what, ...limits })),
    { maxLength: 12 },
  );

  for (const [ringBytes, isExact] of [
    [2_048, true],
    [1_000, false],
    [256, false],
  ] as const)
    it(`with a ring of ${ringBytes} bytes finds every matching purge since a moment${isExact ? ', and no other' : ''}`, async () => {
      const log = logOf(ringBytes);
      await fc.assert(
        fc.property(response, purges, (subject, later) => {
          const since = log.moment;
          for (const purge of later) log.record(purge);
          const isPurged = later.some((purge) => matches(subject, purge));
          if (isPurged || isExact) expect(log.hasPurged(subject, since)).to.equal(isPurged);
        }),
        { numRuns: 1_000 },
      );
    });

  it("keeps one namespace's purges by URL from the fetches of another", () => {
    const log = logOf(2_048);
    for (let i = 0; i < 20_000; i++)
      log.record({ by: 'uri', value: `http://a.test/x/${i}`, scope: 'cms/p', isSoft: false, atMs: 0 });
    expect(log.hasPurged({ uri: uris[0]!, tags: [], namespace: 'shop' }, 0)).to.equal(false);
    expect(log.hasPurged({ uri: uris[0]!, tags: [scopeTag('cms/p')], namespace: 'cms' }, 0)).to.equal(true);
  });

  const write = (value: string): Purge => ({ by: 'uri', value, isSoft: false, atMs: 0 });

  it('keeps any number of writes from the fetches of another host', () => {
    const log = logOf(2_048);
    for (let i = 0; i < 20_000; i++) log.record(write(`http://b.test/${i}`));
    expect(log.hasPurged({ uri: uris[0]!, tags: [], namespace: 'shop' }, 0)).to.equal(false);
    expect(log.hasPurged({ uri: 'http://b.test/0', tags: [], namespace: 'shop' }, 0)).to.equal(true);
  });

  it('is exact for 30,000 writes to the same host and 2,000 tags, in a cache of 1 GiB', () => {
    const log = logOf(1024 * 1024);
    for (let i = 0; i < 30_000; i++) log.record(write(`http://a.test/${i}`));
    for (let i = 0; i < 2_000; i++)
      log.record({ by: 'tag', value: `t${i}`, namespace: 'shop', isSoft: false, atMs: 0 });
    const isPurged = (path: string, tag: string) =>
      log.hasPurged({ uri: `http://a.test/${path}`, tags: [tag], namespace: 'shop' }, 0);
    expect([isPurged('a', 'a'), isPurged('0', 'a'), isPurged('a', 't0')]).to.deep.equal([false, true, true]);
  });

  it("keeps one namespace's flood of purges from the fetches of another", () => {
    const log = logOf(2_048);
    for (let i = 0; i < 20_000; i++)
      log.record({ by: 'tag', value: `t${i}`, namespace: 'cms', isSoft: false, atMs: 0 });
    expect(log.hasPurged({ uri: uris[0]!, tags: ['t1'], namespace: 'shop' }, 0)).to.equal(false);
    expect(log.hasPurged({ uri: uris[0]!, tags: ['t1'], namespace: 'cms' }, 0)).to.equal(true);
  });
});

describe('the pattern of a purge', () => {
  it('matches like a regular expression, although most URLs are ruled out by its start', async () => {
    const atom = fc.constantFrom('/', 'a', 'b', '-', '.', '[ab]', '(?:ab)', '(a)', '\\/', '\\-', '\\.');
    const pattern = fc
      .tuple(
        fc.constantFrom('', '^', '.*'),
        fc.array(fc.tuple(atom, fc.constantFrom('', '', '?', '*', '{0,2}', '|b')), { maxLength: 5 }),
      )
      .map(([start, parts]) => start + parts.flat().join(''));
    const path = fc
      .array(fc.constantFrom('/', 'a', 'b', '-', '.'), { maxLength: 6 })
      .map((parts) => `/${parts.join('')}`);
    await fc.assert(
      fc.property(pattern, path, (text, target) => {
        expect(matchesPattern(text, `http://x.org${target}`)).to.equal(new RegExp(text).test(target));
      }),
      { numRuns: 1_000 },
    );
  });
});

describe('a write', () => {
  it('invalidates the URL that a filter has chosen although the clock was set back', () => {
    const harness = new CacheHarness();
    harness.sendRequest({ target: '/page' }, { headers: { 'cache-control': 'max-age=600' }, body: 'old' });
    expect(harness.send({ target: '/page' }).body).to.equal('old');
    harness.nowMs -= 60_000;
    const admit = harness.cache.admit.bind(harness.cache);

    harness.cache.admit = (exchange) => {
      Object.assign(effectsOf(exchange).cache, { keyUrl: { target: '/page' } });
      return admit(exchange);
    };
    harness.sendRequest({ method: 'PUT', target: '/page?x=1' });
    harness.cache.admit = admit;
    expect(harness.send({ target: '/page' }).ended).to.equal(false);
  });

  it('invalidates although the clock was set back', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, { headers: { 'cache-control': 'max-age=600' }, body: 'old' });
    expect(harness.send().body).to.equal('old');
    harness.nowMs -= 60_000;
    harness.sendRequest({ method: 'PUT' });
    expect(harness.send().ended).to.equal(false);
  });
});
