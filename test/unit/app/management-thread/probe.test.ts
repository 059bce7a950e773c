import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';

import { expect } from 'chai';

import { Probe } from '../../../../src/app/management-thread/probe.js';

describe('a probe', () => {
  afterEach(() => {
    mock.timers.reset();
  });

  it('fails once the main thread has been blocked for two minutes, and recovers with it', async () => {
    mock.timers.enable({ apis: ['setInterval'] });
    const alive = { status: 200, body: 'pong' };
    const probe = new Probe(alive);
    const main = Promise.withResolvers<typeof alive>();
    const statusAfter = async (seconds: number): Promise<number> => {
      const reply = probe.respond(() => main.promise);
      for (let tick = 0; tick < 2 * seconds; tick++) mock.timers.tick(500);
      return (await reply).status;
    };
    expect([await statusAfter(0.5), await statusAfter(119), await statusAfter(1)]).to.deep.equal([
      200, 200, 503,
    ]);
    main.resolve(alive);
    await setImmediate();
    expect(await statusAfter(0)).to.equal(200);
  });
});
