/** Properties get the same cases in every run, so a result belongs to a commit. `STRESS_SEED` gives others. */
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['STRESS_SEED'] ?? '1') });
