/**
 * Random traffic through the built gateway, between clients and backends that share no code with it. A receiver gets
 * exactly what was sent to it, or a clear failure, and nothing hangs. `make integrity` runs it for longer.
 */
import { expect } from 'chai';

import { runRound } from '../../support/integrity/round.js';

const SEED = Number(process.env['STRESS_SEED'] ?? '1');
const SCENARIOS = Number(process.env['STRESS_SCENARIOS'] ?? '200');

/** The checking mode never reuses a head, so one round runs as in production. */
const ROUNDS = [
  { transport: 'auto', checksOwnership: false },
  { transport: 'auto', checksOwnership: true },
  { transport: 'handle', checksOwnership: true },
  { transport: 'net', checksOwnership: true },
];

/** Without these, a configuration that the gateway ignores would pass. */
const REQUIRED = [
  ...['h1', 'h1-tls', 'h1.0', 'h2', 'h2-tls'].map((name) => `client ${name}`),
  ...['h1', 'h1-tls', 'h2', 'h2-tls', 'fastcgi'].map((name) => `backend ${name}`),
  ...['auth', 'mirror', 'repeated', 'compressed', 'hit', 'series', 'relay', 'upgrade'],
];

describe('the integrity of messages under random traffic', function () {
  this.timeout(240_000 + SCENARIOS * 200);

  it('holds in a short round', async () => {
    const { faults, covered } = await runRound({
      transport: 'auto',
      checksOwnership: true,
      seed: SEED,
      scenarios: 30,
    });
    if (faults.length > 0) expect.fail(faults.join('\n'));
    expect([...covered]).to.not.deep.equal([]);
  });

  for (const [index, round] of ROUNDS.entries()) {
    const mode = round.checksOwnership ? 'with' : 'without';
    it(`holds on the ${round.transport} transport ${mode} ownership checks (STRESS_SEED=${SEED}) [extended]`, async () => {
      const { faults, covered } = await runRound({
        ...round,
        seed: SEED * ROUNDS.length + index,
        scenarios: SCENARIOS,
      });
      if (faults.length > 0) expect.fail(faults.join('\n'));
      expect([...covered]).to.include.members(REQUIRED);
    });
  }
});
