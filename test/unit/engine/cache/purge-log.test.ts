import { expect } from 'chai';
import { Cells } from '../../../../src/engine/cache/stores/cells.js';
import { PURGE_LOG_CELLS, PurgeLog } from '../../../../src/engine/cache/stores/purge-log.js';

describe('PurgeLog', () => {
  const uriOf = (i: number): string => `http://a.test/${String(i)}`;

  it('knows every URI that was purged since a moment, and hardly takes another one for it', () => {
    const log = new PurgeLog(new Cells(new Int32Array(PURGE_LOG_CELLS)));
    const record = (i: number): void => {
      log.record({ by: 'uri', value: uriOf(i), isSoft: false, atMs: 0 });
    };
    const purgedOf = (from: number, to: number, since: number): number =>
      Array.from({ length: to - from }, (_, i) => log.hasPurged(uriOf(from + i), since)).filter(Boolean)
        .length;
    for (let i = 0; i < 5_000; i++) record(i);
    const since = log.moment;
    expect(purgedOf(0, 10_000, since)).to.equal(0);
    for (let i = 0; i < 100; i++) record(i);
    expect(purgedOf(0, 100, since)).to.equal(100);
    expect(purgedOf(100, 10_100, since)).to.be.lessThan(100);
  });
});
