import { expect } from 'chai';
import * as fc from 'fast-check';

import { BusNode } from '../../../../src/engine/base/threads/message-bus.js';
import { HistoryRecorder } from '../../../../src/engine/observability/tail/history-recorder.js';
import { subjectOfKept } from '../../../../src/engine/observability/tail/tail-subject.js';
import { FairQueues } from '../../../../src/operations/diagnostics/fair-queues.js';
import { TailHistory } from '../../../../src/operations/diagnostics/tail-history.js';
import { historyNotes, mergeHistories } from '../../../../src/operations/management/api/history.js';
import type { TailEntry, TailFilter } from '../../../../src/shared/ir/tail.js';
import { workerBusOf } from '../../../support/linked-buses.js';

const MIB = 1024 * 1024;

function historyOf(maxBytes: number, replica = 'a', now = Date.now) {
  const main = new BusNode();
  const history = new TailHistory(main, {
    replica,
    isStandalone: false,
    maxBytes,
    roundTrip: () => Promise.resolve(),
    now,
  });
  let recorder!: HistoryRecorder;
  workerBusOf(main, (bus) => (recorder = new HistoryRecorder(bus)));
  return {
    recorder,
    add: (namespace: string, status: number, more: Partial<TailEntry> = {}) => {
      const request = {
        atMs: now(),
        client: '192.0.2.1',
        method: 'GET',
        host: 'a',
        path: '/',
        durationMs: 1,
        bytes: 0,
      };
      const entry = {
        ...request,
        status,
        namespace,
        route: `HTTPRoute/${namespace}/web@Gateway/a/b`,
        ...more,
      };
      recorder.add(subjectOfKept({ entry }), status >= 500 ? 'serverErrors' : 'clientErrors');
    },
    read: (filter: TailFilter = {}, sinceMs = 0, untilMs = Infinity) =>
      history.read({ filter, sinceMs, untilMs }),
  };
}

const routeOf = (namespace: string, index: number) => ({
  route: `HTTPRoute/${namespace}/r${index}@Gateway/a/b`,
});

describe('the history of the tail', () => {
  it('stays within its budget, evicts only beyond an equal share, and knows from when it is complete', async () => {
    const batch = fc.array(fc.tuple(fc.constantFrom('a', 'a', 'a', 'b', 'c', 'd'), fc.nat(400)), {
      maxLength: 30,
    });
    await fc.assert(
      fc.property(
        fc.integer({ min: 500, max: 20_000 }),
        fc.array(batch, { maxLength: 20 }),
        (budget, batches) => {
          const queues = new FairQueues(budget);
          const added: { namespace: string; untilMs: number; bytes: string }[] = [];
          const sizeOf = (items: readonly { bytes: string }[]) =>
            items.reduce((sum, one) => sum + one.bytes.length + 112, 0);
          for (const items of batches) {
            for (const [namespace, length] of items) {
              added.push({ namespace, untilMs: added.length + 1, bytes: 'x'.repeat(length) });
              queues.add(namespace, added.at(-1)!);
            }
            queues.trim(0);
            expect(sizeOf(queues.items(undefined))).to.be.at.most(budget);
          }
          for (const [namespace, own] of Map.groupBy(added, (one) => one.namespace)) {
            const kept = queues.items(namespace).map(({ untilMs }) => untilMs);
            const promised = own.filter(
              ({ untilMs }, index) =>
                untilMs > queues.evictedUntilMs(namespace) || sizeOf(own.slice(index)) <= budget / 4,
            );
            expect(kept).to.include.members(promised.map(({ untilMs }) => untilMs));
          }
        },
      ),
    );
  });

  it("keeps a server error through floods of client errors and of another namespace's server errors", async () => {
    const { add, read } = historyOf(MIB);
    add('shop', 503, { user: 'ann' });
    add('shop', 404, { user: 'ann' });
    for (let index = 0; index < 20_000; index++) {
      add('shop', index % 2 ? 404 : 429, routeOf('shop', index % 50));
      add('blog', 500, routeOf('blog', index % 50));
    }
    const errors = await read({ namespace: 'shop', statuses: [[500, 599]] });
    expect([errors.entries.map(({ user }) => user), errors.evicted]).to.deep.equal([['ann'], []]);
    expect(historyNotes([await read({ namespace: 'shop' })], String).join())
      .to.contain('Client errors are complete only after')
      .and.not.to.contain('Server errors');
  });

  it('counts the repeats of a failure, also for a filter that they may match', async () => {
    const { add, read } = historyOf(MIB);
    for (let index = 0; index < 1_000; index++)
      add('shop', 503, { cause: 'no-endpoint', user: `user-${index}` });
    add('shop', 502);
    const all = await read();
    expect([all.entries.length, all.repeats.map(({ count }) => count)]).to.deep.equal([301, [700]]);
    const ofUser = await read({ user: 'user-999' });
    expect(ofUser.entries).to.deep.equal([]);
    expect(historyNotes([ofUser], String).join()).to.contain(
      '700 requests with 503 route=HTTPRoute/shop/web cause=no-endpoint',
    );
    expect((await read({ statuses: [[502, 502]] })).repeats).to.deep.equal([]);
    expect((await read({ namespace: 'blog' })).repeats).to.deep.equal([]);
  });

  it('reaches every request of several replicas, page by page', async () => {
    const start = Date.now();
    const replicas = [historyOf(16 * MIB, 'a'), historyOf(16 * MIB, 'b')];
    for (let index = 0; index < 4_000; index++)
      replicas[index % 4 === 0 ? 0 : 1]!.add('shop', 500, {
        ...routeOf('shop', index % 100),
        atMs: start + index,
      });
    const seen = new Set<number>();
    for (let untilMs = Infinity, left = Infinity; left > 0;) {
      const { lines, omitted } = mergeHistories(
        await Promise.all(replicas.map(({ read }) => read({}, 0, untilMs))),
      );
      expect(lines.at(-1)!.atMs - lines[0]!.atMs).to.equal(lines.length - 1);
      expect(omitted).to.equal(lines[0]!.atMs - start);
      for (const { atMs } of lines) seen.add(atMs);
      [untilMs, left] = [lines[0]!.atMs, omitted];
    }
    expect(seen.size).to.equal(4_000);
  });

  it('is complete since the start of the newest replica, and for at most seven days', async () => {
    let nowMs = 1_000;
    const first = historyOf(MIB, 'a', () => nowMs);
    first.add('shop', 500);
    nowMs = 5_000;
    const second = historyOf(MIB, 'b', () => nowMs);
    const notes = async (sinceMs: number) =>
      historyNotes([await first.read({}, sinceMs), await second.read({}, sinceMs)], String);
    expect((await notes(0))[0]).to.match(/since 5000, when b started\.$/);
    expect((await notes(0))[1]).to.equal('It covers 2 running replicas, and no pod that has stopped.');
    expect((await notes(6_000))[0]).to.match(/since 6000\.$/);
    expect((await first.read()).entries).to.have.length(1);
    nowMs = 8 * 86_400_000;
    expect((await first.read()).entries).to.have.length(0);
    expect((await notes(0))[0]).to.match(/since 86400000\.$/);
  });

  it('is off with a budget of zero, and says so', async () => {
    const { recorder, read } = historyOf(0);
    expect([recorder.isActive, historyOf(1).recorder.isActive]).to.deep.equal([false, true]);
    expect(historyNotes([await read()], String)).to.deep.equal([
      'The history is off on a, because mgmt.history_size_bytes is 0.',
    ]);
  });
});
