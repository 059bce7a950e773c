import { Worker } from 'node:worker_threads';
import { expect } from 'chai';
import { TerminationLock } from '../../../../../src/engine/base/threads/termination-lock.js';
import { once, until } from '../../../../support/until.js';

function start({ memory }: TerminationLock): { thread: Worker; finished: Int32Array } {
  const finished = new Int32Array(new SharedArrayBuffer(4));
  const entry = new URL('../../../../support/locking-thread.ts', import.meta.url);
  return { thread: new Worker(entry, { workerData: { memory, finished } }), finished };
}

describe('TerminationLock', () => {
  it('lets a thread finish what it has begun', async () => {
    const lock = new TerminationLock();
    const { thread, finished } = start(lock);
    await once(thread, 'message');
    lock.seize();
    await thread.terminate();
    expect(finished[0]).to.equal(1);
  });

  it('lets it begin nothing once its end is decided', async () => {
    const lock = new TerminationLock();
    lock.seize();
    const { thread, finished } = start(lock);
    await until(() => Atomics.notify(new Int32Array(lock.memory), 0) > 0);
    await thread.terminate();
    expect(finished[0]).to.equal(0);
  });
});
