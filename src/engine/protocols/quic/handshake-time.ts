/** The share of a worker's time that handshakes may take for long, and how far a burst may exceed it. */
const SHARE = 1 / 2;
const BURST_MS = 1_000;

/**
 * Limits the time that an endpoint spends on handshakes. All datagrams wait in one socket, so on a worker that cannot keep
 * up, new clients would crowd out the open connections until those time out.
 */
export class HandshakeTime {
  #debtMs = 0;
  #countedAt = 0;

  isUsedUp(now: number): boolean {
    return this.#debtAt(now) > BURST_MS;
  }

  charge(startedAt: number, now: number): void {
    this.#debtMs = this.#debtAt(startedAt) + (now - startedAt) * (1 - SHARE);
    this.#countedAt = now;
  }

  #debtAt(now: number): number {
    return Math.max(this.#debtMs - (now - this.#countedAt) * SHARE, 0);
  }
}
