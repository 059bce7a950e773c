import { expect } from 'chai';

import { DiskCatchUp } from '../../../../src/control-plane/purges/disk-catch-up.js';
import type { CachePolicy } from '../../../../src/shared/ir/cache-policy.js';
import type { PurgeRequest } from '../../../../src/shared/ir/purge-request.js';
import { createLogger } from '../../../../src/shared/telemetry/logger.js';
import { settled } from '../../../support/manual-clock.js';
import { purgeRequest } from '../../../support/purge-request.js';

describe('DiskCatchUp', () => {
  const policies = [
    { cacheName: 'disk', purgeRequests: { scope: 'shop/cms' } },
    { cacheName: 'redis', purgeRequests: { scope: 'shop/shared' } },
    { cacheName: 'disk' },
  ] as CachePolicy[];

  function start(diskCaches: readonly string[], hasReplicas: boolean, isCaughtUp: boolean) {
    const requests: PurgeRequest[] = [];
    const catchUp = new DiskCatchUp({
      diskCaches,
      hasReplicas,
      cachePurges: { isCaughtUp },
      purger: { purge: (request) => Promise.resolve({ objects: requests.push(request) }) },
      logger: createLogger('silent'),
    });
    catchUp.publish({ policies });
    return { catchUp, requests };
  }

  it('revalidates each policy with PURGE requests and a disk once, before the replica is ready', async () => {
    const { catchUp, requests } = start(['disk'], true, true);
    expect(catchUp.isDone).to.equal(false);
    await settled();
    catchUp.publish({ policies });
    expect(catchUp.isDone).to.equal(true);
    expect(requests).to.deep.equal([
      purgeRequest({ everything: true, scope: 'shop/cms', revalidatesDisk: true }),
    ]);
  });

  it('only waits for CachePurges without other replicas', () => {
    const { catchUp, requests } = start(['disk'], false, false);
    expect([catchUp.isDone, requests]).to.deep.equal([false, []]);
  });

  it('does not delay a replica without a disk', () => {
    expect(start([], true, false).catchUp.isDone).to.equal(true);
  });
});
