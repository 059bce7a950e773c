import { expect } from 'chai';

import { HandshakeTime } from '../../../../../src/engine/protocols/quic/handshake-time.js';

/** The share of a minute that is spent on handshakes of 2 ms, if a client asks for one after each gap. */
function shareOfHandshakes(gapMs: number): number {
  const time = new HandshakeTime();
  let spentMs = 0;
  for (let now = 0; now < 60_000; now += gapMs) {
    if (time.isUsedUp(now)) continue;
    time.charge(now, (now += 2));
    spentMs += 2;
  }
  return spentMs / 60_000;
}

describe('the time for QUIC handshakes', () => {
  it('leaves half of a worker to the open connections', () => {
    expect(shareOfHandshakes(0.01)).to.be.within(0.5, 0.52);
  });

  it('admits every client of a smaller load', () => {
    expect(shareOfHandshakes(3)).to.equal(0.4);
  });
});
