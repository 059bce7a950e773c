import { BufferPool, HEADROOM, type PooledBuffer, TAILROOM } from '../../../transport/buffer-pool.js';
import { copyFitting } from '../../../transport/copy-bytes.js';
import { BodyChunk } from './body-chunk.js';

/** The payload of a full block. */
export const BLOCK_BYTES = 64 * 1024;
/** The end of the space for a payload, which may grow when it is framed or compressed. Unused pages take no memory. */
export const BLOCK_END = HEADROOM + BLOCK_BYTES + 16 * 1024;

const pool = new BufferPool({ bytes: BLOCK_END + TAILROOM, limit: 32 });

/**
 * A part of a body in a reused buffer, which starts at `HEADROOM`. Release it once its receiver has returned `WRITTEN`,
 * or has asked for more after `PENDING`. In every other case a transport may still read it, so leave it to the garbage
 * collector.
 */
export class Block {
  end = HEADROOM;
  readonly #pooled: PooledBuffer = pool.acquire(this);

  get buffer(): Buffer {
    return this.#pooled.full;
  }

  toChunk(isLast: boolean): BodyChunk {
    const chunk = new BodyChunk().setPooled(this.#pooled, HEADROOM, this.end, isLast);
    // A receiver would return the buffer to the pool of its codec, whose buffers are larger.
    chunk.pooled = undefined;
    return chunk;
  }

  release(): void {
    pool.release(this.#pooled, this);
  }
}

/** Copies of body bytes that wait for their turn. Tiny writes share a block, so they cost only their bytes. */
export class BlockQueue {
  readonly #blocks: Block[] = [];

  /** The number of blocks. */
  get size(): number {
    return this.#blocks.length;
  }

  push(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      let block = this.#blocks.at(-1);
      if (!block || block.end === HEADROOM + BLOCK_BYTES) this.#blocks.push((block = new Block()));
      const end = Math.min(bytes.length, at + HEADROOM + BLOCK_BYTES - block.end);
      block.end += copyFitting(bytes, block.buffer, block.end, at, end);
      at = end;
    }
  }

  /** The oldest block, which now belongs to the caller. */
  shift(): Block | undefined {
    return this.#blocks.shift();
  }

  clear(): void {
    for (let block = this.shift(); block; block = this.shift()) block.release();
  }
}
