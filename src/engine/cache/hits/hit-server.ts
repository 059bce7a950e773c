import type { Exchange } from '../../exchange/exchange.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import type { EncodedVariants } from '../encodings/encoded-variants.js';
import { conditionalResponse } from './conditional-response.js';
import type { Hit } from './hit.js';
import { HitHeads } from './hit-heads.js';
import { type Lease, StoredBodySource } from './stored-body-source.js';

export type PlainHit = Pick<Hit, 'store' | 'stored' | 'policy' | 'nowMs'>;

/** Responds from the store: 200 and similar, 304, 206 and 416. */
export class HitServer {
  readonly #heads = new HitHeads();
  readonly #encoded: EncodedVariants;

  constructor(encoded: EncodedVariants) {
    this.#encoded = encoded;
  }

  /** Responds to an unconditional GET with the head prepared for a recent hit. Returns false if there is none. */
  serveAgain(exchange: Exchange, hit: PlainHit): boolean {
    const head = this.#heads.prepared(hit.stored.response, hit.policy, hit.nowMs);
    const lease = head && leaseOf(hit);
    if (!lease) return false;
    exchange.cacheResult = 'hit';
    const source = new StoredBodySource(exchange, hit, lease, this.#encoded);
    source.proceed(exchange.respondShared(head, source.firstChunk(), source));
    return true;
  }

  /** Returns false if the body is gone from the store and nothing was sent. `held` is a lease that the caller hands over. */
  serve(exchange: Exchange, hit: Hit, held?: Lease): boolean {
    const lease = held ?? leaseOf(hit);
    if (!lease) return false;
    exchange.cacheResult = hit.status;
    const { response, key } = hit.stored;
    const source = new StoredBodySource(exchange, hit, lease, this.#encoded);
    const { method } = exchange.request;
    const isConditional = response.status === 200 && !hit.isUnconditional;
    const layout = isConditional ? conditionalResponse(this.#heads, response, hit, method) : undefined;
    if (layout) {
      source.select(layout.parts);
      source.proceed(exchange.respondHead(layout.head, source.firstChunk(), source));
      return true;
    }
    if (method === 'HEAD') source.select([]);
    const shared = key && this.#heads.shared(response, hit, key.hash);
    source.proceed(
      shared
        ? exchange.respondShared(shared, source.firstChunk(), source)
        : exchange.respondHead(this.wholeHead(hit), source.firstChunk(), source),
    );
    return true;
  }

  wholeHead(hit: Hit): ResponseHead {
    return this.#heads.full(hit.stored.response, hit);
  }
}

function leaseOf({ store, stored }: PlainHit): Lease | undefined {
  const body = store.lease(stored);
  return body && { object: stored, body };
}
