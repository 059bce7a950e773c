import { expect } from 'chai';

import { chooseEndpoint } from '../../../../../src/engine/backends/upstream/choose-endpoint.js';
import { RoundRobin } from '../../../../../src/engine/backends/upstream/endpoint-picker.js';
import { Reachability } from '../../../../../src/engine/pipeline/exchange/attempts/reachability.js';
import { FakeExchange } from '../../../../support/engine/fake-exchange.js';

describe('chooseEndpoint', () => {
  /** Ports 0 to 2 are near, and port 3 is far. */
  function setUp(isKeyed = false) {
    const clock = { now: 1_000_000 };
    const members = [0, 1, 2, 3].map((port) => ({
      endpoint: { address: '10.0.0.1', port },
      reachability: new Reachability({ now: () => clock.now }),
    }));
    const pickers = {
      near: Object.assign(new RoundRobin(members.slice(0, 3), 0), { isKeyed }),
      far: new RoundRobin(members.slice(3), 0),
    };
    const chosen = (tried?: readonly number[], method = 'GET'): readonly number[] => {
      const endpoints = tried?.map((port) => ({ address: '10.0.0.1', port }));
      const choose = (): number =>
        chooseEndpoint(pickers, endpoints, new FakeExchange({ method }))!.endpoint.port;
      return [...new Set(Array.from({ length: 6 }, choose))].sort();
    };
    return { clock, chosen, pickers, of: (port: number) => members[port]!.reachability };
  }

  it('repeats an endpoint only when all have been tried, and then not the last', () => {
    const { chosen, of } = setUp();
    of(2).failed();
    expect(chosen([0])).to.deep.equal([3]);
    expect(chosen([0, 3])).to.deep.equal([1]);
    expect(chosen([0, 3, 1])).to.deep.equal([2]);
    expect(chosen([0, 3, 2, 1])).to.deep.equal([0]);
  });

  it('leaves the zone when all near endpoints are avoided, and returns when all others are too', () => {
    const { chosen, of } = setUp();
    for (const port of [0, 1, 2]) of(port).failed();
    expect(chosen()).to.deep.equal([3]);
    of(3).failed();
    expect(chosen()).to.deep.equal([0, 1, 2]);
  });

  it('keeps POSTs from an endpoint that has left a request without a response, until it responds or 15 s pass', () => {
    const { chosen, of, clock } = setUp();
    for (const port of [0, 1]) of(port).unanswered();
    expect(chosen()).to.deep.equal([0, 1, 2]);
    expect(chosen(undefined, 'POST')).to.deep.equal([2]);
    of(0).responded();
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 2]);
    clock.now += 10_000;
    expect(chosen(undefined, 'POST'), 'after the longest avoidance').to.deep.equal([0, 2]);
    clock.now += 5_000;
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
  });

  it('keeps POSTs from a silent endpoint before any timeout, and risks one every 15 s', () => {
    const { chosen, of, clock } = setUp();
    for (const port of [0, 0, 1]) of(port).requested();
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
    clock.now += 100;
    expect(chosen()).to.deep.equal([0, 1, 2]);
    expect(chosen(undefined, 'POST')).to.deep.equal([1, 2]);
    expect(chosen([3, 1], 'POST')).to.deep.equal([2]);
    clock.now += 15_000;
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
    of(0).requested();
    expect(chosen(undefined, 'POST')).to.deep.equal([1, 2]);
    of(0).responded();
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
  });

  it('tries a silent endpoint after 1 s, also if its requests were cancelled', () => {
    const { chosen, of, clock } = setUp();
    for (const port of [0, 0, 1, 1]) of(port).requested();
    clock.now += 500;
    of(1).abandoned(60_000);
    expect(chosen(undefined, 'POST')).to.deep.equal([2]);
    clock.now += 500;
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
  });

  it('does not move POSTs from slow endpoints to one that fails fast', () => {
    const { chosen, of, clock } = setUp();
    for (const port of [0, 0, 1, 1]) of(port).requested();
    clock.now += 100;
    of(2).responded(429);
    expect(chosen(undefined, 'POST'), 'after one error').to.deep.equal([2]);
    for (const status of [404, 500]) of(2).responded(status);
    const ports = Array.from({ length: 4 }, () => chosen(undefined, 'POST'));
    expect(ports).to.deep.equal(Array(4).fill([0, 1, 2]));
  });

  it('spreads a burst of POSTs although all endpoints but one are silent', () => {
    const { pickers, of, clock } = setUp();
    for (const port of [0, 0, 1, 1]) of(port).requested();
    clock.now += 300;
    for (let request = 0; request < 95; request++)
      chooseEndpoint(pickers, undefined, new FakeExchange({ method: 'POST' }))!.reachability.requested();
    for (const port of [0, 1, 2]) expect(of(port).backlog).to.be.closeTo(33, 3);
  });

  it('spreads a burst of POSTs however many long polls the silent endpoints have', () => {
    const { pickers, of, clock } = setUp();
    for (let poll = 0; poll < 120; poll++) of(poll % 2).requested();
    clock.now += 300;
    for (let request = 0; request < 99; request++)
      chooseEndpoint(pickers, undefined, new FakeExchange({ method: 'POST' }))!.reachability.requested();
    expect(of(2).backlog).to.be.closeTo(33, 5);
  });

  it('ignores the timeout of a request that was sent before the latest response', () => {
    const { chosen, of, clock } = setUp();
    of(0).responded();
    of(0).unanswered(clock.now - 1);
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
  });

  it('lets the timeouts of earlier requests postpone a trial only once', () => {
    const { chosen, of, clock } = setUp();
    of(0).unanswered();
    clock.now += 14_000;
    of(0).unanswered();
    clock.now += 1_000;
    expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
  });

  for (const [what, isKeyed, silent] of [
    ['its zone', false, [0, 1, 2]],
    ['the endpoint of its hash key', true, [0]],
  ] as const) {
    it(`does not take a POST from ${what} for silence alone`, () => {
      const { chosen, of, clock } = setUp(isKeyed);
      for (const port of [...silent, ...silent]) of(port).requested();
      clock.now += 100;
      expect(chosen(undefined, 'POST')).to.deep.equal([0, 1, 2]);
    });
  }
});
