import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { type Block, BLOCK_BYTES, BlockQueue } from '../../pipeline/exchange/body/block-queue.js';
import { mayBuffer } from '../../pipeline/exchange/body/buffering.js';

/** The part of a response that the client has not taken yet. */
export class ResponseBuffer {
  readonly #namespace: string | undefined;
  readonly #blocks = new BlockQueue();
  #memory: MemoryLease | undefined = undefined;

  constructor(namespace: string | undefined) {
    this.#namespace = namespace;
  }

  get isEmpty(): boolean {
    return this.#blocks.size === 0;
  }

  get hasRoom(): boolean {
    return mayBuffer(this.#blocks.size * BLOCK_BYTES, this.#namespace);
  }

  push(bytes: Buffer): void {
    this.#blocks.push(bytes);
  }

  /** The oldest bytes, which now belong to the caller. */
  shift(): Block | undefined {
    return this.#blocks.shift();
  }

  /** Charges the blocks that remain to the memory budget. Most leave within the call that has added them. */
  charge(): void {
    const more = this.#blocks.size * BLOCK_BYTES - (this.#memory?.bytes ?? 0);
    if (more > 0) (this.#memory ??= new MemoryLease('response-body', this.#namespace)).force(more);
    else if (more < 0) this.#memory?.shrink(-more);
  }

  release(): void {
    this.#blocks.clear();
    this.#memory?.release();
  }
}
