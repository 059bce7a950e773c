import { spawnSync } from 'node:child_process';
import { expect } from 'chai';
import { INLINING_LIMITS } from '../../../../../src/engine/runtime/workers/worker-handle.js';

describe('inlineMore', () => {
  it('sets only flags that this V8 knows', () => {
    const { status, stderr } = spawnSync(process.execPath, [...INLINING_LIMITS, '-e', '0'], {
      encoding: 'utf8',
    });
    expect(stderr).to.equal('');
    expect(status).to.equal(0);
  });
});
