import { expect } from 'chai';

import type { StoredResponse } from '../../../../../src/engine/cache/stored-response.js';
import { matchesPattern, patternProblem } from '../../../../../src/engine/cache/stores/purge-pattern.js';
import {
  expiredAt,
  isMeant,
  isOnHost,
  isPurge,
  ownerOf,
  type Purge,
  purgeOfEverything,
  scopeOfTag,
  scopeTag,
  widened,
} from '../../../../../src/engine/cache/stores/purge.js';

const EVERYTHING: Purge = { by: 'everything', isSoft: false, atMs: 10 };

describe('a purge', () => {
  const cases: readonly (readonly [covering: Partial<Purge>, sparing: Partial<Purge>])[] = [
    [{ atMs: 10 }, { atMs: 9 }],
    [{ atMs: 0, isOrdered: true }, { atMs: 0 }],
    [{ namespace: 'shop' }, { namespace: 'sho' }],
    [{ scope: 'shop/pages' }, { scope: 'news' }],
    [{ pattern: '^/news' }, { pattern: 'a.test' }],
    [
      { by: 'uri', value: 'https://a.test/news/1' },
      { by: 'uri', value: 'https://a.test/news' },
    ],
    [
      { by: 'prefix', value: 'https://a.test/news' },
      { by: 'prefix', value: '/news/1' },
    ],
    [
      { by: 'host', value: 'A.test' },
      { by: 'host', value: 'b.test' },
    ],
    [
      { by: 'tag', value: 'news' },
      { by: 'tag', value: 'new' },
    ],
  ];
  for (const pair of cases)
    it(`covers a response with ${pair.map((one) => JSON.stringify(one)).join(', but not with ')}`, () => {
      const response = {
        uri: 'https://a.test/news/1',
        namespace: 'shop',
        tags: ['news', scopeTag('shop/pages')],
        arrivedAtMs: 10,
      };
      const purges = pair.map((one): unknown => ({ ...EVERYTHING, ...one })).filter(isPurge);
      expect(purges.map((purge) => isMeant(response, purge))).to.deep.equal([true, false]);
    });

  it('of a host covers all its ports and no longer name', () => {
    for (const host of ['a.test', '[::1]']) {
      const endings = ['', '/', '?a', ':8080/', '.other/', 's/'];
      expect(endings.filter((rest) => isOnHost(`http://${host}${rest}`, host))).to.deep.equal(
        endings.slice(0, 4),
      );
    }
    expect(isOnHost('http://a.test:8080/', 'a.test:80')).to.equal(false);
  });

  it('from another process is rejected if a member is invalid', () => {
    const faults = [
      { atMs: '1' },
      { isSoft: 1 },
      { namespace: 1 },
      { scope: null },
      { pattern: [] },
      { by: 'tag' },
      { by: 'size', value: '1' },
    ];
    expect(isPurge(EVERYTHING)).to.equal(true);
    expect([null, ...faults.map((fault) => ({ ...EVERYTHING, ...fault }))].filter(isPurge)).to.deep.equal([]);
  });

  it("tells the tag of a scope from a backend's tag", () => {
    expect([scopeTag('shop/pages'), 'policy'].map(scopeOfTag)).to.deep.equal(['shop/pages', undefined]);
  });

  it('stays within its namespace and policy when it is widened', () => {
    const limited: Purge = {
      ...EVERYTHING,
      namespace: 'shop',
      scope: 'shop/pages',
      isOrdered: true,
      position: '1',
    };
    for (const purge of [EVERYTHING, limited])
      expect(widened({ ...purge, by: 'tag', value: 'news', pattern: 'a' })).to.deep.equal(purge);
  });

  it('that replaces unknown ones is hard and ignores clocks', () => {
    expect(purgeOfEverything(10)).to.deep.equal({ ...EVERYTHING, isOrdered: true });
  });

  it('belongs to its namespace, or to that of its policy', () => {
    expect([{ namespace: 'blog' }, { scope: 'shop/pages' }, {}].map(ownerOf)).to.deep.equal([
      'blog',
      'shop',
      '',
    ]);
  });

  it('that is soft ends a lifetime, and never extends one', () => {
    const response = {
      arrivedAtMs: 10,
      ageAtArrivalMs: 0,
      terms: { lifetimeMs: 50, mustRevalidate: true },
    } as StoredResponse;
    expect(expiredAt(response, 30)).to.deep.equal({
      ...response,
      terms: { lifetimeMs: 20, mustRevalidate: true, isPurged: true },
    });
    expect(expiredAt(response, 70)?.terms).to.include({ lifetimeMs: 50, isPurged: true });
    expect(expiredAt(expiredAt(response, 30)!, 40)).to.equal(undefined);
  });
});

describe('the pattern of a purge', () => {
  // Compiled patterns outlive a test, so each repetition in one process uses new ones.
  let serial = 0;
  const unique = (pattern: string): string => `${pattern}(?:${serial++})?`;
  const targets = ['/', '/new', '/news', '/news/1?a=b', '/old/news', '/blog', '/1.css'];

  for (const pattern of [
    '^/news',
    '/news?',
    '/news*$',
    '/news|/blog',
    '.*/news$',
    '/news.1',
    '(?i)/NEWS',
    '\\d\\.css',
    '^/1\\.css',
    '^/\\d.css',
    '/news(?i)?',
    '.?/blog',
    '[a-z]lo',
    'test',
  ])
    it(`${pattern} matches like a regular expression on the path and query`, () => {
      const [given, expected] = [unique(pattern), new RegExp(pattern.replace('(?i)', ''), 'i')];
      expect(patternProblem(given)).to.equal(undefined);
      expect(targets.filter((target) => matchesPattern(given, `https://a.test${target}`))).to.deep.equal(
        targets.filter((target) => expected.test(target)),
      );
    });

  it('matches if it cannot be evaluated', () => {
    expect(patternProblem(unique('.{300}'))).to.contain('more than 200 instructions');
    expect(matchesPattern(unique('('), 'https://a.test/')).to.equal(true);
    expect(matchesPattern(unique('\\d'), `https://a.test/${'a'.repeat(40_000)}`)).to.equal(true);
  });

  it('spares a URL that is too long to evaluate if it lacks the literal start', () => {
    for (const pattern of ['^/news', '.*/news', '/an.', '/an$'])
      expect(matchesPattern(unique(pattern), `https://a.test/${'a'.repeat(40_000)}`), pattern).to.equal(
        false,
      );
  });
});
