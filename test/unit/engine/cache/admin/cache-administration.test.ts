import { expect } from 'chai';

import { CacheAdministration } from '../../../../../src/engine/cache/admin/cache-administration.js';
import { MissReasons } from '../../../../../src/engine/cache/admin/miss-reasons.js';
import type { CacheStore } from '../../../../../src/engine/cache/stores/cache-store.js';
import { purgeRequest } from '../../../../support/purge-request.js';

describe('CacheAdministration', () => {
  it('does not publish the repetition of a finished purge to other replicas', async () => {
    const purged: string[] = [];
    const tiers = { memory: undefined, disk: { isShared: false }, redis: { isShared: true } };
    const stores = Object.entries(tiers).map(
      ([name, below]) =>
        ({ below, purge: () => Promise.resolve(purged.push(name)) }) as unknown as CacheStore,
    );
    const caches = new CacheAdministration({ stores, misses: new MissReasons(), policies: () => [] });
    await caches.purge(purgeRequest({ everything: true, atMs: 1 }));
    expect(purged.splice(0)).to.deep.equal(['memory', 'disk']);
    await caches.purge(purgeRequest({ everything: true }));
    expect(purged).to.deep.equal(['memory', 'disk', 'redis']);
  });
});
