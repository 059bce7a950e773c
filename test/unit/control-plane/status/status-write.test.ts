import { expect } from 'chai';
import { NEVER } from 'rxjs';

import { valueAt } from '../../../../src/control-plane/kube/client/json.js';
import { StatusCache } from '../../../../src/control-plane/kube/watch/status-cache.js';
import { TokenBucket } from '../../../../src/shared/util/async/token-bucket.js';
import { StatusWrite, type StatusWriteOutcome } from '../../../../src/control-plane/status/status-write.js';
import { MemoryApi } from '../../../support/kube/memory-api.js';
import { recordingLogger } from '../../../support/kube/objects.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { CONTROLLER, planned } from '../../../support/status/plans.js';

const PATH = '/apis/networking.k8s.io/v1/namespaces/ns/ingresses/shop';
const METADATA = {
  name: 'shop',
  namespace: 'ns',
  uid: 'uid-shop',
  generation: 1,
  labels: { app: 'shop' },
  annotations: { 'cert-manager.io/cluster-issuer': 'letsencrypt' },
  ownerReferences: [{ kind: 'Shop', name: 'shop' }],
};

describe('status/status-write', () => {
  let api: MemoryApi;

  beforeEach(() => {
    api = new MemoryApi();
    api.put(PATH, { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: METADATA });
  });

  function attempt(isCurrent: () => boolean): Promise<StatusWriteOutcome> {
    const clock = new ManualClock(0);
    const statuses = new StatusCache(CONTROLLER);
    const nothing = (): void => undefined;
    const write = new StatusWrite(
      {
        client: api,
        findKind: () => ({
          group: 'networking.k8s.io',
          version: 'v1',
          plural: 'ingresses',
          namespaced: true,
        }),
        statuses,
        leadership$: NEVER,
        controllerName: CONTROLLER,
        clock,
        logger: recordingLogger([]),
        metrics: { written: nothing, failed: nothing, conflicted: nothing },
      },
      new TokenBucket({ perSecond: 10, burst: 10 }, clock),
    );
    return write.attempt(
      { kind: 'Ingress', key: 'ns/shop' },
      planned(
        { shape: 'ingress', addresses: [{ type: 'IPAddress', value: '192.0.2.1' }], conditions: [] },
        1,
        { kind: 'Ingress', namespace: 'ns', name: 'shop', uid: 'uid-shop' },
      ),
      { number: 1, signal: new AbortController().signal, isCurrent },
    );
  }

  it('leaves labels, annotations and owners of an Ingress, which a write of its status could replace', async () => {
    const outcome = await attempt(() => true);

    expect(outcome).to.include({ result: 'synced', wrote: true });
    const stored = api.objects.get(PATH);
    expect(valueAt(stored, 'status', 'loadBalancer')).to.deep.equal({ ingress: [{ ip: '192.0.2.1' }] });
    expect(valueAt(stored, 'metadata')).to.deep.include(METADATA);
  });

  it('writes nothing when its term ends while the Ingress is read', async () => {
    // Once as the state that the status is made of, once for its metadata.
    const reads = (): number => api.calls.filter((call) => call.startsWith('GET')).length;
    expect(await attempt(() => reads() < 2)).to.deep.equal({ result: 'dropped' });
    expect(api.calls).to.deep.equal([`GET ${PATH}`, `GET ${PATH}`]);
  });
});
