import { PENDING } from '../../transport/transport.js';
import type { Exchange, ResponseSource } from '../../exchange/exchange.js';
import type { ResponseHead, SharedResponseHead } from '../../exchange/message/heads.js';
import { BodyChunk } from '../../exchange/body/body-chunk.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import { type BodyPart, conditionalResponse } from './conditional-response.js';
import type { Hit } from './hit.js';
import { HitHeads } from './hit-heads.js';

/** A body that is held already. */
export interface Lease {
  readonly object: StoredObject;
  readonly body: Buffer;
}

export type PlainTerms = Pick<Hit, 'store' | 'policy' | 'nowMs'>;

/** Answers from the store: 200 and the like, 304, 206, 416. */
export class HitServer {
  readonly #heads = new HitHeads();
  readonly #chunk = new BodyChunk();

  /**
   * To a GET without conditions, what another one was answered a moment ago. False: nothing was answered, and the request needs
   * a closer look.
   */
  serveAgain(exchange: Exchange, stored: StoredObject, { store, policy, nowMs }: PlainTerms): boolean {
    const head = this.#heads.prepared(stored.response, policy, nowMs);
    const body = head && store.lease(stored);
    if (!body) return false;
    exchange.cacheResult = 'hit';
    this.#sendShared(exchange, head, new StoredBodySource(store, stored, body));
    return true;
  }

  /**
   * False: the body is gone from the store, and nothing was answered. `held` is a lease that the caller has already
   * and hands over.
   */
  serve(exchange: Exchange, hit: Hit, held?: Lease): boolean {
    const { store, stored } = hit;
    const body = held?.body ?? store.lease(stored);
    if (!body) return false;
    exchange.cacheResult = hit.status;
    const { response } = stored;
    const reply = new StoredBodySource(store, held?.object ?? stored, body);
    const { method } = exchange.request;
    if (response.status === 200 && !hit.isUnconditional) {
      const form = conditionalResponse(this.#heads, response, hit, method);
      if (form) {
        this.#send(exchange, form.head, reply.with(bytesOf(form.parts, body)));
        return true;
      }
    }
    if (method === 'HEAD') reply.with(EMPTY);
    const shared = this.#heads.shared(response, hit);
    if (!shared) this.#send(exchange, this.#heads.full(response, hit), reply);
    else this.#sendShared(exchange, shared, reply);
    return true;
  }

  wholeHead(hit: Hit): ResponseHead {
    return this.#heads.full(hit.stored.response, hit);
  }

  #sendShared(exchange: Exchange, head: SharedResponseHead, reply: StoredBodySource): void {
    if (exchange.respondShared(head, this.#chunkOf(reply), reply) !== PENDING) reply.cancel();
  }

  #send(exchange: Exchange, head: ResponseHead, reply: StoredBodySource): void {
    if (exchange.respondHead(head, this.#chunkOf(reply), reply) !== PENDING) reply.cancel();
  }

  #chunkOf({ bytes }: StoredBodySource): BodyChunk {
    return this.#chunk.set(bytes, 0, bytes.length, true);
  }
}

const EMPTY = Buffer.alloc(0);

/** Holds the lease of a body until its bytes have left. */
class StoredBodySource implements ResponseSource {
  /** What is sent: the body or a part of it. */
  bytes: Buffer;
  readonly #store: CacheStore;
  readonly #stored: StoredObject;
  #leased: Buffer | undefined;

  constructor(store: CacheStore, stored: StoredObject, body: Buffer) {
    this.#store = store;
    this.#stored = stored;
    this.#leased = body;
    this.bytes = body;
  }

  with(bytes: Buffer): this {
    this.bytes = bytes;
    return this;
  }

  resume(): void {
    this.cancel();
  }

  cancel(): void {
    if (this.#leased) this.#store.release(this.#stored, this.#leased);
    this.#leased = undefined;
  }
}

function bytesOf(parts: readonly BodyPart[], body: Buffer): Buffer {
  const bytes = parts.map((part) =>
    Buffer.isBuffer(part) ? part : body.subarray(part.first, part.last + 1),
  );
  const [only = EMPTY, ...others] = bytes;
  return others.length === 0 ? only : Buffer.concat(bytes);
}
