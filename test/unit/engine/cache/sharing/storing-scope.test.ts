import { expect } from 'chai';
import * as fc from 'fast-check';

import { cacheOwnerOf } from '../../../../../src/shared/ir/cache-owner.js';
import { format2OwnerOf } from '../../../../../src/shared/ir/earlier-cache-owners.js';
import type { CachePolicy } from '../../../../../src/shared/ir/cache-policy.js';
import type { HttpMatch } from '../../../../../src/shared/ir/http.js';
import { backendOf, CacheHarness, CACHING_POLICY } from '../../../../support/engine/cache-harness.js';

type Settings = Partial<CachePolicy>;

const PUBLIC = { headers: { 'cache-control': 'public, max-age=60' } };
const NEVER_STORE = { cookiesRequirePublic: true, storesOnlyAnonymous: true } as const;
const ANY_ADDRESS = { keyIgnoredHeaders: ['x-forwarded-for'] };

describe('an edit of the policy settings that decide which responses are stored', () => {
  const edits: readonly (readonly [stricter: Settings, looser: Settings])[] = [
    [{}, { keyIgnoredHeaders: ['x-a'] }],
    [{ keyIgnoredHeaders: ['x-a'] }, { keyIgnoredHeaders: ['x-*'] }],
    [{ bypassCookies: ['*'] }, { bypassCookies: ['*'], bypassExceptCookies: ['a'] }],
    [{ bypassCookies: ['*'] }, { bypassCookies: ['session*'] }],
    [{ bypassCookies: ['*'] }, { cookiesRequirePublic: true }],
    [{ bypassHeaders: ['x-a', 'x-b'] }, { bypassHeaders: ['x-b'] }],
    [{ cookiesRequirePublic: true }, {}],
    [
      { ...NEVER_STORE, ...ANY_ADDRESS },
      { cookiesRequirePublic: true, ...ANY_ADDRESS },
    ],
    [{ ...NEVER_STORE, ...ANY_ADDRESS }, ANY_ADDRESS],
    [{}, { storesWithoutCookies: true }],
  ];
  for (const [stricter, looser] of edits)
    it(`keeps the entries when ${JSON.stringify(stricter)} becomes ${JSON.stringify(looser)}, but not the reverse`, () => {
      const isKept = (before: Settings, after: Settings): boolean => {
        const harness = new CacheHarness({ policy: before });
        harness.sendRequest({}, PUBLIC);
        return harness.send({}, backendOf(after)).ended;
      };
      expect([isKept(stricter, looser), isKept(looser, stricter)]).to.deep.equal([true, false]);
    });

  it('loses the entries of public addresses when the policy no longer keeps them apart', () => {
    for (const after of [{}, { ...NEVER_STORE, ...ANY_ADDRESS }]) {
      const harness = new CacheHarness({ policy: NEVER_STORE });
      harness.sendRequest({}, PUBLIC);
      expect([harness.send({}).ended, harness.send({}, backendOf(after)).ended]).to.deep.equal([true, false]);
    }
  });

  it('serves an earlier entry only if the new policy would store it', async () => {
    const cookies = fc.subarray(['*', 'a', 'a*', 'ab', 'b'], { maxLength: 2 });
    const policy = fc.record(
      {
        bypassCookies: cookies,
        bypassExceptCookies: cookies,
        bypassHeaders: fc.subarray(['x-a', 'x-b']),
        keyIgnoredHeaders: fc.subarray(['x-a', 'x-*']),
        cookiesRequirePublic: fc.boolean(),
        storesWithoutCookies: fc.boolean(),
      },
      { requiredKeys: [] },
    );
    const edit = policy.map((settings): Settings => Object.fromEntries(Object.entries(settings).slice(0, 1)));
    const request = fc.record(
      { cookie: fc.constantFrom('a=1', 'ab=1', 'b=1', 'a=1; b=1', '_ga=1'), 'x-a': fc.constant('1') },
      { requiredKeys: [] },
    );
    const response = fc.record(
      {
        'cache-control': fc.constantFrom('max-age=60', 'public, max-age=60'),
        'set-cookie': fc.constant('c=1'),
      },
      { requiredKeys: [] },
    );
    const harness = new CacheHarness();
    let [urls, kept] = [0, 0];
    await fc.assert(
      fc.property(policy, edit, request, response, (before, changed, headers, sent) => {
        const after = { ...before, ...changed };
        const isUsedBy = (storing: Settings): boolean => {
          const target = `/${urls++}`;
          harness.send({ target, headers: { ...headers } }, backendOf(storing));
          harness.reply({ headers: { ...sent, etag: '"1"' } });
          if (harness.send({ target }, backendOf(after)).ended) return true;
          return harness.reply({ status: 404 }).requests.fields.has('if-none-match');
        };
        if (!isUsedBy(before)) return true;
        kept++;
        return isUsedBy(after);
      }),
      { numRuns: 600 },
    );
    expect(kept).to.be.above(5);
  });
});

describe('the part of the cache key that identifies a rule', () => {
  const match = (value: string, rest: Partial<HttpMatch> = {}): HttpMatch => ({
    path: { type: 'prefix', value },
    headers: [],
    queryParams: [],
    ...rest,
  });
  const ownerOf = (matches: readonly HttpMatch[], settings: Settings = {}, of = cacheOwnerOf): string => {
    const backend = { weight: 1, upstream: 'Service/ns/a/80', filters: [] };
    const rule = { index: 0, matches, filters: [], backends: [backend], timeouts: {} };
    const policy = { ...CACHING_POLICY, ...settings };
    return of(
      { route: 'route', rule, backend, policy, bypassMatches: [] },
      { controlOf: () => undefined, effects: new Map() },
    );
  };
  const GET = { method: 'GET' } as const;
  const TENANT = { headers: [{ type: 'exact', name: 'x-tenant', value: 'a' }] } as const;

  it('stays the same when a path with the same method and header matches is added', () => {
    for (const rest of [GET, TENANT])
      expect(ownerOf([match('/a', rest), match('/b', rest)])).to.equal(ownerOf([match('/a', rest)]));
  });

  it('changes when the header matches of a path change', () => {
    expect(ownerOf([match('/a', TENANT), match('/b')])).not.to.equal(
      ownerOf([match('/a'), match('/b', TENANT)]),
    );
    expect(ownerOf([match('/a', TENANT)])).not.to.equal(ownerOf([match('/a')]));
  });

  it('keeps key format 2, either as the key or as a fallback for lookups', () => {
    expect([
      ownerOf([match('/a')]),
      ownerOf([match('/a', GET)], { bypassCookies: ['*'], storesWithoutCookies: true }, format2OwnerOf),
      ownerOf([match('/a')], { provider: 'prometheus', keyIgnoredHeaders: ['a'] }),
    ]).to.deep.equal([
      'd0YySmClnvHkZ5b78m-qD-TaFBi1223thCsz_B3EiJI',
      'GEG7QkM1Zqy_ybD0wtk69YobHM2N9IaR8B0GVdR7o1I',
      'DwXgCLKnc9MUM_w1eQ1JhDIaFOXNpLoLKalfzDKdh2Q',
    ]);
  });
});
