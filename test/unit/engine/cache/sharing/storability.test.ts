import { expect } from 'chai';
import * as fc from 'fast-check';
import SemanticsPolicy from 'http-cache-semantics';
import { assess, type StoringRules } from '../../../../../src/engine/cache/sharing/storability.js';
import { restoredTerms } from '../../../../../src/engine/cache/sharing/restored-terms.js';
import { initialAge } from '../../../../../src/engine/cache/semantics/lifetime.js';
import type { StoredResponse } from '../../../../../src/engine/cache/stored-response.js';
import {
  usabilityOf,
  standsInForError,
  type FreshnessContext,
} from '../../../../../src/engine/cache/sharing/usability.js';
import { requestTermsOf } from '../../../../../src/engine/cache/semantics/request-terms.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';

const NOW = Date.UTC(2026, 0, 2, 3, 4, 5);
const DATE = new Date(NOW).toUTCString();
const RULES: StoringRules = { negativeTtls: new Map() };
const ETAG = ['etag', '"a"'];
const at = (ms: number): string => new Date(NOW + ms).toUTCString();

interface Case {
  readonly name: string;
  readonly flat: readonly string[];
  readonly status?: number;
  readonly authorized?: boolean;
  readonly rules?: Partial<StoringRules>;
}

function assessed({ flat, status = 200, authorized = false, rules = {} }: Omit<Case, 'name'>) {
  return assess(
    { status, fields: new FieldList([...flat]), receivedAtMs: NOW },
    authorized ? 'authorization' : undefined,
    {
      ...RULES,
      ...rules,
    },
  );
}

describe('the storability check of RFC 9111', () => {
  const cc = (value: string): string[] => ['cache-control', value];
  const refused: readonly (Case & { readonly word: string })[] = [
    { name: 'no-store', flat: cc('max-age=60, No-Store'), word: 'no-store' },
    { name: 'private', flat: cc('max-age=60, private'), word: 'private' },
    { name: 'Set-Cookie', flat: [...cc('max-age=60'), 'set-cookie', 'a=1'], word: 'set-cookie' },
    { name: 'Vary: *', flat: [...cc('max-age=60'), 'vary', 'a, *'], word: 'vary' },
    { name: 'status 206', flat: cc('max-age=60'), status: 206, word: 'status' },
    { name: 'status 304', flat: cc('max-age=60'), status: 304, word: 'status' },
    { name: 'status 103', flat: cc('max-age=60'), status: 103, word: 'status' },
    { name: 'neither a lifetime nor a validator', flat: [], word: 'no-lifetime' },
    { name: 'max-age=0 without a validator', flat: cc('max-age=0'), word: 'zero-lifetime' },
    { name: 'Expires: 0', flat: ['expires', '0'], word: 'zero-lifetime' },
    {
      name: 'only max-age if the request had Authorization',
      flat: cc('max-age=60'),
      authorized: true,
      word: 'authorization',
    },
    {
      name: 'must-understand and an unknown status',
      flat: cc('max-age=60, must-understand'),
      status: 299,
      word: 'must-understand',
    },
    { name: 'no-cache without a validator', flat: cc('max-age=60, no-cache'), word: 'no-cache' },
    ...['private', 'no-store', 'no-cache'].map((word) => ({
      name: `${word}, whatever lifetime the policy gives`,
      flat: cc(word),
      rules: { defaultTtlMs: 5_000, overrideTtlMs: 5_000 },
      word,
    })),
    {
      name: 'status 500, whatever lifetime the policy gives',
      flat: [],
      status: 500,
      rules: { defaultTtlMs: 5_000, overrideTtlMs: 5_000 },
      word: 'no-lifetime',
    },
    {
      name: 'a status that is not heuristically cacheable',
      flat: ['x', 'y'],
      status: 202,
      rules: { heuristicPercent: 10, defaultTtlMs: 5_000 },
      word: 'temporary-status',
    },
    {
      name: 'private, even if its status has a negative TTL',
      flat: cc('private'),
      status: 404,
      rules: { negativeTtls: new Map([[404, 5]]) },
      word: 'private',
    },
  ];
  for (const { name, word, ...rest } of refused) {
    it(`does not store a response with ${name}`, () => {
      expect(assessed(rest)).to.equal(word);
    });
  }

  const stored: readonly (Case & { readonly terms: object })[] = [
    { name: 'for its max-age', flat: cc('max-age=60'), terms: { lifetimeMs: 60_000, mustRevalidate: false } },
    {
      name: 'for its s-maxage rather than its max-age',
      flat: cc('max-age=5, s-maxage=60'),
      terms: { lifetimeMs: 60_000, mustRevalidate: true },
    },
    {
      name: 'for its max-age rather than until Expires',
      flat: [...cc('max-age=5'), 'expires', at(60_000)],
      terms: { lifetimeMs: 5_000 },
    },
    {
      name: 'for the time from Date to Expires',
      flat: ['date', at(-10_000), 'expires', at(50_000)],
      terms: { lifetimeMs: 60_000 },
    },
    { name: 'until Expires if it has no Date', flat: ['expires', at(50_000)], terms: { lifetimeMs: 50_000 } },
    {
      name: 'with a past Expires and a validator, as stale',
      flat: ['expires', at(-1), ...ETAG],
      terms: { lifetimeMs: 0 },
    },
    {
      name: 'with no-cache and a validator, for revalidation',
      flat: [...cc('no-cache'), ...ETAG],
      terms: { alwaysValidate: true, lifetimeMs: 0 },
    },
    {
      name: 'without a heuristic lifetime by default',
      flat: ['last-modified', at(-100_000)],
      terms: { lifetimeMs: 0 },
    },
    {
      name: 'with a heuristic lifetime if that is enabled',
      flat: ['last-modified', at(-100_000)],
      rules: { heuristicPercent: 10 },
      terms: { lifetimeMs: 10_000 },
    },
    {
      name: 'with a heuristic lifetime of at most a day',
      flat: ['last-modified', at(-100 * 86_400_000)],
      rules: { heuristicPercent: 10 },
      terms: { lifetimeMs: 86_400_000 },
    },
    {
      name: 'for the default TTL if it has no lifetime',
      flat: [],
      rules: { defaultTtlMs: 5_000 },
      terms: { lifetimeMs: 5_000 },
    },
    {
      name: 'for its own lifetime rather than the default TTL',
      flat: cc('max-age=1'),
      rules: { defaultTtlMs: 5_000 },
      terms: { lifetimeMs: 1_000 },
    },
    {
      name: 'for the override TTL rather than its own lifetime',
      flat: cc('max-age=0'),
      rules: { overrideTtlMs: 5_000 },
      terms: { lifetimeMs: 5_000 },
    },
    {
      name: 'by CDN-Cache-Control rather than Cache-Control and Expires',
      flat: [...cc('no-store'), 'expires', at(-1), 'cdn-cache-control', 'max-age=60'],
      terms: { lifetimeMs: 60_000 },
    },
    {
      name: 'with public despite Authorization',
      flat: cc('max-age=60, public'),
      authorized: true,
      terms: { lifetimeMs: 60_000 },
    },
    {
      name: 'with s-maxage despite Authorization',
      flat: cc('s-maxage=60'),
      authorized: true,
      terms: { lifetimeMs: 60_000 },
    },
    {
      name: 'with must-revalidate despite Authorization',
      flat: cc('max-age=60, must-revalidate'),
      authorized: true,
      terms: { mustRevalidate: true, lifetimeMs: 60_000 },
    },
    {
      name: 'without the header in private="Set-Cookie"',
      flat: [...cc('max-age=60, private="Set-Cookie"'), 'set-cookie', 'a'],
      terms: { withheld: ['set-cookie'] },
    },
    {
      name: 'without the header in no-cache="Set-Cookie"',
      flat: [...cc('max-age=60, no-cache="set-cookie"'), 'set-cookie', 'a'],
      terms: { withheld: ['set-cookie'], alwaysValidate: false },
    },
    {
      name: 'with must-understand despite no-store',
      flat: cc('max-age=60, must-understand, no-store'),
      terms: { lifetimeMs: 60_000 },
    },
    {
      name: 'with status 404 for its own lifetime',
      flat: cc('max-age=60'),
      status: 404,
      terms: { lifetimeMs: 60_000, negative: false },
    },
    {
      name: 'with status 404 for its negative TTL',
      flat: [],
      status: 404,
      rules: { negativeTtls: new Map([[404, 3_000]]) },
      terms: { lifetimeMs: 3_000, negative: true },
    },
    {
      name: 'with its stale-while-revalidate and stale-if-error',
      flat: cc('max-age=1, stale-while-revalidate=2, stale-if-error=3'),
      terms: { staleWhileRevalidateMs: 2_000, staleIfErrorMs: 3_000 },
    },
    {
      name: 'with its stale-while-revalidate despite s-maxage',
      flat: cc('s-maxage=1, stale-while-revalidate=2'),
      terms: { staleWhileRevalidateMs: 2_000, mustRevalidate: false },
    },
    {
      name: 'without its stale-if-error if it has proxy-revalidate',
      flat: cc('max-age=1, stale-if-error=3, proxy-revalidate'),
      terms: { staleIfErrorMs: 0, mustRevalidate: true },
    },
  ];
  for (const { name, terms, ...rest } of stored) {
    it(`stores a response ${name}`, () => {
      expect(assessed(rest)).to.deep.include(terms);
    });
  }

  it('agrees with http-cache-semantics where RFC 9111 leaves no choice', async () => {
    const directive = fc.constantFrom(
      'max-age=60',
      'max-age=0',
      's-maxage=30',
      'no-store',
      'private',
      'public',
      'must-revalidate',
      'no-cache',
      'x=y',
    );
    const arbitrary = fc.record({
      directives: fc.uniqueArray(directive, { maxLength: 4, selector: (text) => text.split('=')[0] }),
      expires: fc.constantFrom(undefined, 0, 45_000, -5_000),
      age: fc.constantFrom(undefined, 0, 10),
      authorized: fc.boolean(),
      status: fc.constantFrom(200, 203, 301, 404, 410),
    });
    await fc.assert(
      fc.property(arbitrary, ({ directives, expires, age, authorized, status }) => {
        const headers = {
          date: DATE,
          etag: '"a"',
          ...(directives.length > 0 ? { 'cache-control': directives.join(', ') } : {}),
          ...(expires === undefined ? {} : { expires: at(expires) }),
          ...(age === undefined ? {} : { age: String(age) }),
        };
        const request = { method: 'GET', url: '/', headers: authorized ? { authorization: 'x' } : {} };
        const oracle = new SemanticsPolicy(request, { status, headers }, { shared: true, cacheHeuristic: 0 });
        const ours = assessed({ flat: Object.entries(headers).flat(), status, authorized });
        expect(typeof ours !== 'string', 'storable').to.equal(oracle.storable());
        if (typeof ours === 'string') return;
        const fresh = ours.alwaysValidate ? 0 : ours.lifetimeMs;
        expect(fresh / 1000, 'lifetime').to.equal(oracle.maxAge());
      }),
      { numRuns: 500 },
    );
  });
});

describe('the age of a response on arrival', () => {
  const age = (flat: string[], delayMs = 0): number => initialAge(new FieldList(flat), NOW - delayMs, NOW);

  it('is the larger of the Age header plus the response delay, and the age according to Date', () => {
    expect(age(['date', DATE])).to.equal(0);
    expect(age(['date', DATE, 'age', '30'])).to.equal(30_000);
    expect(age(['date', at(-40_000), 'age', '30'])).to.equal(40_000);
    expect(age(['date', at(3_600_000)])).to.equal(0);
    expect(age([], 2_000)).to.equal(2_000);
    expect(age(['age', '30'], 2_000)).to.equal(32_000);
    expect(age(['age', 'old, 0'])).to.equal(0);
    expect(age(['age', '7, 9'])).to.equal(7_000);
    expect(age(['age', '99999999999'])).to.equal(2 ** 31 * 1000);
    expect(age(['age', '-5', 'date', 'now'])).to.equal(0);
  });
});

describe('the usability of a stored response', () => {
  const stored = (directives: string, flat: string[] = []): StoredResponse => {
    const terms = assessed({ flat: ['cache-control', directives, ...ETAG, ...flat] });
    if (typeof terms === 'string') throw new Error(terms);
    return {
      uri: 'u',
      status: 200,
      fields: [],
      length: 0,
      terms: restoredTerms({ ...terms, isAnonymous: true, isCookieless: true }),
      ageAtArrivalMs: 0,
      arrivedAtMs: NOW,
      dateMs: NOW,
      etag: '"a"',
      lastModified: undefined,
      tags: [],
      namespace: 'shop',
      selectors: [],
    };
  };
  const context = (afterMs: number, request = '', maxTtlMs?: number): FreshnessContext => ({
    nowMs: NOW + afterMs,
    request: requestTermsOf(new FieldList(request === '' ? [] : ['cache-control', request])),
    policy: maxTtlMs === undefined ? {} : { maxTtlMs },
  });
  const cases: readonly (readonly [response: string, afterMs: number, request: string, want: string])[] = [
    ['max-age=60', 59_000, '', 'fresh'],
    ['max-age=60', 60_000, '', 'validate'],
    ['max-age=60', 10_000, 'no-cache', 'validate'],
    ['max-age=60', 10_000, 'max-age=10', 'fresh'],
    ['max-age=60', 10_001, 'max-age=10', 'validate'],
    ['max-age=60', 1, 'max-age=0', 'validate'],
    ['max-age=60', 50_000, 'min-fresh=10', 'fresh'],
    ['max-age=60', 50_001, 'min-fresh=10', 'validate'],
    ['max-age=60', 65_000, 'max-stale', 'stale-allowed'],
    ['max-age=60', 65_000, 'max-stale=5', 'stale-allowed'],
    ['max-age=60', 65_001, 'max-stale=5', 'validate'],
    ['max-age=60, must-revalidate', 61_000, 'max-stale', 'validate'],
    ['s-maxage=60', 61_000, 'max-stale', 'validate'],
    ['max-age=60, no-cache', 1, '', 'validate'],
    ['max-age=60, stale-while-revalidate=5', 65_000, '', 'revalidate-behind'],
    ['max-age=60, stale-while-revalidate=5', 65_001, '', 'validate'],
    ['max-age=60, stale-while-revalidate=5', 61_000, 'max-age=100', 'revalidate-behind'],
    ['max-age=60, stale-while-revalidate=5', 61_000, 'min-fresh=1', 'validate'],
  ];
  for (const [response, afterMs, request, want] of cases) {
    it(`is "${want}" for '${response}' after ${afterMs} ms, if the request has Cache-Control '${request}'`, () => {
      expect(usabilityOf(stored(response), context(afterMs, request))).to.equal(want);
    });
  }

  it('ends at the maxTTL of the current policy', () => {
    expect(usabilityOf(stored('max-age=60'), context(9_999, '', 10_000))).to.equal('fresh');
    expect(usabilityOf(stored('max-age=60'), context(10_000, '', 10_000))).to.equal('validate');
  });

  it('allows serving it in place of an error, within the limits of RFC 5861', () => {
    const stands = (response: string, afterMs: number, request = ''): boolean =>
      standsInForError(stored(response), context(afterMs, request));
    expect(stands('max-age=1, stale-if-error=60', 61_000)).to.equal(true);
    expect(stands('max-age=1, stale-if-error=60', 61_001)).to.equal(false);
    expect(stands('max-age=1', 1_500)).to.equal(false);
    expect(stands('max-age=1', 1_500, 'max-stale=5')).to.equal(true);
    expect(stands('max-age=1, must-revalidate', 1_500, 'max-stale=5')).to.equal(false);
    expect(stands('max-age=1, stale-if-error=60', 500, 'no-cache')).to.equal(false);
    expect(stands('no-cache, stale-if-error=60', 500)).to.equal(false);
  });
});
