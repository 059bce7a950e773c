import { expect } from 'chai';

import { Attempts } from '../../../../../../src/engine/pipeline/exchange/attempts/attempts.js';
import type { Reachable } from '../../../../../../src/engine/pipeline/exchange/contracts/upstream.js';
import { TimerWheel } from '../../../../../../src/engine/base/time/timer-wheel.js';
import { Reachability } from '../../../../../../src/engine/pipeline/exchange/attempts/reachability.js';
import type { RetryPolicy } from '../../../../../../src/shared/ir/upstream.js';

describe('Attempts, when the connection of a request is silent', () => {
  const NO_RETRIES = { attempts: 0 } as RetryPolicy;
  for (const [what, pods, responding, rules, expected] of [
    ['stays at the only endpoint', 1, [], {}, undefined],
    ['stays while no endpoint responds', 2, [], {}, undefined],
    ['moves to an endpoint that responds', 2, [1], {}, 1],
    ['takes a new connection if its own endpoint responds', 2, [0, 1], {}, 0],
    ['stays with its session', 2, [1], { isPinned: true }, undefined],
    ['stays if retries are off', 2, [1], { policy: NO_RETRIES }, undefined],
  ] as const) {
    it(what, () => {
      let now = 1_000;
      const members = Array.from({ length: pods }, (_, port) => ({
        endpoint: { address: '10.0.0.1', port },
        reachability: new Reachability({ now: () => now }),
      }));
      for (const { reachability } of members) reachability.responded();
      now += 3_000;
      for (const port of responding) members[port]!.reachability.responded();
      const upstream = {
        choose: (preferred?: string, tried?: unknown) =>
          members.at(preferred === undefined ? (tried ? -1 : 0) : Number(preferred.at(-1)))!,
      };
      const { policy, isPinned } = { policy: undefined, isPinned: false, ...rules };
      const ports: number[] = [];
      const sender = { retryPolicy: policy, sendTo: ({ endpoint }: Reachable) => ports.push(endpoint.port) };
      const attempts = new Attempts(sender, new TimerWheel());
      attempts.begin(upstream);
      attempts.leaveSilent(isPinned, () => undefined);
      expect(ports[1]).to.equal(expected);
    });
  }
});
