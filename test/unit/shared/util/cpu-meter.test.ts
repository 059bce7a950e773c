import { expect } from 'chai';

import { CHECK_STEPS, CpuLimitExceeded, cpuMeter } from '../../../../src/shared/util/cpu-meter.js';

/** Charges one account for intervals of work, each with the wall time and CPU time that it takes. */
function work(intervals: readonly (readonly [wallMs: number, cpuMs: number])[]): void {
  const [now, usage] = [performance.now.bind(performance), process.threadCpuUsage.bind(process)];
  let [wall, cpu] = [0, 0];
  performance.now = () => wall;
  process.threadCpuUsage = () => ({ user: cpu * 1000, system: 0 });
  try {
    cpuMeter.run({ cpuMs: 0 }, () => {
      for (const [wallMs, cpuMs] of intervals) {
        wall += wallMs;
        cpu += cpuMs;
        cpuMeter.charge(CHECK_STEPS);
      }
    });
  } finally {
    performance.now = now;
    process.threadCpuUsage = usage;
  }
}

const working = (intervals: Parameters<typeof work>[0]) => () => {
  work(intervals);
};
const times = (length: number, wallMs: number, cpuMs: number) =>
  Array.from({ length }, () => [wallMs, cpuMs] as const);

describe('the CPU meter', () => {
  it('stops work after about 50 ms', () => {
    expect(working(times(45, 1, 1))).not.to.throw();
    expect(working(times(55, 1, 1))).to.throw(CpuLimitExceeded);
  });

  it('does not count the time that the thread waits for a busy machine', () => {
    expect(working(times(200, 500, 0.1))).not.to.throw();
  });

  it('does not fail a request for one long garbage collection', () => {
    expect(working([...times(3, 1, 1), [300, 300], ...times(3, 1, 1)])).not.to.throw();
  });

  it('stops work whose every step is slow', () => {
    expect(working(times(8, 30, 30))).to.throw(CpuLimitExceeded);
  });
});
