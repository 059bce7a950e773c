/** Nearly every server keeps an idle connection at least this long, in ms. */
const LEAST_MS = 500;
/** Of the time that a connection has lasted: it may have been about to end. */
const CERTAIN_SHARE = 0.75;

/**
 * Learns from past connections how long a backend reliably keeps an idle one. A backend may close a
 * connection just as a request is in transit (RFC 9112 section 9.3.1), and a request that cannot be retried
 * is then lost.
 */
export class IdleAllowance {
  certainMs = LEAST_MS;

  /** A connection that has been idle for so long is still there. */
  kept(ms: number): void {
    this.certainMs = Math.max(this.certainMs, ms * CERTAIN_SHARE);
  }

  /** The backend has closed one after so long. A restart looks the same, so `kept` may say more again. */
  closed(ms: number): void {
    this.certainMs = Math.min(this.certainMs, ms / 2);
  }
}
