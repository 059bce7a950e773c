import { expect } from 'chai';

import { Failover } from '../../../../../../src/engine/pipeline/exchange/attempts/failover.js';
import { Reachability } from '../../../../../../src/engine/pipeline/exchange/attempts/reachability.js';
import type { RetryPolicy } from '../../../../../../src/shared/ir/http.js';

describe('Failover, when the connection of a request is silent', () => {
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
      const upstream = { choose: (preferred?: string) => members.at(preferred === undefined ? -1 : 0)! };
      const next = new Failover().leaveSilent(upstream, members[0]!, {
        policy: undefined,
        isPinned: false,
        ...rules,
      });
      expect(next?.endpoint.port).to.equal(expected);
    });
  }
});
