import { expect } from 'chai';
import { cacheKeyOf } from '../../../../src/engine/cache/stores/cache-key.js';
import { storedOf } from '../../../support/engine/cache-store-contract.js';
import { privateStore } from '../../../support/engine/private-store.js';
import { seededRandom } from '../../../support/seeded-random.js';

const BUDGET = 32 * 1024 * 1024;
const BYTES = Buffer.alloc(200_000);
const SIZES: Readonly<Record<string, (item: number) => number>> = {
  'one size': () => 20_000,
  'sizes from 500 bytes to 200 KB': (item) => Math.floor(500 * 400 ** (((item * 7919) % 1000) / 1000)),
};

describe('a store under a long tail of requests', () => {
  for (const [name, sizeOf] of Object.entries(SIZES))
    it(`stays full and takes every object, with ${name}`, () => {
      const store = privateStore({ maxSizeBytes: BUDGET, maxObjectBytes: BYTES.length });
      const random = seededRandom(7);
      let refused = 0;
      for (let request = 0; request < 40_000; request++) {
        const item = Math.floor(20_000 ** random());
        const key = cacheKeyOf(`item ${item}`);
        const [found] = store.lookup(key);
        if (found && store.lease(found)) store.release(found);
        if (found) continue;
        const description = storedOf(key.text, sizeOf(item));
        const writer = store.begin(key, { length: description.length, since: 0, description });
        if (!writer?.write(BYTES.subarray(0, description.length)) || !writer.commit(description)) refused++;
      }
      expect(refused).to.equal(0);
      // The tables take a tenth of the budget.
      expect(store.statistics.bytes / BUDGET).to.be.above(0.78);
    });
});
