import { messageOf } from '../../shared/util/errors.js';
import type { PortReply } from '../../operations/management/http-port.js';

type Reply = PortReply<string | Uint8Array>;

/** How long a probe waits for the main thread. The kubelet's default timeout is one second. */
const TICK_MS = 500;
/** Far longer than any pass. It is counted in ticks, so that a paused VM or a frozen container does not count. */
const STUCK_MS = 120_000;

/**
 * Responds to one probe. The workers serve while the main thread is busy, so the previous result stands in for a late one.
 * A main thread that does not respond at all is stuck, and the probe fails.
 */
export class Probe {
  #last: Reply;
  /** Set while the main thread owes a response. Resolves with that response, or after the first tick. */
  #waiting: Promise<void> | undefined;

  constructor(initial: Reply) {
    this.#last = initial;
  }

  async respond(query: () => Promise<Reply>): Promise<Reply> {
    await (this.#waiting ??= this.#refresh(query));
    return this.#last;
  }

  #refresh(query: () => Promise<Reply>): Promise<void> {
    return new Promise((resolve) => {
      let waitedMs = 0;
      const timer = setInterval(() => {
        waitedMs += TICK_MS;
        if (waitedMs >= STUCK_MS)
          this.#last = { status: 503, body: `the main thread has been blocked for ${waitedMs / 1000} s\n` };
        resolve();
      }, TICK_MS);
      void query()
        .catch((error: unknown): Reply => ({ status: 500, body: `${messageOf(error)}\n` }))
        .then((reply) => {
          clearInterval(timer);
          this.#last = reply;
          this.#waiting = undefined;
          resolve();
        });
    });
  }
}
