import { expect } from 'chai';

import { DirectoryWatches, PollPace } from '../../../../src/control-plane/files/watch-files.js';

describe('the look at all files', () => {
  for (const [tookMs, isNotified, restMs] of [
    [100, false, 5_000],
    [2_000, false, 60_000],
    [100, true, 100_000],
    [2_000, true, 600_000],
  ] as const)
    it(`rests ${restMs} ms after ${tookMs} where changes are ${isNotified ? '' : 'not '}notified`, () => {
      const pace = new PollPace();
      pace.lookedAtAll({ begunMs: -tookMs, endedMs: 0, isNotified });
      expect([pace.isDue(restMs - 1), pace.isDue(restMs)]).to.deep.equal([false, true]);
    });

  it('is due after so many notifications that some may be lost', () => {
    const pace = new PollPace();
    pace.lookedAtAll({ begunMs: 0, endedMs: 100, isNotified: true });
    pace.notified(100);
    expect(pace.isDue(200)).to.equal(false);
    pace.notified(16_384);
    expect(pace.isDue(200)).to.equal(true);
  });

  it('does not count on a directory without a watch, or on a file system that is not known to notify', () => {
    const watches = new DirectoryWatches(() => undefined);
    const covered = ['/proc', '/no/such/directory'].filter((directory) => {
      watches.open(directory);
      return watches.cover(new Set([directory]));
    });
    watches.close();
    expect(covered).to.deep.equal([]);
  });
});
