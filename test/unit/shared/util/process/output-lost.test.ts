import { expect } from 'chai';

import { isOutputLost } from '../../../../../src/shared/util/process/output-lost.js';

const failure = (facts: object): Error => Object.assign(new Error('failed'), facts);

describe('isOutputLost', () => {
  it('knows a pipe without a reader and a terminal that was closed, and nothing else', () => {
    expect(isOutputLost(failure({ syscall: 'write', code: 'EPIPE' }))).to.equal(true);
    expect(isOutputLost(failure({ syscall: 'write', code: 'EIO' }))).to.equal(true);
    expect(isOutputLost(failure({ syscall: 'write', code: 'ENOSPC' }))).to.equal(false);
    expect(isOutputLost(failure({ syscall: 'read', code: 'EIO' }))).to.equal(false);
    expect(isOutputLost(new Error('bug'))).to.equal(false);
  });
});
