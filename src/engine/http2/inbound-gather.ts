import { BodyChunk } from '../exchange/body/body-chunk.js';
import { bufferPool } from './buffer-pool.js';
import { copyBytes } from '../transport/copy-bytes.js';

/** Room before and after the payload: a codec puts a head or a chunk's framing there. */
const ROOM = 1024;
const ROOM_AFTER = 16;

/**
 * Payload in transit from a connection's read buffer to an exchange. All connections of the thread share the
 * read buffer, so payload is moved here first, and consecutive DATA frames of one stream become one chunk.
 * One instance serves the whole thread, and it is empty at the end of each event-loop iteration.
 */
class InboundGather {
  readonly #chunk = new BodyChunk();
  #buffer = bufferPool.take();
  #end = ROOM;

  /** @returns the number of bytes of `[start, end)` that fit. */
  append(source: Buffer, start: number, end: number): number {
    const taken = Math.min(end - start, this.#buffer.length - ROOM_AFTER - this.#end);
    this.#end = copyBytes(source, this.#buffer, this.#end, start, start + taken);
    return taken;
  }

  /** Returns everything since the last call as one chunk, and starts a new one. */
  finish(last: boolean): BodyChunk {
    const chunk = this.#chunk.set(this.#buffer, ROOM, this.#end, last);
    chunk.roomBefore = ROOM;
    chunk.roomAfter = this.#buffer.length - this.#end;
    this.#end = ROOM;
    return chunk;
  }

  /** Discards everything since the last call of {@link finish}. */
  clear(): void {
    this.#end = ROOM;
  }

  /** Transfers ownership of the last chunk's buffer to its consumer. */
  giveAway(): void {
    this.#buffer = bufferPool.take();
  }
}

/** The gather of this thread. */
export const inboundGather = new InboundGather();
