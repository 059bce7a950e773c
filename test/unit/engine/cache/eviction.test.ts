import { expect } from 'chai';
import type { CacheStore } from '../../../../src/engine/cache/stores/cache-store.js';
import { cacheKeyOf } from '../../../../src/engine/cache/stores/cache-key.js';
import { expected, found, store, storedOf } from '../../../support/engine/cache-store-contract.js';
import { privateStore } from '../../../support/engine/private-store.js';

describe('eviction', () => {
  const KEPT = 20;
  /** Room for about a hundred objects of 1 KB. */
  const create = (): CacheStore => privateStore({ maxSizeBytes: 180_000, maxObjectBytes: 100_000 });
  const put = (target: CacheStore, key: string): void => {
    store(target, key, { response: storedOf(key, 1024), body: 'x'.repeat(1024) });
  };
  const use = (target: CacheStore, key: string): boolean => {
    const [stored] = target.lookup(cacheKeyOf(key));
    if (stored) target.lease(stored);
    return stored !== undefined;
  };

  it('keeps what is used while a scan passes', () => {
    const target = create();
    for (let i = 0; i < KEPT; i++) put(target, `hot${i}`);
    for (let i = 0; i < 2_000; i++) {
      use(target, `hot${i % KEPT}`);
      put(target, `scan${i}`);
    }
    const kept = Array.from({ length: KEPT }, (_, i) => use(target, `hot${i}`)).filter(Boolean);
    expect(kept.length).to.equal(KEPT);
  });

  it('gives a key that comes back a better position', () => {
    const target = create();
    for (let i = 0; i < 200; i++) put(target, `once${i}`);
    expect(use(target, 'once0')).to.equal(false);
    put(target, 'once0');
    for (let i = 200; i < 280; i++) put(target, `once${i}`);
    expect(use(target, 'once0')).to.equal(true);
  });

  it('bounds the variants of one key', () => {
    const target = create();
    for (let i = 0; i < 40; i++) {
      const response = storedOf('k', 1, { selectors: [{ name: 'user-agent', value: String(i) }] });
      store(target, 'k', { response, body: 'x' });
    }
    const values = found(target, 'k').map(({ selectors }) => selectors[0]?.value);
    expect(values.length).to.equal(32);
    expect(values[0]).to.equal('39');
  });

  it('lets bodies being written take half of it at most', () => {
    const target = create();
    put(target, 'a');
    expect(target.begin(cacheKeyOf('b'), expected(60_000))).to.not.equal(undefined);
    expect(target.begin(cacheKeyOf('c'), expected(50_000))).to.equal(undefined);
    expect(use(target, 'a')).to.equal(true);
  });
});
