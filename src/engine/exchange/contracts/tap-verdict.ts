/** The response goes on to the client. */
export const RELAY = 0;
/**
 * The response is for the tap alone (a 304 to its own conditional request). The tap responds to the client
 * through the exchange's `respond…` methods, at the earliest within `onHead`.
 */
export const SWALLOW = 1;
export type TapVerdict = typeof RELAY | typeof SWALLOW;
