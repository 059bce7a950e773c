import { expect } from 'chai';

import {
  chooseEndpoint,
  defaultPickers,
} from '../../../../../src/engine/backends/upstream/choose-endpoint.js';
import { RoundRobin } from '../../../../../src/engine/backends/upstream/endpoint-picker.js';
import { Reachability } from '../../../../../src/engine/pipeline/exchange/attempts/reachability.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';
import { QUERY_HASH } from '../../../../../src/engine/pipeline/exchange/backend/upstream.js';

describe('the endpoint of a range query', () => {
  it('stays the same, except for the repeat of a fetch that may hang', () => {
    const members = [1, 2, 3].map((port) => ({ endpoint: { address: '192.0.2.1', port } }));
    const rotations = { near: new RoundRobin(members, 0), far: undefined };
    const { client, request } = new FakeExchange();
    for (let queryHash = 0; queryHash < 20; queryHash++) {
      const [first, second, repeat] = [false, false, true].map((isRepeat) => {
        const subject = { client, request, slots: undefined, tap: { isRepeat } };
        QUERY_HASH.set(subject, queryHash);
        return chooseEndpoint(defaultPickers(rotations, subject), undefined, subject);
      });
      expect(first).to.equal(second).and.not.equal(repeat);
    }
  });

  for (const [what, requests, respondsToOthers, moved] of [
    ['changes while a replica is frozen, except for a trial', 6, false, 5],
    ['stays while a replica works on a heavy query', 1, true, 0],
    ['stays while a replica with many heavy queries responds to others', 6, true, 0],
  ] as const)
    it(what, () => {
      let nowMs = 1000;
      const members = [1, 2].map((port) => ({
        endpoint: { address: '192.0.2.1', port },
        reachability: new Reachability({ now: () => nowMs }),
      }));
      const { client, request } = new FakeExchange({ method: 'POST' });
      const subject = { client, request, slots: undefined };
      QUERY_HASH.set(subject, 1);
      const choose = (): Reachability =>
        chooseEndpoint(
          defaultPickers({ near: new RoundRobin(members, 0), far: undefined }, subject),
          undefined,
          subject,
        )!.reachability;
      const own = choose();
      const countMoved = (count: number, responds: boolean): number =>
        Array.from({ length: count }, () => {
          const chosen = choose();
          chosen.requested();
          nowMs += 500;
          if (responds) chosen.responded();
          return chosen;
        }).filter((chosen) => chosen !== own).length;
      expect(countMoved(requests, false)).to.equal(0);
      nowMs += 30_000;
      expect(countMoved(6, respondsToOthers)).to.equal(moved);
      own.responded();
      expect(choose()).to.equal(own);
    });
});
