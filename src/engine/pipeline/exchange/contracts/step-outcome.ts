/** The response goes on to the client. */
export const RELAY = 0;
/**
 * The response is for the tap alone (a 304 to its own conditional request). The tap responds to the client
 * through the exchange's `respond…` methods, at the earliest within `onHead`.
 */
export const INTERCEPT = 1;
export type TapVerdict = typeof RELAY | typeof INTERCEPT;

/** Go on with the next step. */
export const CONTINUE = 0;
/** The step has responded (`exchange.sendResponse`, `exchange.refuse`). No further step runs. */
export const RESPONDED = 1;
/** The step is waiting, and later calls `exchange.proceed()` or responds. The request body is paused. */
export const SUSPENDED = 2;
export type StepOutcome = typeof CONTINUE | typeof RESPONDED | typeof SUSPENDED;
