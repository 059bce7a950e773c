import { MemoryLease, type MemoryUse } from '../../../../shared/util/memory-budget.js';
import type { BodyChunk } from './body-chunk.js';
import { copyBytes } from '../../../transport/copy-bytes.js';

/**
 * A copy up to this size is not charged to the memory budget, because it is smaller than its connection's
 * buffers.
 */
const FREE_BYTES = 16 * 1024;
const EMPTY = Buffer.alloc(0);

/** A copy of the beginning of a body. One growing buffer, so that many tiny chunks cost no more than their bytes. */
export class BodyStore {
  bytes = 0;
  readonly #use: MemoryUse;
  readonly #namespace: string | undefined;
  #buffer: Buffer = EMPTY;
  #lease: MemoryLease | undefined = undefined;

  constructor(use: MemoryUse, namespace: string | undefined) {
    this.#use = use;
    this.#namespace = namespace;
  }

  /**
   * Appends the chunk, even if that exceeds the memory budget. It then returns false, and the caller must
   * stop adding. `isOptional` tells the budget that the request can succeed without this copy.
   */
  add(chunk: BodyChunk, isOptional = false): boolean {
    if (chunk.length === 0) return true;
    const needed = this.bytes + chunk.length;
    const isGranted =
      needed <= this.#buffer.length || this.#grow(Math.max(needed, 2 * this.#buffer.length), isOptional);
    chunk.copyTo(this.#buffer, this.bytes);
    this.bytes = needed;
    return isGranted;
  }

  /** All bytes so far. The view stays valid when more is added. */
  join(): Buffer {
    return this.bytes === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.bytes);
  }

  /** Empties the store and returns its memory to the budget. */
  release(): void {
    this.#lease?.release();
    this.#buffer = EMPTY;
    this.bytes = 0;
  }

  #grow(capacity: number, isOptional: boolean): boolean {
    const larger = Buffer.allocUnsafe(capacity);
    if (this.bytes > 0) copyBytes(this.#buffer, larger, 0, 0, this.bytes);
    this.#buffer = larger;
    if (capacity <= FREE_BYTES) return true;
    const lease = (this.#lease ??= new MemoryLease(this.#use, this.#namespace));
    if (isOptional) lease.makeOptional();
    const more = capacity - lease.bytes;
    if (lease.grow(more)) return true;
    lease.force(more);
    return false;
  }
}
