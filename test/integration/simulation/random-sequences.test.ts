import { MemoryCluster } from '../../support/simulation/memory-cluster.js';
import { runRandomSequence } from '../../support/simulation/random-sequence.js';
import { inVirtualTime } from '../../support/simulation/virtual-time.js';

const FIRST_SEED = Number(process.env['STRESS_SEED'] ?? 1);
const SEQUENCES = Number(process.env['STRESS_SEQUENCES'] ?? 4);

describe('two replicas under random edits and faults', () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEQUENCES; seed++)
    it(`invariant 13, invariant 15: expose nothing, leave foreign objects alone, and converge (seed ${seed})${seed > FIRST_SEED ? ' [extended]' : ''}`, () =>
      inVirtualTime(seed, () =>
        runRandomSequence({ api: new MemoryCluster(), seed, steps: 60, quietMs: 70_000 }),
      ));
});
