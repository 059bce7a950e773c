import type { StoredResponse } from '../../stored-response.js';
import type { CacheKey } from '../cache-key.js';
import type { BodyWriter, Placement, StoredObject } from '../cache-store.js';
import { copyBytes } from '../../../transport/copy-bytes.js';

/** The store operations that writers use. */
export interface WriterHost {
  /** The space that is allocated for the body. */
  readonly spaceOf: (slot: number) => Buffer;
  /** Returns false if there is no room for that many bytes. */
  readonly enlarge: (slot: number, bytes: number) => boolean;
  readonly commit: (body: PendingBody, response: StoredResponse) => StoredObject | undefined;
  readonly discard: (slot: number) => void;
}

/** A body that is being written. */
export interface PendingBody {
  readonly key: CacheKey;
  readonly slot: number;
  /** The value of `CacheStore.moment` when the fetch began. */
  readonly since: number;
  readonly placement: Placement;
  readonly isCold: boolean;
}

/** Writes a body directly to its final location in the store. */
export class SharedWriter implements BodyWriter {
  readonly #host: WriterHost;
  readonly #body: PendingBody;
  readonly #maxBytes: number;
  #target: Buffer;
  #length = 0;
  #isOpen = true;

  constructor(host: WriterHost, body: PendingBody, maxBytes: number) {
    this.#host = host;
    this.#body = body;
    this.#maxBytes = maxBytes;
    this.#target = host.spaceOf(body.slot);
  }

  write(bytes: Buffer): boolean {
    if (!this.#isOpen) return false;
    const length = this.#length + bytes.length;
    if (length > this.#maxBytes || !this.#holds(length)) {
      this.discard();
      return false;
    }
    copyBytes(bytes, this.#target, this.#length);
    this.#length = length;
    return true;
  }

  commit(response: StoredResponse): StoredObject | undefined {
    if (!this.#isOpen) return undefined;
    if (response.length !== this.#length && this.#body.placement !== 'disk') {
      this.discard();
      return undefined;
    }
    this.#isOpen = false;
    return this.#host.commit(this.#body, response);
  }

  written(): Buffer {
    return this.#target.subarray(0, this.#length);
  }

  discard(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#host.discard(this.#body.slot);
  }

  #holds(length: number): boolean {
    if (length <= this.#target.length) return true;
    const wanted = Math.min(this.#maxBytes, Math.max(length, 2 * this.#target.length));
    if (!this.#host.enlarge(this.#body.slot, wanted)) return false;
    this.#target = this.#host.spaceOf(this.#body.slot);
    return true;
  }
}
