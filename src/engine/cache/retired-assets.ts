/**
 * No pod can send the immutable asset of a version that has left, so a miss would end in a 404. Such an asset is therefore
 * also served from the variant for another `Accept-Encoding`. The entries of the rule's other backends are not used, because
 * they would override a backend that has the URL.
 */
import { preferredCodings } from '../pipeline/exchange/message/content-codings.js';
import { type CacheRequest, hasTried, tierAddressOf, withAttempt } from './cache-request.js';
import { assetVariantsOf, codingOf } from './keys/variants.js';
import { NO_TERMS } from './semantics/request-terms.js';
import { candidateOf, isRetiredAsset, permitHit, type ServePermit } from './sharing/serving-gate.js';
import { wholeOnly } from './slices/sliced-response.js';
import type { CacheKey } from './stores/cache-key.js';

export interface ServingServices {
  readonly now: () => number;
  /** Sends a fresh object. Returns false if it is gone. */
  readonly serve: (request: CacheRequest, permit: ServePermit) => boolean;
  /** Restarts the request as if it had just arrived. */
  readonly again: (request: CacheRequest) => void;
}

export class RetiredAssets {
  readonly #services: ServingServices;

  constructor(services: ServingServices) {
    this.#services = services;
  }

  /** Returns false if the request is not handled here. */
  serve(request: CacheRequest): boolean {
    const { exchange, store, plan, uriKey } = request;
    if (!plan.policy.followsRollouts || request.key === uriKey) return false;
    const { now, serve } = this.#services;
    const { fields } = exchange.request;
    const index = store.lookup(uriKey)[0]?.response;
    if (!index || !isRetiredAsset(plan, index)) return false;
    const accepts = (coding: string): boolean =>
      coding === 'identity' || preferredCodings(fields.getAll('accept-encoding').join(), [coding]).length > 0;
    return assetVariantsOf(index, { uriKey, fields, accepts }).some((key) => {
      const other = { ...request, key, terms: NO_TERMS };
      const stored = wholeOnly(candidateOf(other));
      if (!stored) return this.#loadFromTier(request, key);
      if (!isRetiredAsset(plan, stored.response) || !accepts(codingOf(stored.response))) return false;
      const permit = permitHit(other, stored, now());
      return permit?.grounds === 'fresh' && serve(other, permit);
    });
  }

  /** Returns false if there is nothing to wait for. */
  #loadFromTier(request: CacheRequest, key: CacheKey): boolean {
    const { exchange, store } = request;
    const attempt = `asset ${key.text}` as const;
    if (!store.below || key.text === request.key.text || hasTried(request, attempt)) return false;
    return store.below.loadFromTier(tierAddressOf(request, key), () => {
      if (!exchange.closed) this.#services.again(withAttempt(request, attempt));
    });
  }
}
