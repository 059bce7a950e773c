import { spawnSync } from 'node:child_process';
import { expect } from 'chai';
import { HEAP_GROWTH } from '../../../src/util/heap-growth.js';

describe('limitHeapGrowth', () => {
  it('asks for what this V8 knows', () => {
    const { status, stderr } = spawnSync(process.execPath, [HEAP_GROWTH, '-e', '0'], { encoding: 'utf8' });
    expect(stderr).to.equal('');
    expect(status).to.equal(0);
  });
});
