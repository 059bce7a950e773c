/**
 * Two built gateways get purges of every form in two namespaces, with fetches in flight, a lagging Redis, clock steps and
 * restarts. `make stress-purges` runs more rounds. To repeat a fault, set `STRESS_SEED` to the seed in the test's name.
 */
import { runPurgeRound } from '../../support/cache-model/purge-round.js';
import { describeWithRedis } from '../../support/redis-server.js';

const SEED = Number(process.env['STRESS_SEED'] ?? '1');
const ROUNDS = Number(process.env['STRESS_ROUNDS'] ?? '1');

describeWithRedis('purges against a model', function () {
  this.timeout(600_000);

  for (let seed = SEED; seed < SEED + ROUNDS; seed++)
    it(`nothing purged returns, and nothing else is lost (STRESS_SEED=${seed})`, () => runPurgeRound(seed));
});
