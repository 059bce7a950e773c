/** A thread that says when it holds its termination lock, works a while, and notes that it has finished. */
import { parentPort, workerData } from 'node:worker_threads';
import { TerminationLock } from '../../src/engine/base/threads/termination-lock.js';

const { memory, finished } = workerData as { memory: SharedArrayBuffer; finished: Int32Array };
new TerminationLock(memory).hold(() => {
  parentPort?.postMessage('holding');
  Atomics.wait(finished, 0, 0, 200);
  Atomics.store(finished, 0, 1);
});
