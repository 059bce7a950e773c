import { expect } from 'chai';

import { createLog } from '../../../../src/shared/telemetry/logger.js';

describe('createLog', () => {
  it('changes the level of every logger that was made of it', () => {
    const log = createLog('silent');
    const child = log.logger.child({ component: 'a' });
    const grandchild = child.child({ part: 'b' });
    log.setLevel('warn');
    expect([log.logger, child, grandchild].map(({ level }) => level)).to.deep.equal(['warn', 'warn', 'warn']);
    expect(log.logger.child({}).level).to.equal('warn');
  });
});
