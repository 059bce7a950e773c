import { forbidsTransform } from '../../pipeline/exchange/compression/compressible-head.js';
import { preferredCodings } from '../../pipeline/exchange/message/content-codings.js';
import { FieldList } from '../../pipeline/exchange/message/fields.js';
import { type CacheRequest, hasTried, tierAddressOf, withAttempt } from '../cache-request.js';
import { gzipVariantOf } from '../keys/variants.js';
import type { ServingServices } from '../retired-assets.js';
import { candidateOf, permitDecoded, permitHit, type ServePermit } from '../sharing/serving-gate.js';
import { wholeOnly } from '../slices/sliced-response.js';
import { isGzip } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { EncodedVariants } from './encoded-variants.js';

interface ReuseServices extends ServingServices {
  readonly encoded: EncodedVariants;
}

/** Serves a request that has no variant of its own from the gzip response that the backend sent for another `Accept-Encoding`. */
export class GzipReuse {
  readonly #services: ReuseServices;

  constructor(services: ReuseServices) {
    this.#services = services;
  }

  /** Returns false if the request is not handled here. */
  serve(request: CacheRequest): boolean {
    const { now, serve } = this.#services;
    const key = reusableKeyOf(request);
    const other = key && { ...request, key };
    const source = other && wholeOnly(candidateOf(other));
    const permit = source && isGzip(source.response) ? permitHit(other, source, now()) : undefined;
    if (permit?.grounds !== 'fresh') return false;
    return acceptsGzip(request) ? serve(request, permit) : this.#serveDecoded(request, permit);
  }

  /** Looks in the second tier. Returns false if there is nothing to wait for. */
  loadFromTier(request: CacheRequest): boolean {
    const { exchange, store } = request;
    const key = store.below && !hasTried(request, 'recall-gzip') && reusableKeyOf(request);
    if (!key) return false;
    return store.below.loadFromTier(tierAddressOf(request, key), () => {
      if (!exchange.closed) this.#services.again(withAttempt(request, 'recall-gzip'));
    });
  }

  #serveDecoded(request: CacheRequest, permit: ServePermit): boolean {
    const source = permit.stored;
    const { encoded, serve, again } = this.#services;
    const { exchange, store } = request;
    if (
      forbidsTransform(exchange.request.fields) ||
      forbidsTransform(new FieldList([...source.response.fields]))
    )
      return false;
    const decoded = encoded.find(store, source, 'identity');
    if (decoded) return serve(request, permitDecoded(permit, decoded));
    if (hasTried(request, 'decode')) return false;
    return encoded.create(store, source, 'identity', () => {
      if (!exchange.closed) again(withAttempt(request, 'decode'));
    });
  }
}

/** A client that accepts gzip and a coding that the backend has not been offered yet goes to the backend, which may prefer it. */
function reusableKeyOf(request: CacheRequest): CacheKey | undefined {
  const variant = gzipVariantOf(request);
  if (!variant || variant.key.text === request.key.text) return undefined;
  if (!acceptsGzip(request)) return variant.key;
  const offered = preferredCodings(variant.acceptEncoding, BETTER_CODINGS);
  const accepted = preferredCodings(acceptEncodingOf(request), BETTER_CODINGS);
  return accepted.every((coding) => offered.includes(coding)) ? variant.key : undefined;
}

const BETTER_CODINGS = ['br', 'zstd', 'dcb', 'dcz'];

function acceptsGzip(request: CacheRequest): boolean {
  return preferredCodings(acceptEncodingOf(request), ['gzip']).length > 0;
}

function acceptEncodingOf({ exchange }: CacheRequest): string {
  return exchange.request.fields.getAll('accept-encoding').join();
}
