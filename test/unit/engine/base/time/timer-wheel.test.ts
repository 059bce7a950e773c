import { mock } from 'node:test';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { Timer, TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';

class Probe extends Timer {
  readonly expiredAt: number[] = [];

  constructor(
    readonly now: () => number,
    readonly then: () => void = () => undefined,
  ) {
    super();
  }

  override expire(): void {
    this.expiredAt.push(this.now());
    this.then();
  }
}

describe('TimerWheel', () => {
  let time = 0;
  const now = (): number => time;
  let wheel: TimerWheel;

  beforeEach(() => {
    time = 1000;
    wheel = new TimerWheel(20, now);
  });

  function pass(ms: number, step = 20): void {
    for (const end = time + ms; time < end;) {
      time = Math.min(time + step, end);
      wheel.advance();
    }
  }

  it('is never early and at most two ticks late, however long the wait and however time passes', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 40_000 }), fc.integer({ min: 1, max: 500 }), (ms, step) => {
        time = 1000;
        wheel = new TimerWheel(20, now);
        const probe = new Probe(now);
        wheel.arm(probe, ms);
        pass(ms + 2 * step + 60, step);
        expect(probe.expiredAt).to.have.length(1);
        expect(probe.expiredAt[0]! - 1000).to.be.within(ms, ms + step + 40);
      }),
      { numRuns: 60 },
    );
  });

  it('arming again replaces, in both directions', () => {
    const later = new Probe(now);
    wheel.arm(later, 100);
    wheel.arm(later, 500);
    const sooner = new Probe(now);
    wheel.arm(sooner, 500);
    wheel.arm(sooner, 100);
    pass(300);
    expect([later.expiredAt.length, sooner.expiredAt.length]).to.deep.equal([0, 1]);
    pass(400);
    expect([later.expiredAt.length, sooner.expiredAt.length]).to.deep.equal([1, 1]);
  });

  it('disarmed and removed timers stay silent, and can be armed again', () => {
    const disarmed = new Probe(now);
    const removed = new Probe(now);
    for (const probe of [disarmed, removed]) wheel.arm(probe, 100);
    wheel.disarm(disarmed);
    wheel.remove(removed);
    pass(1000);
    expect([...disarmed.expiredAt, ...removed.expiredAt]).to.deep.equal([]);
    for (const probe of [disarmed, removed]) wheel.arm(probe, 100);
    pass(200);
    expect([disarmed.expiredAt.length, removed.expiredAt.length]).to.deep.equal([1, 1]);
  });

  it('what expires may arm itself and remove others of the same moment', () => {
    const victim = new Probe(now);
    const killer = new Probe(now, () => {
      wheel.remove(victim);
      if (killer.expiredAt.length < 3) wheel.arm(killer, 50);
    });
    wheel.arm(killer, 100);
    wheel.arm(victim, 100);
    pass(1000);
    expect(killer.expiredAt).to.have.length(3);
    expect(victim.expiredAt).to.have.length(0);
  });

  it('survives a stall longer than a revolution', () => {
    const probes = [50, 5000, 15_000, 60_000].map((ms) => {
      const probe = new Probe(now);
      wheel.arm(probe, ms);
      return probe;
    });
    time += 30_000;
    wheel.advance();
    expect(probes.map(({ expiredAt }) => expiredAt.length)).to.deep.equal([1, 1, 1, 0]);
    pass(31_000);
    expect(probes[3]!.expiredAt).to.have.length(1);
  });

  describe('by its own clock', () => {
    let turns = 0;

    beforeEach(() => {
      mock.timers.enable({ apis: ['setTimeout'] });
      turns = 0;
      wheel = new TimerWheel(20, () => {
        turns++;
        return time;
      });
      wheel.start();
    });

    afterEach(() => {
      wheel.stop();
      mock.timers.reset();
    });

    function passAlone(ms: number): void {
      for (const end = time + ms; time < end;) {
        time++;
        mock.timers.tick(1);
      }
    }

    it('is as punctual after any silence', async () => {
      const waits = fc.array(
        fc.record({ silence: fc.integer({ min: 0, max: 12_000 }), ms: fc.integer({ max: 12_000, min: 0 }) }),
        { minLength: 1, maxLength: 4 },
      );
      await fc.assert(
        fc.property(waits, (steps) => {
          const probes = steps.map(({ silence, ms }) => {
            passAlone(silence);
            const probe = new Probe(now);
            wheel.arm(probe, ms);
            return { probe, due: time + ms };
          });
          passAlone(12_100);
          for (const { probe, due } of probes) {
            expect(probe.expiredAt).to.have.length(1);
            expect(probe.expiredAt[0]! - due).to.be.within(0, 41);
          }
        }),
        { numRuns: 30 },
      );
    });

    it('is not early when it was armed while the thread was busy', async () => {
      const waits = fc.record({
        stall: fc.integer({ min: 0, max: 15_000 }),
        ms: fc.integer({ min: 0, max: 20_000 }),
        isQuiet: fc.boolean(),
      });
      await fc.assert(
        fc.property(waits, ({ stall, ms, isQuiet }) => {
          passAlone(isQuiet ? 500 : 40);
          wheel.arm(new Probe(now), 50);
          // What is read after long work comes before the timers that are due.
          time += stall;
          const probe = new Probe(now);
          wheel.arm(probe, ms);
          const due = time + ms;
          passAlone(ms + stall + 100);
          expect(probe.expiredAt).to.have.length(1);
          // What was missed is made up for in whole ticks.
          expect(probe.expiredAt[0]! - due).to.be.within(-2, Math.ceil((stall + 1) / 20) * 20 + 41);
        }),
        { numRuns: 30 },
      );
    });

    it('does not turn where nothing is due, and knows the time all the same', () => {
      const idle = new Probe(now);
      wheel.arm(idle, 60_000);
      passAlone(200);
      turns = 0;
      const before = wheel.elapsedMs;
      passAlone(50_000);
      expect(turns).to.be.below(40);
      expect(wheel.elapsedMs - before).to.be.within(49_960, 50_040);
      passAlone(10_000);
      expect(idle.expiredAt).to.have.length(1);
    });

    it('stays silent once it was stopped, by what expires too', () => {
      wheel.arm(
        new Probe(now, () => {
          wheel.stop();
        }),
        100,
      );
      const late = new Probe(now);
      wheel.arm(late, 500);
      passAlone(5000);
      expect(late.expiredAt).to.deep.equal([]);
    });
  });
});
