/**
 * Two built gateways get purges of every form in two namespaces, with fetches in flight, a lagging Redis, clock steps and
 * restarts. `make stress-purges` runs long rounds. To repeat a fault, set `STRESS_SEED` to the seed in the test's name.
 */
import { runPurgeRound } from '../../support/cache-model/purge-round.js';
import { describeWithRedis } from '../../support/redis-server.js';

const SEED = Number(process.env['STRESS_SEED'] ?? '1');
const ROUNDS = Number(process.env['STRESS_ROUNDS'] ?? '1');
const IS_LONG = process.env['STRESS_SEED'] !== undefined;

describeWithRedis('purges against a model', function () {
  this.timeout(600_000);

  for (let seed = SEED; seed < SEED + ROUNDS; seed++)
    it(`nothing purged returns, and nothing else is lost (${IS_LONG ? `STRESS_SEED=${seed}` : 'short'})`, () =>
      runPurgeRound(seed, IS_LONG));
});
