import { totalmem } from 'node:os';

import { expect } from 'chai';

import { processLimits, quotaOf } from '../../../../../src/shared/util/process/process-limits.js';
import { TemporaryDirectory } from '../../../../support/temporary-directory.js';

describe('processLimits', () => {
  it('gives what the machine has at most', () => {
    const { cores, memoryBytes } = processLimits();
    expect(cores).to.be.at.least(1);
    expect(memoryBytes).to.be.within(1, totalmem());
  });

  it('uses the memory of the machine where the limit is unknown', () => {
    expect(processLimits(0).memoryBytes).to.equal(totalmem());
    expect(processLimits(1024).memoryBytes).to.equal(1024);
  });

  for (const [title, quota, cores] of [
    ['whole cores', '250000', 2],
    ['less than one', '50000', 0],
    ['no limit', '-1', Infinity],
    ['what is no number', 'max', Infinity],
  ] as const) {
    it(`reads the CPU quota of cgroup v1: ${title}`, () => {
      const directory = new TemporaryDirectory();
      directory.write('cpu.cfs_quota_us', `${quota}\n`);
      directory.write('cpu.cfs_period_us', '100000\n');
      expect(quotaOf(directory.at('.'))).to.equal(cores);
      directory.remove();
    });
  }

  it('has no quota without cgroup v1', () => {
    expect(quotaOf('/nowhere')).to.equal(Infinity);
  });
});
