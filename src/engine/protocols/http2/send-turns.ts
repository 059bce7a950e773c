import type { Http2Stream } from './http2-stream.js';

/** The number of DATA frames that a queued stream sends before the next stream is served. */
const FRAMES_PER_TURN = 1;

/** The round-robin queue of a connection's streams that have DATA to send and room in their own windows. */
export class SendTurns {
  readonly #waiting: Http2Stream[] = [];
  #running = false;

  add(stream: Http2Stream): void {
    if (stream.queued) return;
    stream.queued = true;
    this.#waiting.push(stream);
  }

  /**
   * Removes a closed stream at once. The queue does not advance while the peer grants no window, so reset
   * streams would otherwise pile up.
   */
  remove(stream: Http2Stream): void {
    if (!stream.queued) return;
    stream.queued = false;
    this.#waiting.splice(this.#waiting.indexOf(stream), 1);
  }

  /**
   * Lets streams send in order while `mayGo` reports that the connection accepts DATA. Streams requeue
   * themselves.
   */
  run(mayGo: () => boolean): void {
    if (this.#running) return;
    this.#running = true;
    while (this.#waiting.length > 0 && mayGo()) {
      const stream = this.#waiting.shift();
      if (stream === undefined) break;
      stream.queued = false;
      stream.pumpQueued(FRAMES_PER_TURN);
    }
    this.#running = false;
  }
}
