import { expect } from 'chai';

import { ClusterGateway } from '../../support/app/cluster-gateway.js';

describe('A terminating pod', function () {
  this.timeout(120_000);
  let cluster: ClusterGateway;

  before(async () => (cluster = await ClusterGateway.start('')));
  after(() => cluster.stop());

  /** The time from SIGTERM until the pod reports that it drains. */
  async function readyMs(podAddress: string, shutdownDelay: string): Promise<number> {
    const pod = await cluster.addReplica({
      env: { TRICKSTER_POD_IP: podAddress, TRICKSTER_NODE_IP: '192.0.2.1' },
      mgmt: { shutdown_delay: shutdownDelay },
    });
    await pod.untilReadiness(/^200/);
    const startedAt = performance.now();
    pod.terminate();
    await pod.untilReadiness(/^503 draining/);
    return performance.now() - startedAt;
  }

  it('stays ready at first, and turns unready before it ends [extended]', async () => {
    expect(await readyMs('10.0.0.1', '6s')).to.be.above(2_900);
  });

  it('turns unready at once with hostNetwork [extended]', async () => {
    expect(await readyMs('192.0.2.1', '60s')).to.be.below(30_000);
  });
});
