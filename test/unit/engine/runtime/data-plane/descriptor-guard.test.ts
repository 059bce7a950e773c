import { expect } from 'chai';

import { DescriptorGuard } from '../../../../../src/engine/runtime/data-plane/descriptor-guard.js';
import { BusNode } from '../../../../../src/engine/base/threads/message-bus.js';
import { createLogger } from '../../../../../src/shared/telemetry/logger.js';
import { TrafficCounters } from '../../../../../src/shared/telemetry/traffic-counters.js';
import { reportedCauses } from '../../../../support/reported-causes.js';
import { until } from '../../../../support/until.js';

describe('DescriptorGuard with a limit of 1024', () => {
  let now: number;
  let idle: number;
  let held: Map<string, number>;
  let throttled: string[];
  let aborted: string[];
  let guard: DescriptorGuard;
  const causes = reportedCauses();

  beforeEach(() => {
    [now, idle, held, throttled] = [0, 0, new Map<string, number>(), []];
    aborted = [];
    guard = new DescriptorGuard({
      limit: 1024,
      workers: 1,
      bus: new BusNode(),
      logger: createLogger('silent'),
      counters: new TrafficCounters(),
      now: () => now,
      holders: {
        closeIdle: (count) => {
          const closed = Math.min(idle, count);
          idle -= closed;
          return closed;
        },
        heldByNamespace: () => held,
        abortRequests: (namespace) => aborted.push(namespace),
        throttle: (namespaces) => (throttled = [...namespaces]),
      },
    });
  });

  afterEach(() => {
    guard.close();
  });

  it('closes a batch of idle connections past the soft limit, not at every connection', () => {
    idle = 500;
    held.set('a', 600);
    guard.admits(839);
    expect(idle).to.equal(500);
    expect([guard.admits(840), guard.admits(841), idle]).to.deep.equal([true, true, 447]);
    expect(throttled).to.deep.equal([]);
  });

  it('aborts requests of a namespace above its share when throttling has not been enough', () => {
    held.set('a', 700).set('b', 100);
    guard.admits(899);
    expect(aborted).to.deep.equal([]);
    now += 100;
    guard.admits(900);
    expect(aborted).to.deep.equal(['a']);
    held.set('a', 200);
    now += 100;
    guard.admits(900);
    expect(aborted).to.deep.equal(['a']);
  });

  it('keeps a reserve', () => {
    expect([guard.admits(959), guard.admits(960)]).to.deep.equal([true, false]);
    expect(causes).to.deep.equal(['open-files-limit']);
  });

  it('throttles only a namespace above its share, until it holds less', async () => {
    held.set('a', 700).set('b', 100);
    guard.admits(840);
    now += 100;
    guard.admits(841);
    expect(throttled).to.deep.equal(['a']);
    held.set('a', 680);
    await until(() => throttled.length === 0);
  });

  it('serves a throttled namespace again when another has made room', async () => {
    held.set('a', 700).set('b', 100);
    guard.admits(840);
    expect(throttled).to.deep.equal(['a']);
    held.set('b', 50);
    await until(() => throttled.length === 0);
  });
});
