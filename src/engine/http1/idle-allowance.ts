/** Nearly every server keeps an idle connection at least this long, in ms. */
const LEAST_MS = 500;
/** The share of an observed idle time that is considered safe, because the connection may have been about to close. */
const CERTAIN_SHARE = 0.75;

/**
 * Learns from past connections how long a backend reliably keeps an idle one. A backend may close a
 * connection just as a request is in transit (RFC 9112 section 9.3.1), and a request that cannot be retried
 * is then lost.
 */
export class IdleAllowance {
  certainMs = LEAST_MS;

  /** Records that a connection is still open after being idle for this long. */
  kept(ms: number): void {
    this.certainMs = Math.max(this.certainMs, ms * CERTAIN_SHARE);
  }

  /**
   * Records that the backend closed a connection after this idle time. A restart looks the same, so `kept` may raise
   * the estimate again.
   */
  closed(ms: number): void {
    this.certainMs = Math.min(this.certainMs, ms / 2);
  }
}
