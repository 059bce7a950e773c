import { expect } from 'chai';

import { FairQueue } from '../../../../../src/shared/util/async/fair-queue.js';

describe('FairQueue', () => {
  let now: number;
  let order: string;

  const queueOf = (capacity = 100, maxWaitMs = 60_000): FairQueue =>
    new FairQueue({ capacity, maxWaitMs }, () => now);

  function add(queue: FairQueue, namespace: string, costMs: number, isWaiting = () => true): Promise<string> {
    const work = async (): Promise<string> => {
      await Promise.resolve();
      order += namespace;
      now += costMs;
      return 'done';
    };
    return queue.run({ namespace, isWaiting }, work).catch((error: unknown) => String(error));
  }

  beforeEach(() => {
    [now, order] = [0, ''];
  });

  it('gives namespaces equal time, not equal turns', async () => {
    const queue = queueOf();
    const slow = Array.from({ length: 3 }, () => add(queue, 'a', 100));
    const quick = Array.from({ length: 6 }, () => add(queue, 'b', 30));
    await Promise.all([...slow, ...quick]);
    expect(order).to.equal('abbbbabba');
  });

  it('runs as many jobs at a time as its concurrency, and still divides the time', async () => {
    const queue = new FairQueue({ capacity: 100, maxWaitMs: 60_000, concurrency: 3 }, () => now);
    let [running, most] = [0, 0];
    const jobs = ['a', 'a', 'a', 'a', 'a', 'a', 'a', 'b'].map((namespace) =>
      queue.run({ namespace, isWaiting: () => true }, async () => {
        order += namespace;
        most = Math.max(most, ++running);
        await Promise.resolve();
        now += 10;
        running--;
      }),
    );
    await Promise.all(jobs);
    expect([most, order]).to.deep.equal([3, 'aaabaaaa']);
  });

  it('keeps room for another namespace beside one that floods it', async () => {
    const queue = queueOf();
    const flood = Array.from({ length: 250 }, () => add(queue, 'a', 100));
    expect(await add(queue, 'b', 1)).to.equal('done');
    expect(order.indexOf('b')).to.equal(1);
    expect((await Promise.all(flood)).filter((outcome) => outcome === 'done')).to.have.length(76);
  });

  it('does no work for clients that have left, and gives their slots to others', async () => {
    const queue = queueOf(4);
    let isWaiting = true;
    const gone = Array.from({ length: 4 }, () => add(queue, 'a', 1, () => isWaiting));
    isWaiting = false;
    expect(await add(queue, 'a', 1)).to.equal('done');
    expect((await Promise.all(gone)).slice(1)).to.deep.equal(Array(3).fill('Error: the client has left'));
    expect(order).to.equal('aa');
  });

  it('rejects a job that waits past its deadline, and goes on after a job fails', async () => {
    const queue = queueOf(100, 1);
    let fail: (error: Error) => void = () => undefined;
    const first = queue.run(
      { namespace: 'a', isWaiting: () => true },
      () => new Promise((_, reject) => (fail = reject)),
    );
    const alive = setTimeout(() => undefined, 60_000);
    expect(await add(queue, 'b', 1)).to.contain('too long');
    clearTimeout(alive);
    fail(new Error('broken'));
    expect(await first.catch(String)).to.equal('Error: broken');
    expect(await add(queue, 'b', 1)).to.equal('done');
  });
});
