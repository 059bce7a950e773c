import { expect } from 'chai';

import { Reachability } from '../../../../../../src/engine/pipeline/exchange/attempts/reachability.js';

describe('Reachability', () => {
  let now: number;
  let reachability: Reachability;

  beforeEach(() => {
    now = 1_000_000;
    reachability = new Reachability({ now: () => now });
  });

  function connect(ms: number, verdict?: 'failed' | 'succeeded'): void {
    reachability.beginConnecting();
    now += ms;
    if (verdict) reachability[verdict]();
    reachability.endConnecting();
  }

  it('avoids an endpoint that refuses for a time that doubles up to 10 s, and starts anew after a success', () => {
    for (const ms of [1_000, 2_000, 4_000, 8_000, 10_000, 10_000]) {
      connect(0, 'failed');
      now += ms - 1;
      connect(0, 'failed');
      expect(reachability.isAvoided, `within ${ms} ms`).to.equal(true);
      now += 1;
      expect(reachability.isAvoided, `after ${ms} ms`).to.equal(false);
    }
    connect(1, 'succeeded');
    connect(0, 'failed');
    now += 1_000;
    expect(reachability.isAvoided).to.equal(false);
  });

  it('allows one trial at a time', () => {
    connect(0, 'failed');
    now += 1_000;
    reachability.beginConnecting();
    expect(reachability.isAvoided).to.equal(true);
    reachability.succeeded();
    reachability.endConnecting();
    expect(reachability.isAvoided).to.equal(false);
  });

  it('avoids a silent endpoint after a second, before any connection has timed out', () => {
    reachability.beginConnecting();
    now += 999;
    expect(reachability.isAvoided).to.equal(false);
    now += 1;
    expect(reachability.isAvoided).to.equal(true);
  });

  it('avoids a silent endpoint although every client gives up early', () => {
    for (let client = 0; client < 4; client++) connect(200);
    expect(reachability.isAvoided).to.equal(false);
    connect(200);
    expect(reachability.isAvoided).to.equal(true);
  });

  it('avoids an endpoint after three requests in a row without a response, until a trial gets one', () => {
    for (const isAnswered of [false, false, true, false, false])
      reachability[isAnswered ? 'responded' : 'unanswered']();
    expect(reachability.isAvoided).to.equal(false);
    reachability.unanswered();
    expect(reachability.isAvoided).to.equal(true);
    now += 1_000;
    expect(reachability.isAvoided).to.equal(false);
    reachability.requested();
    connect(1, 'succeeded');
    expect(reachability.isAvoided).to.equal(true);
    reachability.responded();
    expect(reachability.isAvoided).to.equal(false);
  });

  it('judges requests whose clients have left at their deadline, unless any response comes first', () => {
    for (const isAnswered of [true, false]) {
      for (let client = 0; client < 3; client++) reachability.abandoned(2_000);
      now += 1_999;
      reachability.requested();
      expect(reachability.isAvoided).to.equal(false);
      if (isAnswered) reachability.responded();
      now += 1;
      reachability.requested();
      expect(reachability.isAvoided).to.equal(!isAnswered);
    }
  });

  it('does not avoid a busy endpoint that keeps accepting connections', () => {
    reachability.beginConnecting();
    for (let client = 0; client < 20; client++) connect(200, 'succeeded');
    expect(reachability.isAvoided).to.equal(false);
  });
});
