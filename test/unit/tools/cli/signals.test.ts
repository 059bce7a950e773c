import { EventEmitter } from 'node:events';

import { expect } from 'chai';

import { listenToSignals } from '../../../../src/tools/cli/run-command.js';

describe('listenToSignals', () => {
  it('stops at the first SIGTERM or SIGINT, and at once at the second', async () => {
    const signals = new EventEmitter();
    const { stop, stopNow } = listenToSignals(signals);
    signals.emit('SIGTERM');
    await stop;
    expect(stopNow.aborted).to.equal(false);
    signals.emit('SIGINT');
    expect(stopNow.aborted).to.equal(true);
  });

  it('reads the configuration file again at each SIGHUP', () => {
    const signals = new EventEmitter();
    let reloads = 0;
    listenToSignals(signals).reload$.subscribe({
      next: () => {
        reloads += 1;
      },
      error: (error: unknown) => {
        throw error;
      },
    });
    signals.emit('SIGHUP');
    signals.emit('SIGHUP');
    expect(reloads).to.equal(2);
  });
});
