import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { PooledBuffer } from '../../transport/buffer-pool.js';
import { frameBuffers } from './frame-writer.js';
import { copyBytes } from '../../transport/copy-bytes.js';
import { expireBytes } from '../../transport/pool.js';

/**
 * Spare bytes before and after the payload, where a codec can write a head or chunk framing without copying
 * the payload.
 */
const ROOM = 1024;
const ROOM_AFTER = 16;

/**
 * Collects DATA payload on its way from the read buffer to an exchange. All connections of the thread share
 * the read buffer, so payload is copied here first, and consecutive DATA frames of one stream become one
 * chunk. One instance serves the whole thread, and it is empty at the end of each event-loop iteration.
 */
class InboundGather {
  readonly #chunk = new BodyChunk();
  #pooled = frameBuffers.acquire(this);
  #buffer = this.#pooled.full;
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

  /** Makes `owner` the owner of a chunk's buffer. Returns undefined if the chunk was not gathered here. */
  handOver(buffer: Buffer, owner: object): PooledBuffer | undefined {
    if (buffer !== this.#buffer) return undefined;
    const pooled = this.#pooled;
    frameBuffers.handOver(pooled, this, owner);
    this.#pooled = frameBuffers.acquire(this);
    this.#buffer = this.#pooled.full;
    return pooled;
  }

  /** Called once a chunk has been delivered, after which its bytes must not be used. */
  expire(): void {
    expireBytes(this.#buffer, 0, this.#buffer.length);
  }
}

export const inboundGather = new InboundGather();
