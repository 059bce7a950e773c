import { expect } from 'chai';

import { CallDeadlines } from '../../../../../src/engine/base/threads/call-deadlines.js';
import {
  Watchdog,
  WATCHDOG_TICK_MS,
  type WatchedWorker,
} from '../../../../../src/engine/runtime/workers/watchdog.js';
import { RecordingLogger } from '../../../../support/recording-logger.js';

class FakeWorker implements WatchedWorker {
  heartbeat = 0;
  overdue: string | undefined;
  terminations = 0;

  advanceCalls(): string | undefined {
    return this.overdue;
  }

  terminate(): Promise<void> {
    this.terminations++;
    return Promise.resolve();
  }
}

describe('the watchdog', () => {
  let log: RecordingLogger;
  let watchdog: Watchdog;
  let worker: FakeWorker;

  function pass(seconds: number, isRunning = false): void {
    for (let ms = 0; ms < seconds * 1000; ms += WATCHDOG_TICK_MS) {
      if (isRunning) worker.heartbeat++;
      watchdog.tick();
    }
  }

  function startWorker(): void {
    worker = new FakeWorker();
    watchdog.watch(0, worker);
    pass(1, true);
  }

  function secondsUntilReplaced(): number {
    let seconds = 0;
    for (; worker.terminations === 0; seconds++) {
      expect(seconds, 'seconds without a replacement').to.be.below(3_600);
      pass(1);
    }
    return seconds;
  }

  beforeEach(() => {
    log = new RecordingLogger();
    watchdog = new Watchdog(log.logger);
    startWorker();
  });

  it('logs a blocked worker after 1 s, once, and again when it runs', () => {
    pass(0.5);
    expect(log.messages).to.deep.equal([]);
    pass(9);
    pass(1, true);
    expect(log.messages).to.deep.equal(['worker thread is blocked', 'worker thread is running again']);
    expect(worker.terminations).to.equal(0);
  });

  it('gives each replacement twice the time, and fails liveness when three did not help', () => {
    for (const seconds of [10, 20, 40]) {
      expect(watchdog.problem).to.equal(undefined);
      expect(secondsUntilReplaced()).to.equal(seconds);
      startWorker();
    }
    expect(watchdog.problem).to.contain('3 times in a row');
    pass(10, true);
    expect(watchdog.problem).to.equal(undefined);
    pass(60, true);
    expect(secondsUntilReplaced()).to.equal(10);
  });

  it('fails liveness while a worker cannot be terminated', () => {
    pass(20);
    expect(worker.terminations).to.equal(1);
    expect(watchdog.problem).to.contain('cannot be terminated');
    watchdog.watch(0, undefined);
    expect(watchdog.problem).to.equal(undefined);
  });

  it('leaves a starting worker alone until its start is overdue', () => {
    worker = new FakeWorker();
    watchdog.watch(0, worker);
    pass(30);
    expect(log.messages).to.deep.equal([]);
    worker.overdue = 'start';
    pass(1);
    expect(worker.terminations).to.equal(1);
  });
});

describe('deadlines of calls', () => {
  it('reject only the calls that are still open', async () => {
    const deadlines = new CallDeadlines();
    const late = (): Error => new Error('late');
    expect(await deadlines.limit(Promise.resolve(1), 10, () => expect.fail())).to.equal(1);
    const hanging = deadlines.limit(new Promise(() => undefined), 10, late).catch(String);
    deadlines.advance(9);
    expect(await Promise.race([hanging, new Promise((resolve) => setImmediate(resolve))])).to.equal(
      undefined,
    );
    deadlines.advance(1);
    expect(await hanging).to.equal('Error: late');
  });
});
