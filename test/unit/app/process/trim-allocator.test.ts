import { expect } from 'chai';
import { VirtualTimeScheduler } from 'rxjs';

import { trimAllocator } from '../../../../src/app/process/trim-allocator.js';

describe('trimAllocator', () => {
  /** Seconds at which it trims, of a process whose size is known at every time. */
  function trims(megabytes: (second: number) => number, trim: (done: () => void) => void): number[] {
    const scheduler = new VirtualTimeScheduler(undefined, 60_000);
    const seconds: number[] = [];
    const allocator = {
      residentBytes: () => 1e6 * megabytes(scheduler.now() / 1000),
      trim: (done: () => void) => {
        seconds.push(scheduler.now() / 1000);
        trim(done);
      },
    };
    trimAllocator(allocator, scheduler);
    scheduler.flush();
    return seconds;
  }

  const atOnce = (done: () => void): void => {
    done();
  };

  it('trims after the start, and again when the process has grown', () => {
    expect(trims((second) => (second < 35 ? 100 : 120), atOnce)).to.deep.equal([10, 40]);
  });

  it('trims when a process that had shrunk grows again', () => {
    expect(trims((second) => (second < 15 ? 300 : second < 35 ? 100 : 120), atOnce)).to.deep.equal([10, 40]);
  });

  it('does not begin while it is at it', () => {
    expect(trims(Math.exp, () => undefined)).to.deep.equal([10]);
  });

  it('gives up where the C library cannot', () => {
    const missing = (): void => {
      throw new Error('Cannot find function');
    };
    expect(trims(Math.exp, missing)).to.deep.equal([10]);
  });
});
