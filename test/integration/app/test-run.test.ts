import { expect } from 'chai';

import { TestRun } from '../../../hack/apps/support/test-run.js';
import { Checklist } from '../../../hack/testing/checklist.js';

describe('the start of a server in an application test', () => {
  it('takes a failed poll for a server that is not ready yet', async () => {
    const run = new TestRun('server', new Checklist());
    let polls = 0;
    const isReady = () => (++polls < 3 ? Promise.reject(new Error('ECONNRESET')) : true);
    try {
      await run.start(process.execPath, ['--eval', 'setTimeout(() => {}, 60_000)'], { isReady });
      expect(polls).to.equal(3);
    } finally {
      await run.close();
    }
  });
});
