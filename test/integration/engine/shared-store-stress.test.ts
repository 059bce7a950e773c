import { setTimeout as pause } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { expect } from 'chai';
import { SharedCaches } from '../../../src/engine/cache/stores/shared/shared-caches.js';
import { SharedStore } from '../../../src/engine/cache/stores/shared/shared-store.js';
import type { StoreUser } from '../../support/engine/store-user.js';
import { seededRandom } from '../../support/seeded-random.js';
import { once, until } from '../../support/until.js';

const ENTRY = new URL('../../support/engine/store-user.ts', import.meta.url);
const THREADS = 4;
/** The short form; `STRESS_DEATHS` makes it long. Two of five happen while the thread has the lock. */
const DEATHS = Number(process.env['STRESS_DEATHS'] ?? '12');

describe('a shared store whose threads die', function () {
  this.timeout(30_000 + DEATHS * 5_000);

  it(`has no wrong byte and loses none, after ${String(DEATHS)} were ended in the middle of their work`, async () => {
    const caches = new SharedCaches(
      { default: { maxSizeBytes: 2_000_000, maxObjectSizeBytes: 60_000 } },
      THREADS,
    );
    const memory = caches.shareOf(0).buffers['default'];
    if (!memory) throw new Error('no shared memory');
    const reads = new SharedArrayBuffer(4);
    const wrong: string[] = [];
    const random = seededRandom(Number(process.env['STRESS_SEED'] ?? '1'));
    const start = async (thread: number): Promise<Worker> => {
      const workerData: StoreUser = { memory, thread, seed: Math.floor(random() * 2 ** 31), reads };
      const worker = new Worker(ENTRY, { workerData });
      await once(worker, 'message');
      worker.on('message', (text: string) => wrong.push(text));
      return worker;
    };
    let deaths = 0;
    const live = async (thread: number): Promise<void> => {
      while (deaths++ < DEATHS) {
        const worker = await start(thread);
        await pause(random() * 20);
        await worker.terminate();
        await caches.forget(thread);
      }
    };
    const witness = await start(0);
    await Promise.all([1, 2, 3].map(live));
    const before = Atomics.load(new Int32Array(reads), 0);
    await until(() => Atomics.load(new Int32Array(reads), 0) >= before + 1_000, 10);
    await witness.terminate();
    await caches.forget(0);
    expect(wrong).to.deep.equal([]);
    const store = new SharedStore({ memory, thread: 0, maxObjectBytes: 0 });
    await store.purge({ by: 'everything', isSoft: false, atMs: 1 });
    expect(store.statistics).to.include({ objects: 0, bytes: 0 });
  });
});
