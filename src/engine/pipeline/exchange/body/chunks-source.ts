import { PENDING, WRITTEN } from '../../../transport/transport.js';
import type { Exchange, ResponseSource } from '../exchange.js';
import type { ResponseHead } from '../message/heads.js';
import { BodyChunk } from './body-chunk.js';
import { copyFitting } from '../../../transport/copy-bytes.js';
import { BufferPool, type PooledBuffer } from '../../../transport/buffer-pool.js';

/** The number of bytes copied and sent per write. It is small enough to stay in the CPU cache. */
export const RUN_BYTES = 256 * 1024;

/** The pool keeps only one free buffer, which consecutive responses reuse. */
const runs = new BufferPool({ bytes: RUN_BYTES, limit: 1 });

/** Sends scattered chunks as one body, without ever concatenating all of them. */
export class ChunksSource implements ResponseSource {
  readonly #exchange: Exchange;
  readonly #release: () => void;
  #chunks: readonly Buffer[];
  readonly #chunk = new BodyChunk();
  #run: PooledBuffer | undefined;
  #left: number;
  /** The position of the next byte: its chunk, and its offset there. */
  #index = 0;
  #offset = 0;

  /** `release` is called, perhaps more than once, when the chunks are no longer needed. */
  constructor(exchange: Exchange, chunks: readonly Buffer[], length: number, release: () => void) {
    this.#release = release;
    this.#exchange = exchange;
    this.#chunks = chunks;
    this.#left = length;
    this.#run = runs.acquire(this);
  }

  begin(head: ResponseHead): void {
    const outcome = this.#exchange.respondHead(head, this.#next(), this);
    if (outcome === WRITTEN) this.resume();
    else if (outcome !== PENDING) this.cancel();
  }

  resume(): void {
    while (this.#left > 0) {
      const outcome = this.#exchange.respondData(this.#next());
      if (outcome === PENDING) return;
      if (outcome !== WRITTEN) break;
    }
    this.#end();
  }

  cancel(): void {
    // Do not return the buffer to the pool, because a pending write may still be reading it.
    this.#run = undefined;
    this.#left = 0;
    this.#chunks = [];
    this.#release();
  }

  #end(): void {
    if (this.#run) runs.release(this.#run, this);
    this.cancel();
  }

  #next(): BodyChunk {
    const run = (this.#run ??= runs.acquire(this)).full;
    let at = 0;
    while (at < run.length) {
      const chunk = this.#chunks[this.#index];
      if (!chunk) break;
      const copied = copyFitting(chunk, run, at, this.#offset);
      at += copied;
      this.#offset += copied;
      if (this.#offset < chunk.length) break;
      this.#index += 1;
      this.#offset = 0;
    }
    this.#left -= at;
    return this.#chunk.set(run, 0, at, this.#left <= 0);
  }
}
