import { PENDING } from '../../wire/wire.js';
import type { Exchange, ResponseSource } from '../../exchange/exchange.js';
import type { ResponseHead, SharedResponseHead } from '../../exchange/message/heads.js';
import { Piece } from '../../exchange/body/piece.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import { type AnswerPart, conditionalAnswer } from './conditional-answer.js';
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
  readonly #piece = new Piece();

  /**
   * To a GET without conditions, what another one was answered a moment ago. False: nothing was answered, and the request needs
   * a closer look.
   */
  serveAgain(exchange: Exchange, stored: StoredObject, { store, policy, nowMs }: PlainTerms): boolean {
    const head = this.#heads.prepared(stored.response, policy, nowMs);
    const body = head && store.lease(stored);
    if (!body) return false;
    exchange.cacheResult = 'hit';
    this.#sendShared(exchange, head, new StoredAnswer(store, stored, body));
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
    const answer = new StoredAnswer(store, held?.object ?? stored, body);
    const { method } = exchange.request;
    if (response.status === 200 && !hit.isUnconditional) {
      const form = conditionalAnswer(this.#heads, response, hit, method);
      if (form) {
        this.#send(exchange, form.head, answer.with(bytesOf(form.parts, body)));
        return true;
      }
    }
    if (method === 'HEAD') answer.with(EMPTY);
    const shared = this.#heads.shared(response, hit);
    if (!shared) this.#send(exchange, this.#heads.full(response, hit), answer);
    else this.#sendShared(exchange, shared, answer);
    return true;
  }

  wholeHead(hit: Hit): ResponseHead {
    return this.#heads.full(hit.stored.response, hit);
  }

  #sendShared(exchange: Exchange, head: SharedResponseHead, answer: StoredAnswer): void {
    if (exchange.respondShared(head, this.#pieceOf(answer), answer) !== PENDING) answer.cancel();
  }

  #send(exchange: Exchange, head: ResponseHead, answer: StoredAnswer): void {
    if (exchange.respondHead(head, this.#pieceOf(answer), answer) !== PENDING) answer.cancel();
  }

  #pieceOf({ bytes }: StoredAnswer): Piece {
    return this.#piece.set(bytes, 0, bytes.length, true);
  }
}

const EMPTY = Buffer.alloc(0);

/** Holds the lease of a body until its bytes have left. */
class StoredAnswer implements ResponseSource {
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

function bytesOf(parts: readonly AnswerPart[], body: Buffer): Buffer {
  const bytes = parts.map((part) =>
    Buffer.isBuffer(part) ? part : body.subarray(part.first, part.last + 1),
  );
  const [only = EMPTY, ...others] = bytes;
  return others.length === 0 ? only : Buffer.concat(bytes);
}
