import type { NewObject } from './disk-store.js';

const MAX_BYTES = 4 * 1024 * 1024;
const MAX_OBJECTS = 32;
/** In a small tier, a group stays well below the size of a segment. */
const MAX_SHARE = 1 / 256;
/** A row changes a few pages of the index, and a transaction must not let the log outgrow its share of the size limit. */
const TIER_BYTES_PER_OBJECT = 2 * 1024 * 1024;

type WriteAll = (objects: readonly NewObject[]) => Promise<void>;

/**
 * Combines the objects that are added within one task. One system call and one transaction for all of them cost a fraction of
 * one for each.
 */
export class WriteGroup {
  readonly #writeAll: WriteAll;
  readonly #maxBytes: number;
  readonly #maxObjects: number;
  #objects: NewObject[] = [];
  #bytes = 0;
  #written: PromiseWithResolvers<void> = Promise.withResolvers();

  constructor(tierBytes: number, writeAll: WriteAll) {
    this.#writeAll = writeAll;
    this.#maxBytes = Math.min(MAX_BYTES, tierBytes * MAX_SHARE);
    this.#maxObjects = Math.min(MAX_OBJECTS, tierBytes / TIER_BYTES_PER_OBJECT);
  }

  /** The object's bytes must not change until this settles. */
  add(object: NewObject): Promise<void> {
    const { length } = object.bytes;
    if (this.#bytes + length > this.#maxBytes || this.#objects.length >= this.#maxObjects) this.flush();
    this.#bytes += length;
    if (this.#objects.push(object) === 1)
      queueMicrotask(() => {
        this.flush();
      });
    return this.#written.promise;
  }

  /** Writes the waiting objects before it returns. */
  flush(): void {
    if (this.#objects.length === 0) return;
    const objects = this.#objects;
    const written = this.#written;
    this.#objects = [];
    this.#bytes = 0;
    this.#written = Promise.withResolvers();
    written.resolve(this.#writeAll(objects));
  }
}
