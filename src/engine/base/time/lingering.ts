/**
 * After an early response, the rest of the upload is read and discarded for as long as it arrives. Most clients read the
 * response only when they have sent everything, and would otherwise report an I/O error (RFC 9112 section 9.6).
 */

/** Lingering ends after one such period without data, which outlasts a change of networks or a pause of the client. */
export const LINGER_PERIOD_MS = 15_000;
/** The periods after which it ends in any case. */
export const LONG_LINGER_PERIODS = 20;
/** The same for input that the gateway would never have accepted. */
export const SHORT_LINGER_PERIODS = 2;

/** The periods for an upload that got this response. */
export function lingerPeriods(status: number): number {
  return status === 413 ? SHORT_LINGER_PERIODS : LONG_LINGER_PERIODS;
}
