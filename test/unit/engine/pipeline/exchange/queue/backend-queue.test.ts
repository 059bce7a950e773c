import { setImmediate } from 'node:timers/promises';

import { expect } from 'chai';

import type { EndpointConnector } from '../../../../../../src/engine/pipeline/exchange/backend/upstream.js';
import {
  BackendQueue,
  QueueEntry,
} from '../../../../../../src/engine/pipeline/exchange/queue/backend-queue.js';
import { FOR_TURN, QueueCounts } from '../../../../../../src/engine/pipeline/exchange/queue/queue-counts.js';
import { TimerWheel } from '../../../../../../src/engine/base/time/timer-wheel.js';
import { FieldList } from '../../../../../../src/engine/pipeline/exchange/message/fields.js';
import { Dice } from '../../../../../support/seeded-random.js';
import { until } from '../../../../../support/until.js';

const connector = { endpoint: { address: '10.0.0.1', port: 80 } } as EndpointConnector;
const target = { key: 'backend', usableCount: 1, choose: () => connector };

function workers(maxRequests: number, queueSize = 100) {
  const memory = QueueCounts.allocate(3);
  const concurrency = { maxRequests, queueSize, queueTimeoutMs: 60_000, waitsForEndpoints: false };
  const wheel = new TimerWheel();
  const queues = [0, 1].map(
    (thread) => new BackendQueue(new QueueCounts(memory, thread), wheel, () => ({ target, concurrency })),
  );
  const admitted: string[] = [];
  const enter = (thread: number, name: string): QueueEntry | undefined => {
    const waiter = { choose: () => connector, resume: () => admitted.push(name) };
    const entry = new QueueEntry(queues[thread]!, waiter, target);
    entry.acquire();
    return entry.state === 'left' ? undefined : entry;
  };
  // The third worker never runs.
  return { enter, admitted, stuck: new QueueCounts(memory, 2) };
}

describe('BackendQueue', () => {
  it('admits the requests of all workers in the order of their arrival', async () => {
    const { enter, admitted, stuck } = workers(1);
    const entries = [0, 1, 1, 0, 1, 0, 0].map((thread, index) => enter(thread, String(index)));
    for (const [index, entry] of entries.entries()) {
      await until(() => admitted.length === index);
      expect(stuck.read()).to.include({ active: 1, waiting: 6 - index });
      entry?.leave();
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
    for (const entry of [third, second]) entry?.leave();
  });

  for (const [maxRequests, maxPerPod] of [
    [2, 1],
    [3, 2],
    [8, 6],
  ] as const)
    it(`serves the sessions of other pods while one hangs, with ${maxRequests} slots and random retries and cancellations`, async () => {
      const dice = new Dice(maxRequests);
      const memory = QueueCounts.allocate(3);
      const concurrency = { maxRequests, queueSize: 1000, queueTimeoutMs: 60_000, waitsForEndpoints: false };
      const upstream = { target: { ...target, usableCount: 3 }, concurrency };
      const queues = [0, 1, 2].map(
        (thread) => new BackendQueue(new QueueCounts(memory, thread), new TimerWheel(), () => upstream),
      );
      const open = new Map<QueueEntry, number>();
      const sent = new Set<QueueEntry>();
      const peak = { total: 0, pod: 0 };
      const send = (entry: QueueEntry): void => {
        // Only a fourth pod responds, so the bound applies to these three.
        new QueueCounts(memory).recordSuccess(0);
        peak.total = Math.max(peak.total, sent.add(entry).size);
        peak.pod = Math.max(peak.pod, [...sent].filter((one) => open.get(one) === open.get(entry)).length);
      };
      const attempt = (entry: QueueEntry): void => {
        sent.delete(entry);
        open.set(entry, dice.roll(3));
        if (entry.acquire()) send(entry);
      };
      const end = (entry: QueueEntry): void => {
        open.delete(entry);
        sent.delete(entry);
        entry.leave();
      };
      for (let step = 0; step < 300; step++) {
        const waiter = {
          choose: () => ({ ...connector, endpoint: { address: '10.0.0.1', port: open.get(entry)! } }),
          resume: () => {
            send(entry);
          },
        };
        const entry: QueueEntry = new QueueEntry(queues[dice.roll(3)]!, waiter, upstream.target);
        attempt(entry);
        for (const one of [...sent])
          if (open.get(one) !== 0 && dice.chance(30)) dice.pick(end, end, attempt)(one);
        if (open.size > 0 && dice.chance(10)) end([...open.keys()][dice.roll(open.size)]!);
        if (dice.chance(50)) await setImmediate();
      }
      for (const hanging of [0, undefined])
        await until(() => {
          for (const one of [...sent]) if (open.get(one) !== hanging) end(one);
          return [...open.values()].every((pod) => pod === hanging);
        }, 1);
      expect(peak).to.deep.equal({ total: maxRequests, pod: maxPerPod });
      expect(new QueueCounts(memory).read()).to.include({ active: 0, waiting: 0 });
    });

  it('lets one request wait for each abandoned slot, also without a queue', async () => {
    const { enter, admitted, stuck } = workers(2, 0);
    const [left, busy] = [enter(0, 'left')!, enter(0, 'busy')];
    expect(enter(1, 'too many')).to.equal(undefined);
    left.queue.abandon(left);
    const repeated = enter(1, 'repeated');
    expect([repeated?.state, enter(0, 'too many')]).to.deep.equal(['waiting', undefined]);
    left.leave();
    await until(() => admitted.includes('repeated'));
    expect(enter(0, 'too many')).to.equal(undefined);
    for (const entry of [busy, repeated]) entry?.leave();
    expect(stuck.abandoned).to.equal(0);
  });

  it('bounds a pod only while others succeed and it does not respond', () => {
    const concurrency = { maxRequests: 8, queueSize: 0, queueTimeoutMs: 1, waitsForEndpoints: false };
    const upstream = { target: { ...target, usableCount: 4 }, concurrency };
    const queue = new BackendQueue(
      new QueueCounts(QueueCounts.allocate(1)),
      new TimerWheel(),
      () => upstream,
    );
    let isStalled: boolean | undefined;
    const enter = (port: number): QueueEntry => {
      const endpoint = { address: '10.0.0.1', port };
      const choose: QueueEntry['waiter']['choose'] = (_upstream, slots) => {
        isStalled = slots?.isStalled(endpoint, 4);
        return { ...connector, endpoint };
      };
      const entry = new QueueEntry(queue, { choose, resume: () => undefined }, upstream.target);
      entry.acquire();
      return entry;
    };
    // Pod 1's open requests, the responses of other pods, then the slots that pod 1 gets by balancing, and by sessions.
    let other = 1;
    for (const [open, statuses, ...wanted] of [
      [1, [503, 503, 503, 503], 8, 8],
      [1, [503, 200, 200, 200, 200], 8, 8],
      [1, [200, 200, 200], 6, 6],
      [1, [200, 200, 200, 200], 2, 6],
      [0, [200, 200, 200, 200], 8, 8],
    ] as const) {
      const burst = Array.from({ length: open }, () => ({ entry: enter(1), isStalled }));
      other++;
      for (const status of statuses) {
        const responding = enter(other);
        queue.recordResponse(responding, { status, fields: new FieldList() });
        responding.leave();
      }
      while (burst.length < 8) burst.push({ entry: enter(1), isStalled });
      const active = burst.filter(({ entry }) => entry.state === 'active');
      expect([active.filter((one) => !one.isStalled).length, active.length]).to.deep.equal(wanted);
      // Without a queue, a request still waits while its pod's share is all that keeps it from a free slot.
      expect(burst.filter(({ entry }) => entry.state === 'left')).to.deep.equal([]);
      for (const { entry } of burst) entry.leave();
    }
  });

  it('keeps one slot for a blocked worker, and takes back what a dead worker held', async () => {
    const { enter, admitted, stuck } = workers(3);
    stuck.takeSlot(3);
    for (let i = 0; i < 5; i++) stuck.enqueue(FOR_TURN, 100);
    const entries = ['a', 'b', 'c'].map((name) => enter(0, name));
    await until(() => admitted.length > 0);
    expect(admitted).to.deep.equal(['a']);
    stuck.forgetWorker();
    await until(() => admitted.length === 3);
    expect(stuck.read()).to.include({ active: 3, waiting: 0 });
    for (const entry of entries) entry?.leave();
  });
});
