import { expect } from 'chai';

import { listAt } from '../../../../src/control-plane/kube/client/json.js';
import { StatusCache } from '../../../../src/control-plane/kube/watch/status-cache.js';
import type { StatusWriter } from '../../../../src/control-plane/status/status-writer.js';
import { MemoryApi } from '../../../support/kube/memory-api.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { startLeadingWriter } from '../../../support/status/leading-writer.js';
import { condition, CONTROLLER, planned, routeStatus } from '../../../support/status/plans.js';

const PATH = '/apis/gateway.networking.k8s.io/v1/namespaces/ns/httproutes/x';
const ROUTE = { metadata: { name: 'x', namespace: 'ns', uid: 'uid-x', generation: 1 } };
const PLAN = [planned(routeStatus(['edge', condition('Accepted', 'True')]), 1, { name: 'x', uid: 'uid-x' })];

describe('status/status-writer, when the watch and the response to a write disagree', () => {
  let api: MemoryApi;
  let clock: ManualClock;
  let statuses: StatusCache;
  let writer: StatusWriter;

  beforeEach(() => {
    api = new MemoryApi();
    clock = new ManualClock(0);
    statuses = new StatusCache(CONTROLLER);
    writer = startLeadingWriter({ client: api, statuses, clock });
    putWithoutStatus();
  });

  afterEach(() => writer.stop());

  function putWithoutStatus(): void {
    statuses.observer('HTTPRoute').seen('ns/x', api.put(PATH, ROUTE));
  }

  /** Something happens after the write is stored, and before its response arrives. */
  async function writeOvertakenBy(happen: () => void): Promise<void> {
    const replace = api.replace.bind(api);
    api.replace = async (path, body) => {
      api.replace = replace;
      const response = await replace(path, body);
      happen();
      return response;
    };
    writer.publish(PLAN);
    await clock.advance(1_000);
  }

  async function callsOfLaterPlans(): Promise<readonly string[]> {
    api.calls.length = 0;
    for (let pass = 0; pass < 5; pass++) {
      writer.publish([]);
      await clock.advance(1_000);
    }
    return api.calls;
  }

  it('does not bring back an object that was deleted meanwhile', async () => {
    await writeOvertakenBy(() => {
      api.objects.delete(PATH);
      statuses.observer('HTTPRoute').gone('ns/x');
    });
    expect(await callsOfLaterPlans()).to.deep.equal([]);
    expect(statuses.get({ kind: 'HTTPRoute', key: 'ns/x' })).to.equal(undefined);
  });

  it('writes once, not with every plan, to an object whose end no watch has told of', async () => {
    await writeOvertakenBy(() => api.objects.delete(PATH));
    expect(await callsOfLaterPlans()).to.deep.equal([`PUT ${PATH}/status`]);
  });

  it('repairs a status that somebody damaged meanwhile', async () => {
    await writeOvertakenBy(putWithoutStatus);
    expect(listAt(api.objects.get(PATH), 'status', 'parents')).to.have.length(1);
  });
});
