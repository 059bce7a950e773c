/** Go on with the next step. */
export const CONTINUE = 0;
/** The step has responded (`exchange.sendResponse`, `exchange.refuse`). No further step runs. */
export const RESPONDED = 1;
/** The step is waiting, and later calls `exchange.proceed()` or responds. The request body is paused. */
export const SUSPENDED = 2;
export type StepOutcome = typeof CONTINUE | typeof RESPONDED | typeof SUSPENDED;
