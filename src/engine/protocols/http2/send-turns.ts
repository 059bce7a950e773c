import type { Http2Stream } from './http2-stream.js';

/** The number of DATA frames that a queued stream sends before the next stream is served. */
const FRAMES_PER_TURN = 1;

/** The round-robin queue of a connection's streams that have DATA to send and room in their own windows. */
export class SendTurns {
  #waiting: Http2Stream[] = [];
  #turn: Http2Stream[] = [];
  #running = false;

  add(stream: Http2Stream): void {
    if (stream.queued) return;
    stream.queued = true;
    this.#waiting.push(stream);
  }

  /**
   * Lets streams send in order while `mayGo` reports that the connection accepts DATA. Streams requeue
   * themselves.
   */
  run(mayGo: () => boolean): void {
    if (this.#running || this.#waiting.length === 0) return;
    this.#running = true;
    while (this.#waiting.length > 0 && mayGo()) {
      const turn = this.#waiting;
      this.#waiting = this.#turn;
      this.#turn = turn;
      for (const stream of turn) {
        stream.queued = false;
        stream.pumpQueued(FRAMES_PER_TURN);
      }
      turn.length = 0;
    }
    this.#running = false;
  }
}
