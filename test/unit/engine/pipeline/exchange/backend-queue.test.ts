import { expect } from 'chai';

import { BackendQueue, type Place } from '../../../../../src/engine/pipeline/exchange/queue/backend-queue.js';
import { QueueCounts } from '../../../../../src/engine/pipeline/exchange/queue/queue-counts.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';
import { until } from '../../../../support/until.js';

const target = { key: 'backend', endpointCount: 1, choose: () => ({ status: 503, reason: 'unused' }) };

function workers(maxRequests: number, queueSize = 100) {
  const memory = QueueCounts.allocate(3);
  const concurrency = { maxRequests, queueSize, queueTimeoutMs: 60_000, waitsForEndpoints: false };
  const wheel = new TimerWheel();
  const queues = [0, 1].map((thread) => new BackendQueue(new QueueCounts(memory, thread), wheel));
  const admitted: string[] = [];
  const enter = (thread: number, name: string): Place | undefined =>
    queues[thread]?.enter(
      { onAdmitted: () => admitted.push(name), onQueueTimeout: () => undefined },
      { target, concurrency },
      concurrency,
    );
  // The third worker never runs.
  return { enter, admitted, stuck: new QueueCounts(memory, 2) };
}

describe('BackendQueue', () => {
  it('admits the requests of all workers in the order of their arrival', async () => {
    const { enter, admitted, stuck } = workers(1);
    const places = [0, 1, 1, 0, 1, 0, 0].map((thread, index) => enter(thread, String(index)));
    for (const [index, place] of places.entries()) {
      await until(() => admitted.length === index);
      expect(stuck.read()).to.include({ active: 1, waiting: 6 - index });
      place?.leave();
    }
    expect(admitted.join('')).to.equal('123456');
    expect(stuck.read()).to.include({ active: 0, waiting: 0 });
  });

  it('lets no new request overtake a waiting one, and bounds the queue across workers', async () => {
    const { enter, admitted } = workers(1, 2);
    const [first, second] = [enter(0, 'first'), enter(1, 'second')];
    first?.leave();
    const third = enter(0, 'third');
    expect([third?.state, enter(1, 'fourth')]).to.deep.equal(['waiting', undefined]);
    await until(() => admitted.length > 0);
    expect(admitted).to.deep.equal(['second']);
    for (const place of [third, second]) place?.leave();
  });

  it('keeps one slot for a blocked worker, and takes back what a dead worker held', async () => {
    const { enter, admitted, stuck } = workers(3);
    stuck.takeSlot(3);
    for (let i = 0; i < 5; i++) stuck.enqueue(100);
    const places = ['a', 'b', 'c'].map((name) => enter(0, name));
    await until(() => admitted.length > 0);
    expect(admitted).to.deep.equal(['a']);
    stuck.forgetWorker();
    await until(() => admitted.length === 3);
    expect(stuck.read()).to.include({ active: 3, waiting: 0 });
    for (const place of places) place?.leave();
  });
});
