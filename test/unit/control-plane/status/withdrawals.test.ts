import { expect } from 'chai';
import { BehaviorSubject } from 'rxjs';

import type { ClusterSnapshot } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import { DEFINITIONS, type Kind } from '../../../../src/control-plane/apis/kinds.js';
import { type JsonObject, listAt, valueAt } from '../../../../src/control-plane/kube/client/json.js';
import { refusal } from '../../../../src/control-plane/kube/client/kube-api-error.js';
import { objectPath } from '../../../../src/control-plane/kube/client/resource-path.js';
import { StatusCache } from '../../../../src/control-plane/kube/watch/status-cache.js';
import type { PlannedStatus } from '../../../../src/control-plane/planning/status-plan.js';
import { StatusWriter } from '../../../../src/control-plane/status/status-writer.js';
import { MemoryApi } from '../../../support/kube/memory-api.js';
import { recordingLogger } from '../../../support/kube/objects.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { CONTROLLER, gatewayStatus, planned, ref } from '../../../support/status/plans.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

const findKind = (kind: Kind) => ({ ...DEFINITIONS[kind], version: 'v1' });
const pathOf = (kind: Kind): string => objectPath(findKind(kind), { namespace: 'ns', name: 'x' });
const LISTENERS = [{ name: 'http', port: 80, protocol: 'HTTP' }];

describe('StatusWriter, for a status that no plan contains or that has changed since the plan', () => {
  let api: MemoryApi;
  let cache: StatusCache;
  let writer: StatusWriter;
  const clock = new ManualClock();

  beforeEach(() => {
    [api, cache] = [new MemoryApi(), new StatusCache(CONTROLLER)];
    const nothing = (): void => undefined;
    const term = { number: 1, signal: new AbortController().signal, isCurrent: () => true };
    writer = new StatusWriter({
      client: api,
      findKind,
      statuses: cache,
      leadership$: new BehaviorSubject({ leading: true, term } as const),
      controllerName: CONTROLLER,
      clock,
      logger: recordingLogger([]),
      metrics: { written: nothing, failed: nothing, conflicted: nothing },
    });
    writer.start();
  });

  afterEach(() => writer.stop());

  function put(kind: Kind, fields: JsonObject, manager = 'trickster-gateway'): ClusterSnapshot {
    const metadata = {
      namespace: 'ns',
      name: 'x',
      uid: 'uid-x',
      generation: 1,
      managedFields: [{ manager }],
    };
    const raw = api.put(pathOf(kind), { kind, metadata, ...fields });
    cache.observer(kind).seen('ns/x', raw);
    return clusterFrom([objectFrom(raw, 'tolerant')]);
  }

  async function publish(cluster: ClusterSnapshot, ...plan: readonly PlannedStatus[]): Promise<void> {
    writer.publish(plan, { cluster, addresses: new Set(['192.0.2.1']) });
    await clock.advance(1_000);
  }

  const statusOf = (kind: Kind): unknown => valueAt(api.objects.get(pathOf(kind)), 'status');
  const ingressAt = (ip: string) => ({ status: { loadBalancer: { ingress: [{ ip }] } } });

  it("removes this installation's address from an Ingress of another class, once", async () => {
    const cluster = put('Ingress', ingressAt('192.0.2.1'));
    await publish(cluster);
    expect(statusOf('Ingress')).to.deep.equal({ loadBalancer: {} });
    put('Ingress', ingressAt('192.0.2.1'));
    await publish(cluster);
    expect(statusOf('Ingress')).to.deep.equal(ingressAt('192.0.2.1').status);
  });

  for (const [title, ip, manager] of [
    ['another address', '192.0.2.2', 'trickster-gateway'],
    ['the same address from another controller', '192.0.2.1', 'nginx-ingress-controller'],
  ] as const) {
    it(`leaves an Ingress that has ${title}`, async () => {
      await publish(put('Ingress', ingressAt(ip), manager));
      expect(statusOf('Ingress')).to.deep.equal(ingressAt(ip).status);
    });
  }

  const accepted = { conditions: [{ type: 'Accepted', status: 'True' }], listeners: [{ name: 'http' }] };
  const listenerSet = { spec: { parentRef: { name: 'x' }, listeners: LISTENERS }, status: accepted };

  it('resets a ListenerSet whose Gateway is gone', async () => {
    await publish(put('ListenerSet', listenerSet));
    expect(listAt(statusOf('ListenerSet'), 'listeners')).to.deep.equal([]);
    expect(listAt(statusOf('ListenerSet'), 'conditions')[0]).to.include({
      status: 'Unknown',
      message: 'Gateway ns/x does not exist',
    });
  });

  it('leaves a ListenerSet whose Gateway exists or cannot be read', async () => {
    api.put(pathOf('Gateway'), {});
    await publish(put('ListenerSet', listenerSet));
    api.intercept = (call) => (call.includes('/gateways/') ? refusal(call, 403, {}) : undefined);
    await publish(put('ListenerSet', listenerSet));
    expect(api.calls.filter((call) => call.includes('/gateways/'))).to.have.length(2);
    expect(statusOf('ListenerSet')).to.deep.equal(accepted);
  });

  it("removes a route's entry only once the sources are current", async () => {
    const status = { parents: [{ parentRef: ref('edge'), controllerName: CONTROLLER, conditions: [] }] };
    const cluster = put('HTTPRoute', { spec: {}, status });
    await publish({ ...cluster, gaps: [{ kind: 'Gateway', state: 'stale', blocksChanges: true }] });
    expect(statusOf('HTTPRoute')).to.deep.equal(status);
    await publish(cluster);
    expect(statusOf('HTTPRoute')).to.deep.equal({ parents: [] });
  });

  it("removes a route's entry during a gap in a namespace that it does not refer to", async () => {
    const status = { parents: [{ parentRef: ref('edge'), controllerName: CONTROLLER, conditions: [] }] };
    const gapIn = (namespace: string) => [
      { kind: 'Gateway', namespace, state: 'stale', blocksChanges: true } as const,
    ];
    const cluster = put('HTTPRoute', {
      spec: { parentRefs: [{ namespace: 'infra', name: 'edge' }] },
      status,
    });
    for (const namespace of ['ns', 'infra']) await publish({ ...cluster, gaps: gapIn(namespace) });
    expect(statusOf('HTTPRoute')).to.deep.equal(status);
    await publish({ ...cluster, gaps: gapIn('other') });
    expect(statusOf('HTTPRoute')).to.deep.equal({ parents: [] });
  });

  it('does not replace a pool address that another leader recorded after the plan was made', async () => {
    const status = { addresses: [{ type: 'IPAddress', value: '192.0.2.9' }] };
    const cluster = put('Gateway', { spec: { gatewayClassName: 'pool', listeners: LISTENERS }, status });
    await publish(cluster, planned({ ...gatewayStatus(), recordedAddresses: [] }));
    expect(statusOf('Gateway')).to.deep.equal(status);
    await publish(cluster, planned({ ...gatewayStatus(), recordedAddresses: ['192.0.2.9'] }));
    expect(listAt(statusOf('Gateway'), 'addresses')[0]).to.include({ value: '192.0.2.1' });
  });
});
