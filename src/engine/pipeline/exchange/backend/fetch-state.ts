import { reportViolation } from '../../../transport/pool.js';

/** The states of a `BackendFetch`. */
export type FetchState = 'unsent' | 'sent' | 'sending' | 'intercepted' | 'separating' | 'separate';

/** The states that may follow each state. A fetch returns to `unsent` when the cache forwards the request again. */
const NEXT_STATES: Readonly<Record<FetchState, readonly FetchState[]>> = {
  /** No attempt has been made since `begin`. */
  unsent: ['sent'],
  /** An attempt was made. Its response passes through the tap to the client. */
  sent: ['unsent', 'sending', 'intercepted', 'separating'],
  /** Like `sent`, but a body that is too large for a retry is kept until a connection has taken it. */
  sending: ['unsent', 'sent'],
  /** Only the tap gets the response. The cache may then fetch again, or from another endpoint. */
  intercepted: ['unsent', 'sent', 'separate'],
  /** During `ResponseTap.onHead`, after `Exchange.separateFetch`. The tap must intercept the response. */
  separating: ['separate'],
  /** Like `intercepted`, but the fetch outlives the client's response. */
  separate: ['unsent', 'sent'],
};

export class FetchStateError extends Error {
  override readonly name = 'FetchStateError';
}

/** Throws unless the table allows the change. Call it only in debug mode (`IS_CHECKING_MODE`). */
export function checkTransition(from: FetchState, to: FetchState): void {
  if (from !== to && !NEXT_STATES[from].includes(to))
    throw reportViolation(new FetchStateError(`a backend fetch cannot change from ${from} to ${to}`));
}
