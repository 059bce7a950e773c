import { expect } from 'chai';

import { GatewayProcess } from '../../support/launch-gateway.js';
import { freePort } from '../../support/free-port.js';

describe('trickster-gateway demo-origin', () => {
  it('exits with 0 on SIGTERM, so that its pod does not end as Error [extended]', async function () {
    this.timeout(130_000);
    const origin = new GatewayProcess([
      'demo-origin',
      '--address=127.0.0.1',
      `--port=${String(await freePort())}`,
    ]);
    await origin.until('it listens', () => origin.output.includes('listening'));
    expect(await origin.stop('SIGTERM')).to.equal(0);
  });
});
