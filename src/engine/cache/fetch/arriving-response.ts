import type { MemoryLease } from '../../../shared/util/memory-budget.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { FileFill, type FillEvents } from '../disk/file-fill.js';
import { FilledObject, isDownload } from '../disk/fill-target.js';
import type { CacheRequest } from '../cache-request.js';
import type { Description } from '../stored-response.js';
import type { BodyWriter, StoredObject } from '../stores/cache-store.js';
import { putVariantIndex, variantKeyOf } from '../keys/variants.js';

/** With a disk tier, a larger body is written straight to a file. */
const MAX_MEMORY_BYTES = 1024 * 1024;

/** What is known about a response before its body. */
interface Arrival {
  readonly description: Description;
  /** Undefined if it is not known in advance. */
  readonly length: number | undefined;
  readonly maxBytes: number;
  /** The value of `CacheStore.moment` when the backend request was sent. */
  readonly since: number;
}

/** A response that is being stored. Its body is written to memory while it is forwarded, or handed to a {@link FileFill}. */
export class ArrivingResponse {
  readonly description: Description;
  readonly #request: CacheRequest;
  readonly #arrival: Arrival;
  #writer: BodyWriter | undefined;
  /** Set once the disk tier has admitted the body. */
  #fillMemory: MemoryLease | undefined;
  #written = 0;

  private constructor(request: CacheRequest, arrival: Arrival) {
    this.#request = request;
    this.#arrival = arrival;
    this.description = arrival.description;
  }

  /** The number of bytes in memory. */
  get written(): number {
    return this.#written;
  }

  get isDownload(): boolean {
    return isDownload({ description: this.description, length: this.#arrival.length ?? -1 });
  }

  /** Starts storing the response. Returns undefined if it is too large. */
  static begin(
    request: CacheRequest,
    description: Description,
    { contentLength, since }: { readonly contentLength: number; readonly since: number },
  ): ArrivingResponse | undefined {
    const { plan, store, uriKey } = request;
    const maxBytes = plan.policy.maxObjectBytes ?? Infinity;
    const length = contentLength < 0 ? undefined : contentLength;
    if (length !== undefined && length > maxBytes) return undefined;
    const arriving = new ArrivingResponse(request, { description, length, maxBytes, since });
    if (arriving.#isForDisk(length ?? 0)) return arriving;
    const key = variantKeyOf(uriKey, description.selectors);
    arriving.#writer = store.begin(key, { length, since, description, placement: 'either' });
    return arriving.#writer ? arriving : undefined;
  }

  /** Whether the body moves to a file, now that `more` bytes follow. If so, `toFile` must be called. */
  needsFile(more: number): boolean {
    if (this.#fillMemory) return true;
    return this.#arrival.length === undefined && this.#written > 0 && this.#isForDisk(this.#written + more);
  }

  /** Hands the body over, with the bytes so far. No other method may be called afterwards. */
  toFile(exchange: Exchange, events: FillEvents): FileFill {
    const { files } = this.#request.store;
    const memory = this.#fillMemory;
    if (!files || !memory) throw new Error('the disk tier has not admitted the body');
    const { description, length, since } = this.#arrival;
    const target = new FilledObject(this.#request, { description, length: length ?? -1, since });
    const maxBytes = Math.min(this.#arrival.maxBytes, files.maxBytesFor(length));
    const fill = new FileFill(exchange, { files, target, memory, length, maxBytes }, events);
    if (this.#writer) fill.write(this.#writer.written());
    this.#writer?.discard();
    return fill;
  }

  #isForDisk(bytes: number): boolean {
    const { files, maxObjectBytes } = this.#request.store;
    if (!files || bytes <= Math.min(MAX_MEMORY_BYTES, maxObjectBytes)) return false;
    const { length, maxBytes } = this.#arrival;
    if (bytes > Math.min(maxBytes, files.maxBytesFor(length))) return false;
    this.#fillMemory = files.admit(this.description.namespace);
    return this.#fillMemory !== undefined;
  }

  /** Returns false, and discards the body, if the body turns out to be too large. */
  write(chunk: BodyChunk): boolean {
    const isFitting = this.#written + chunk.length <= this.#arrival.maxBytes;
    if (!isFitting) this.discard();
    if (!isFitting || this.#writer?.write(chunk.view()) !== true) return false;
    this.#written += chunk.length;
    return true;
  }

  /** Undefined if there was no room for it, or a purge matched it. */
  commit(): StoredObject | undefined {
    const stored = this.#writer?.commit({ ...this.description, length: this.#written });
    if (!stored) return undefined;
    const { plan, store, uriKey } = this.#request;
    plan.record.recordStored();
    putVariantIndex(store, uriKey, stored.response);
    return stored;
  }

  discard(): void {
    this.#writer?.discard();
  }
}
