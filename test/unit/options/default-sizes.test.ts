import { expect } from 'chai';

import { defaultCacheBytes, defaultWorkers } from '../../../src/options/default-sizes.js';

const GIB = 1024 ** 3;

describe('default sizes', () => {
  for (const [cores, memory, workers, cache] of [
    [2, 24, 2, 0.5],
    [64, 256, 64, 0.5],
    [64, 2, 10, 0.5],
    [64, 0.5, 2, 0.125],
    [4, 0.125, 1, 0.03125],
  ] as const) {
    it(`${String(cores)} cores and ${String(memory)} GiB: ${String(workers)} workers, ${String(cache)} GiB of cache`, () => {
      const limits = { cores, memoryBytes: memory * GIB };
      expect(defaultWorkers(limits)).to.equal(workers);
      expect(defaultCacheBytes(limits)).to.equal(cache * GIB);
    });
  }
});
