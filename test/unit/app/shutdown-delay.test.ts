import { expect } from 'chai';

import { awaitShutdownDelay, type ShutdownDelay } from '../../../src/app/shutdown-delay.js';
import type { Replica } from '../../../src/control-plane/purges/replica-names.js';
import { ManualClock } from '../../support/manual-clock.js';

const SELF: Replica = { name: 'self', address: '10.0.0.1' };
const READY: Replica = { name: 'other', address: '10.0.0.2' };
const UNREADY: Replica = { ...READY, isUnready: true };

/** Returns each list once, and the last one from then on. */
function lists(...results: readonly (readonly Replica[] | Error | undefined)[]): ShutdownDelay['replicas'] {
  let calls = 0;
  return () => {
    const result = results[Math.min(calls++, results.length - 1)];
    return result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
  };
}

const UNREADY_AT_ONCE = { self: 'self', staysReady: false, turnUnready: () => undefined };

describe('a shutdown delay of 15 s', () => {
  for (const [title, replicas, expected] of [
    ['hands over in a rollout of one replica', lists([{ ...SELF, isUnready: true }, READY]), [15_000]],
    ['keeps the clients of the only replica, which is still listed as ready', lists([SELF]), []],
    ['keeps the clients while the other replica is not ready', lists([SELF, UNREADY]), []],
    ['keeps the clients if a later list fails', lists([SELF], new Error('refused')), []],
    ['hands over once a replacement is ready', lists([SELF], [UNREADY], [UNREADY], [READY]), [12_000]],
    ['hands over without a cluster', undefined, [15_000]],
    ['hands over if the replicas are unknown', lists(undefined), [15_000]],
    ['hands over if the Service selects no pods', lists([]), [15_000]],
    ['hands over if the list is forbidden', lists(new Error('403')), [15_000]],
    ['hands over if the API server hangs', () => new Promise<never>(() => undefined), [14_000]],
  ] as const)
    it(title, async () => {
      const clock = new ManualClock();
      const handovers: number[] = [];
      let isOver = false;
      const delay = {
        delayMs: 15_000,
        clock,
        ...UNREADY_AT_ONCE,
        replicas,
        handOver: (ms: number) => handovers.push(ms),
      };
      void awaitShutdownDelay(delay, new AbortController().signal).then(() => (isOver = true));
      await clock.advance(14_999);
      expect(isOver).to.equal(false);
      await clock.advance(1);
      expect([isOver, handovers, clock.sleeping]).to.deep.equal([true, expected, 0]);
    });

  it('ends at a second signal while it waits for a replacement', async () => {
    const [clock, signal] = [new ManualClock(), new AbortController()];
    const handOver = (): never => expect.fail('no replica can take over');
    const delay = { delayMs: 15_000, clock, ...UNREADY_AT_ONCE, replicas: lists([SELF]), handOver };
    const ended = awaitShutdownDelay(delay, signal.signal);
    await clock.advance(1_500);
    signal.abort();
    await ended;
    expect(clock.sleeping).to.equal(0);
  });
});

describe('readiness during a shutdown delay', () => {
  const hangs = (): Promise<never> => new Promise(() => undefined);

  function start(settings: Pick<ShutdownDelay, 'delayMs' | 'replicas' | 'staysReady'>) {
    const [clock, signal] = [new ManualClock(), new AbortController()];
    const startedAt = clock.now();
    const events: string[] = [];
    const record = (event: string): void =>
      void events.push(`${(clock.now() - startedAt) / 1000} s: ${event}`);
    const delay: ShutdownDelay = {
      ...settings,
      clock,
      self: 'self',
      turnUnready: () => {
        record('unready');
      },
      handOver: (withinMs) => {
        record(`hand over in ${withinMs / 1000} s`);
      },
    };
    const ended = awaitShutdownDelay(delay, signal.signal).then(() => {
      record('end');
    });
    return { clock, signal, events, ended };
  }

  for (const [title, delayMs, replicas, expected] of [
    [
      'ends 5 s early, after the handover',
      35_000,
      lists([READY]),
      ['0 s: hand over in 30 s', '30 s: unready', '35 s: end'],
    ],
    [
      'lasts for half of a short delay',
      5_000,
      lists([READY]),
      ['0 s: hand over in 2.5 s', '2.5 s: unready', '5 s: end'],
    ],
    ['ends at once without a delay', 0, lists([READY]), ['0 s: unready', '0 s: end']],
    [
      'does not depend on the API server',
      35_000,
      hangs,
      ['1 s: hand over in 29 s', '30 s: unready', '35 s: end'],
    ],
    [
      'hands over last if the replacement is too new for the load balancer',
      35_000,
      lists([SELF, UNREADY], [READY]),
      ['30 s: unready', '30 s: hand over in 5 s', '35 s: end'],
    ],
    ['keeps the clients without a replacement', 35_000, lists([SELF]), ['30 s: unready', '35 s: end']],
  ] as const)
    it(title, async () => {
      const { clock, events } = start({ delayMs, replicas, staysReady: true });
      await clock.advance(60_000);
      expect(events).to.deep.equal(expected);
    });

  it('ends at once where a load balancer probes the process itself', async () => {
    const { clock, events } = start({ delayMs: 35_000, replicas: undefined, staysReady: false });
    await clock.advance(60_000);
    expect(events).to.deep.equal(['0 s: unready', '0 s: hand over in 35 s', '35 s: end']);
  });

  it('ends at a second signal', async () => {
    const { clock, signal, events, ended } = start({
      delayMs: 35_000,
      replicas: lists([SELF]),
      staysReady: true,
    });
    await clock.advance(2_000);
    signal.abort();
    await ended;
    expect([events, clock.sleeping]).to.deep.equal([['2 s: unready', '2 s: end'], 0]);
  });
});
