import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { mayBuffer } from '../../pipeline/exchange/body/buffering.js';
import { copyFitting } from '../../transport/copy-bytes.js';

const BLOCK_BYTES = 64 * 1024;
const EMPTY = Buffer.alloc(0);

/** The part of a response that the client has not taken yet. It is kept in blocks, so tiny writes cost only their bytes. */
export class ResponseBuffer {
  readonly #namespace: string | undefined;
  readonly #memory: MemoryLease;
  readonly #blocks: Buffer[] = [];
  /** Bytes in the last block. */
  #filled = 0;

  constructor(namespace: string | undefined) {
    this.#namespace = namespace;
    this.#memory = new MemoryLease('response-body', namespace);
  }

  get isEmpty(): boolean {
    return this.#blocks.length === 0;
  }

  get hasRoom(): boolean {
    return mayBuffer(this.#memory.bytes, this.#namespace);
  }

  push(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const last = this.#blocks.at(-1);
      const block = last && this.#filled < BLOCK_BYTES ? last : this.#addBlock();
      const copied = copyFitting(bytes, block, this.#filled, at);
      this.#filled += copied;
      at += copied;
    }
  }

  /** The oldest bytes, which now belong to the caller. */
  shift(): Buffer {
    const block = this.#blocks.shift();
    if (!block) return EMPTY;
    this.#memory.shrink(BLOCK_BYTES);
    return this.isEmpty ? block.subarray(0, this.#filled) : block;
  }

  release(): void {
    this.#blocks.length = 0;
    this.#memory.release();
  }

  #addBlock(): Buffer {
    const block = Buffer.allocUnsafeSlow(BLOCK_BYTES);
    this.#memory.force(BLOCK_BYTES);
    this.#blocks.push(block);
    this.#filled = 0;
    return block;
  }
}
