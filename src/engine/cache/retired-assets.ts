/**
 * No pod can send the immutable asset of a version that has left, so a miss would end in a 404. Such an asset is therefore
 * also served from the variant for another `Accept-Encoding`, and from the entries of the rule's other backends.
 */
import { alternativesOf } from '../pipeline/exchange/attempts/version-search.js';
import { preferredCodings } from '../pipeline/exchange/message/content-codings.js';
import type { CachePlans } from './cache-plan.js';
import { type CacheRequest, hasTried, withAttempt } from './cache-request.js';
import { assetVariantsOf, codingOf, type Variants } from './keys/variants.js';
import { NO_TERMS } from './semantics/request-terms.js';
import { candidateOf, isRetiredAsset, permitHit, type ServePermit } from './sharing/gate.js';
import { privateKeyOf } from './sharing/requester.js';
import { wholeOnly } from './slices/sliced-response.js';
import type { CacheKey } from './stores/cache-key.js';

interface AssetServices {
  readonly now: () => number;
  readonly plans: CachePlans;
  readonly variants: Variants;
  /** Sends a fresh object. Returns false if it is gone. */
  readonly serve: (request: CacheRequest, permit: ServePermit) => boolean;
  /** Restarts the request as if it had just arrived. */
  readonly again: (request: CacheRequest) => void;
}

export class RetiredAssets {
  readonly #services: AssetServices;

  constructor(services: AssetServices) {
    this.#services = services;
  }

  /** Returns false if the request is not handled here. */
  serve(request: CacheRequest): boolean {
    const { exchange, plan, key, uriKey } = request;
    const { route, backend } = exchange;
    if (!plan.policy.followsRollouts || !route || !backend) return false;
    if (key !== uriKey && this.#serveFrom(request, request, false)) return true;
    // A filter has chosen the backend, so the others would not have got this request.
    if (exchange.otherBackend || exchange.filterEffects?.backend) return false;
    return alternativesOf(route.rule, backend).some((other) => {
      const otherPlan = this.#services.plans.of(route.rule, other, other.policy ?? plan.policy);
      const otherKey = privateKeyOf(exchange, otherPlan.keys.of(exchange), otherPlan.policy);
      return this.#serveFrom(request, { plan: otherPlan, uriKey: otherKey }, other.weight === 0);
    });
  }

  #serveFrom(
    request: CacheRequest,
    { plan, uriKey }: Pick<CacheRequest, 'plan' | 'uriKey'>,
    isDrained: boolean,
  ): boolean {
    const { now, variants, serve } = this.#services;
    const { exchange, store } = request;
    const { fields } = exchange.request;
    const under = store.lookup(uriKey);
    const first = under[0]?.response;
    if (!first) return this.#loadFromTier(request, uriKey);
    if (!isRetiredAsset(plan, first, isDrained)) return false;
    const accepts = (coding: string): boolean =>
      coding === 'identity' || preferredCodings(fields.getAll('accept-encoding').join(), [coding]).length > 0;
    const selected = variants.keyOf(store, uriKey, fields, under);
    return [selected, ...assetVariantsOf(first, { uriKey, fields, accepts })].some((key) => {
      const other = { ...request, plan, uriKey, key, terms: NO_TERMS };
      const stored = wholeOnly(candidateOf(other));
      if (!stored) return this.#loadFromTier(request, key);
      if (!isRetiredAsset(plan, stored.response, isDrained)) return false;
      if (key !== selected && !accepts(codingOf(stored.response))) return false;
      const permit = permitHit(other, stored, now());
      return permit?.grounds === 'fresh' && serve(other, permit);
    });
  }

  /** Returns false if there is nothing to wait for. */
  #loadFromTier(request: CacheRequest, key: CacheKey): boolean {
    const { exchange, store, plan } = request;
    const attempt = `asset ${key.text}` as const;
    if (!store.below || key.text === request.key.text || hasTried(request, attempt)) return false;
    return store.below.loadFromTier({ key: key.text, uri: plan.keys.uriOf(exchange) }, () => {
      if (!exchange.closed) this.#services.again(withAttempt(request, attempt));
    });
  }
}
