import { expect } from 'chai';
import { openStores } from '../../../../src/engine/cache/stores/open-stores.js';
import { SharedCaches } from '../../../../src/engine/cache/stores/shared/shared-caches.js';
import { found, store, storedOf } from '../../../support/engine/cache-store-contract.js';

const CACHES = {
  large: { maxSizeBytes: 1_000_000, maxObjectSizeBytes: 1_000 },
  tiny: { maxSizeBytes: 1_000, maxObjectSizeBytes: 1_000 },
};
const X = { response: storedOf('k', 1), body: 'x' };

describe('openStores', () => {
  it('allocates the stores of a thread that is alone', () => {
    const { stores, reported } = openStores(CACHES, undefined);
    store(stores.get('large')!, 'k', X);
    expect(found(stores.get('large')!, 'k').length).to.equal(1);
    expect(reported).to.deep.equal(stores);
  });

  it('gives several threads one store, which the first one reports', () => {
    const shortages: string[] = [];
    const shared = new SharedCaches(CACHES, 2, (cache) => shortages.push(cache));
    const [first, second] = [0, 1].map((thread) => openStores(CACHES, shared.shareOf(thread)));
    store(first!.stores.get('large')!, 'k', X);
    expect(found(second!.stores.get('large')!, 'k')).to.deep.equal([X.response]);
    expect(first!.reported.get('large')).to.equal(first!.stores.get('large'));
    expect(second!.reported.has('large')).to.equal(false);
    expect(shortages).to.deep.equal(['tiny']);
    expect(first!.stores.has('tiny')).to.equal(false);
  });
});
