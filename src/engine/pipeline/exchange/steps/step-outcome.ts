/** A result of `ResponseTap.onHead`: the backend's response is relayed to the client. */
export const RELAY = 0;
/**
 * A result of `ResponseTap.onHead`: only the tap gets the response, such as a 304 to the cache's own
 * conditional request. The tap responds to the client through the exchange's `respond…` methods, during
 * `onHead` or later.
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
