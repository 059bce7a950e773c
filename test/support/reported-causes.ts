import type { CauseId } from '../../src/shared/causes/causes.js';
import { watchCauses } from '../../src/shared/causes/report-cause.js';

/** Call it in a suite. The list holds the causes that this thread has reported during the current test. */
export function reportedCauses(): readonly CauseId[] {
  const causes: CauseId[] = [];
  let stop: () => void;
  beforeEach(() => {
    causes.length = 0;
    stop = watchCauses((cause) => causes.push(cause));
  });
  afterEach(() => {
    stop();
  });
  return causes;
}
