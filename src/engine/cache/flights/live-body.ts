import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { MAX_VIEW_BYTES } from '../stores/limits.js';
import { FAILED, PENDING } from '../../transport/transport.js';
import type { Exchange, ResponseSource } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';

interface Part {
  /** The offset of the chunk's first byte. */
  readonly at: number;
  readonly bytes: Buffer;
}

/** The location of a body once it is completely stored. */
export interface StoredBody {
  readonly bytes: Buffer;
  readonly release: () => void;
}

/**
 * An arriving body of known length that several clients stream concurrently, each at its own pace. The body is kept
 * until the last client has received it, first in this object and then in the store.
 */
export class LiveBody {
  readonly length: number;
  /** The body is complete, and stored if there was room, so clients may receive the last byte. */
  isOver = false;
  parts: Part[] = [];
  readonly #followers = new Set<LiveBodySource>();
  readonly #memory: MemoryLease;
  #arrived = 0;
  #isAborted = false;
  #stored: StoredBody | undefined;

  private constructor(length: number, memory: MemoryLease) {
    this.length = length;
    this.#memory = memory;
  }

  /** Returns undefined if the memory budget has no room for a copy of the body. */
  static reserve(length: number, namespace: string): LiveBody | undefined {
    const memory = new MemoryLease('cache-fill', namespace);
    return memory.grow(length) ? new LiveBody(length, memory) : undefined;
  }

  get isAwaited(): boolean {
    return this.#followers.size > 0;
  }

  follow(exchange: Exchange, head: ResponseHead): void {
    const response = new LiveBodySource(this, exchange, head);
    this.#followers.add(response);
    response.resume();
  }

  leave(response: LiveBodySource): void {
    this.#followers.delete(response);
    if (!this.isAwaited) this.#release();
  }

  /** Copies the bytes. */
  push(chunk: BodyChunk): void {
    this.parts.push({ at: this.#arrived, bytes: chunk.copy() });
    this.#arrived += chunk.length;
    for (const response of [...this.#followers]) response.advance();
  }

  end(stored: StoredBody | undefined): void {
    this.isOver = true;
    this.#stored = stored;
    if (stored) {
      this.parts = [{ at: 0, bytes: stored.bytes }];
      this.#memory.release();
    }
    for (const response of [...this.#followers]) response.advance();
    if (!this.isAwaited) this.#release();
  }

  abort(): void {
    this.#isAborted = true;
    for (const follower of [...this.#followers]) follower.abort();
    this.#release();
  }

  /** Aborts the clients that follow the fetch of another. */
  abortAllBut(exchange: Exchange): void {
    for (const follower of [...this.#followers]) if (follower.exchange !== exchange) follower.abort();
  }

  #release(): void {
    if (this.isOver || this.#isAborted) this.#memory.release();
    this.#stored?.release();
    this.#stored = undefined;
  }
}

/** Streams a live body to one client. */
class LiveBodySource implements ResponseSource {
  readonly #live: LiveBody;
  readonly exchange: Exchange;
  readonly #chunk = new BodyChunk();
  #head: ResponseHead | undefined;
  #sent = 0;
  #isWaiting = false;

  constructor(live: LiveBody, exchange: Exchange, head: ResponseHead) {
    this.#live = live;
    this.exchange = exchange;
    this.#head = head;
  }

  resume(): void {
    this.#isWaiting = false;
    if (this.#sent === this.#live.length) this.#live.leave(this);
    else this.advance();
  }

  cancel(): void {
    this.#live.leave(this);
  }

  abort(): void {
    this.#live.leave(this);
    this.exchange.respondAbort('shared-fetch-failed', 'the backend aborted its response');
  }

  /** Sends the available bytes until the client applies backpressure. */
  advance(): void {
    while (!this.#isWaiting) {
      const bytes = this.#next();
      if (!bytes) return;
      this.#send(bytes);
    }
  }

  /** The head is sent immediately. */
  #next(): Buffer | undefined {
    const { parts, isOver, length } = this.#live;
    const part = parts.findLast(({ at }) => at <= this.#sent);
    const bytes = part?.bytes.subarray(this.#sent - part.at, this.#sent - part.at + MAX_VIEW_BYTES) ?? EMPTY;
    const isLast = this.#sent + bytes.length === length;
    if (bytes.length > 0 && (!isLast || isOver)) return bytes;
    return this.#head ? EMPTY : undefined;
  }

  #send(bytes: Buffer): void {
    const exchange = this.exchange;
    const head = this.#head;
    this.#head = undefined;
    this.#sent += bytes.length;
    const isLast = this.#sent === this.#live.length;
    const chunk = this.#chunk.set(bytes, 0, bytes.length, isLast);
    const outcome = head ? exchange.respondHead(head, chunk, this) : exchange.respondData(chunk);
    this.#isWaiting = outcome === PENDING || outcome === FAILED || isLast;
    if (outcome === FAILED || (isLast && outcome !== PENDING)) this.#live.leave(this);
  }
}

const EMPTY = Buffer.alloc(0);
