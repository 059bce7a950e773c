import { expect } from 'chai';

import { listAt, textAt } from '../../../../src/control-plane/kube/client/json.js';
import { StatusCache } from '../../../../src/control-plane/kube/watch/status-cache.js';
import type { PlannedStatus } from '../../../../src/control-plane/planning/status-plan.js';
import type { StatusWriter } from '../../../../src/control-plane/status/status-writer.js';
import { MemoryApi } from '../../../support/kube/memory-api.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { startLeadingWriter } from '../../../support/status/leading-writer.js';
import { condition, CONTROLLER, planned, routeStatus } from '../../../support/status/plans.js';

const ROUTES = '/apis/gateway.networking.k8s.io/v1/namespaces/ns/httproutes';
const NAMES = Array.from({ length: 60 }, (_, index) => `r${index}`);
const CROWD = NAMES.map((name) => plan(name, 'fine'));

function plan(name: string, message: string, generation = 1): PlannedStatus {
  return planned(routeStatus(['edge', condition('Accepted', 'True', message)]), generation, {
    name,
    uid: name,
  });
}

describe('status/status-writer, while many wait for their status', () => {
  let api: MemoryApi;
  let clock: ManualClock;
  let statuses: StatusCache;
  let writer: StatusWriter;

  beforeEach(async () => {
    api = new MemoryApi();
    clock = new ManualClock(0);
    statuses = new StatusCache(CONTROLLER);
    writer = startLeadingWriter({ client: api, statuses, clock });
    for (const name of ['x', ...NAMES]) put(name);
    api.intercept = (call) => {
      if (!call.includes(`${ROUTES}/x`)) throw new Error('busy');
    };
    writer.publish([plan('x', 'one'), ...CROWD]);
    await messageAfter(10);
    writer.publish([plan('x', 'two'), ...CROWD]);
    expect(await messageAfter(990)).to.equal('one');
  });

  afterEach(() => writer.stop());

  function put(name: string, generation = 1): void {
    const metadata = { name, namespace: 'ns', uid: name, generation };
    statuses.observer('HTTPRoute').seen(`ns/${name}`, api.put(`${ROUTES}/${name}`, { metadata }));
  }

  async function messageAfter(ms: number): Promise<string | undefined> {
    await clock.advance(ms);
    const [parent] = listAt(api.objects.get(`${ROUTES}/x`), 'status', 'parents');
    return textAt(listAt(parent, 'conditions')[0], 'message');
  }

  it('writes an object again after three seconds', async () => {
    expect(await messageAfter(1_900)).to.equal('one');
    expect(await messageAfter(200)).to.equal('two');
  });

  it('writes it as soon as they have gone', async () => {
    writer.publish([plan('x', 'two')]);
    expect(await messageAfter(200)).to.equal('two');
  });

  it('does not keep back what is reported of a new generation', async () => {
    put('x', 2);
    writer.publish([plan('x', 'edited', 2), ...CROWD]);
    expect(await messageAfter(200)).to.equal('edited');
  });
});
