import { expect } from 'chai';
import * as fc from 'fast-check';

import { messageText } from '../../../../../src/shared/causes/problem-message.js';
import {
  mergeCacheSettings,
  type CacheSettings,
} from '../../../../../src/control-plane/graph/policies/cache-settings.js';
import { parseCacheSettings } from '../../../../../src/control-plane/graph/policies/parse-cache-settings.js';
import { toCachePolicy } from '../../../../../src/control-plane/translation/routes.js';
import type { HeaderOperation } from '../../../../../src/shared/ir/cache-policy.js';
import { objectOf } from '../../../../support/apis.js';

const parse = (yaml: string): CacheSettings => {
  const { spec } = objectOf(
    'TricksterCachePolicy',
    `spec: {targetRefs: [{kind: Service, name: a}], ${yaml}}`,
  );
  const parsed = parseCacheSettings(spec);
  if ('problem' in parsed) throw new Error(messageText(parsed.problem));
  return parsed.settings;
};

describe('parseCacheSettings', () => {
  for (const value of ['-5s', '30', 'soon', '30 s', '1e3s'])
    it(`refuses a maxStaleness of "${value}" by name`, () => {
      expect(() => parse(`provider: prometheus, timeSeries: {maxStaleness: "${value}"}`)).to.throw(
        'timeSeries.maxStaleness',
      );
    });

  it('reads every field that is supported', () => {
    expect(
      parse(
        'handler: proxycache, cacheName: c, negativeCacheName: n, maxTTL: 1h30m, freshness: {defaultTTL: 1m, overrideTTL: 1d, heuristicPercent: 10}, timeout: 500ms, collapsedForwarding: progressive, cacheKeyParams: [b, a], cacheKeyHeaders: [X-B, accept, ACCEPT], requestHeaders: {+B: c, A: b, -C: ""}, responseHeaders: {}, resultHeader: Hide',
      ),
    ).to.deep.equal({
      handler: 'proxycache',
      cacheName: 'c',
      negativeCacheName: 'n',
      maxTtlMs: 5_400_000,
      defaultTtlMs: 60_000,
      overrideTtlMs: 86_400_000,
      heuristicPercent: 10,
      timeoutMs: 500,
      collapsedForwarding: 'progressive',
      keyQuery: { mode: 'include', names: ['a', 'b'], isSorted: false },
      keyHeaders: ['accept', 'x-b'],
      requestHeaders: [
        { operation: 'set', name: 'A', value: 'b' },
        { operation: 'append', name: 'B', value: 'c' },
        { operation: 'remove', name: 'C' },
      ],
      responseHeaders: [],
      resultHeader: 'hide',
    });
  });

  for (const provider of ['prometheus', 'influxdb', 'clickhouse', 'graphite']) {
    it(`knows the provider ${provider}`, () => {
      expect(parse(`provider: ${provider}`)).to.deep.equal({ provider });
    });
  }

  for (const [yaml, problem] of [
    ['cacheKeyHeaders: ["a b"]', 'spec.cacheKeyHeaders: "a b" is not a valid header name'],
    ['requestHeaders: {A: "x\\ny"}', 'spec.requestHeaders: the value of "A" contains a control character'],
  ] as const) {
    it(`refuses ${yaml}`, () => {
      expect(() => parse(yaml)).to.throw(problem);
    });
  }
});

describe('mergeCacheSettings', () => {
  const set = (name: string, value: string): HeaderOperation => ({ operation: 'set', name, value });
  const append = (name: string, value: string): HeaderOperation => ({ operation: 'append', name, value });
  const remove = (name: string): HeaderOperation => ({ operation: 'remove', name });

  it('lets the more specific value win, and a list replace the whole list', () => {
    expect(
      mergeCacheSettings(
        { cacheName: 'a', maxTtlMs: 1, vary: 'ignore', keyHeaders: ['b'] },
        { maxTtlMs: 2, keyHeaders: [] },
      ),
    ).to.deep.equal({ cacheName: 'a', maxTtlMs: 2, vary: 'ignore', keyHeaders: [] });
  });

  const cases: readonly {
    name: string;
    base: HeaderOperation;
    specific: HeaderOperation;
    want: readonly HeaderOperation[];
  }[] = [
    { name: 'set over set', base: set('X', '1'), specific: set('x', '2'), want: [set('x', '2')] },
    { name: 'append over set', base: set('X', '1'), specific: append('x', '2'), want: [set('X', '1, 2')] },
    {
      name: 'append over append',
      base: append('X', '1'),
      specific: append('X', '2'),
      want: [append('X', '1, 2')],
    },
    { name: 'append over remove', base: remove('X'), specific: append('X', '2'), want: [set('X', '2')] },
    { name: 'remove over append', base: append('X', '1'), specific: remove('x'), want: [remove('x')] },
    {
      name: 'other names',
      base: set('B', '1'),
      specific: set('a', '2'),
      want: [set('a', '2'), set('B', '1')],
    },
  ];
  for (const { name, base, specific, want } of cases) {
    it(`folds ${name}`, () => {
      expect(
        mergeCacheSettings({ requestHeaders: [base] }, { requestHeaders: [specific] }).requestHeaders,
      ).to.deep.equal(want);
    });
  }

  it('comes to the same as applying one after the other', async () => {
    const change = fc.record({
      operation: fc.constantFrom('set' as const, 'append' as const, 'remove' as const),
      name: fc.constantFrom('A', 'a', 'B'),
      value: fc.constantFrom('1', '2'),
    });
    const changes = fc
      .uniqueArray(change, { selector: ({ name }) => name.toLowerCase() })
      .map((list) =>
        list.map((one): HeaderOperation => (one.operation === 'remove' ? remove(one.name) : one)),
      );
    const apply = (
      headers: ReadonlyMap<string, string>,
      list: readonly HeaderOperation[],
    ): Map<string, string> => {
      const result = new Map(headers);
      for (const { operation, name, value = '' } of list) {
        const key = name.toLowerCase();
        const before = result.get(key);
        if (operation === 'remove') result.delete(key);
        else result.set(key, operation === 'append' && before !== undefined ? `${before}, ${value}` : value);
      }
      return result;
    };
    await fc.assert(
      fc.property(changes, changes, fc.boolean(), (base, specific, isThere) => {
        const headers = new Map(isThere ? [['a', '0']] : []);
        const merged = mergeCacheSettings({ requestHeaders: base }, { requestHeaders: specific });
        expect(apply(headers, merged.requestHeaders ?? [])).to.deep.equal(
          apply(apply(headers, base), specific),
        );
      }),
    );
  });
});

describe('toCachePolicy', () => {
  it('caches when a cache is named, unless the policy specifies otherwise', () => {
    expect(toCachePolicy({ cacheName: 'c' }).handler).to.equal('proxycache');
    expect(toCachePolicy({ cacheName: 'c', handler: 'proxy' }).handler).to.equal('proxy');
    expect(toCachePolicy({ maxTtlMs: 1 }).handler).to.equal('proxy');
  });

  it('gives equal settings one key, whatever the order of fields, and others another', () => {
    const one = toCachePolicy({ maxTtlMs: 1, cacheName: 'c' });
    expect(toCachePolicy({ cacheName: 'c', maxTtlMs: 1 }).key).to.equal(one.key);
    expect(toCachePolicy({ cacheName: 'c', maxTtlMs: 2 }).key).to.not.equal(one.key);
    expect(one.key).to.match(/^proxycache-[0-9a-z]{22}$/);
  });

  it('keeps keys apart', () => {
    const keys = Array.from({ length: 20_000 }, (_, maxTtlMs) => toCachePolicy({ maxTtlMs }).key);
    expect(new Set(keys).size).to.equal(keys.length);
  });
});
