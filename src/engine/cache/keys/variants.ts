import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { type Description, fieldOf, isGzip, type Selector, type StoredResponse } from '../stored-response.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';
import { keyPart } from './cache-keys.js';
import { isUntouched, selectorsOf } from './vary.js';

/** No real response has this status. */
export const VARIANT_INDEX_STATUS = 0;
/** Combinations of request fields whose keys are kept for each variant index. */
const KEPT_KEYS = 64;
const CHECKS_PER_USE = 16;
const ACCEPT_ENCODING = 'accept-encoding';

interface UriLookup {
  readonly exchange: Exchange;
  readonly store: CacheStore;
  readonly uriKey: CacheKey;
}

/**
 * Locates the variants of a URI (RFC 9111 §4.1). Each variant has its own key, so their number is unlimited.
 * The key of the URI then holds a variant index, which names the request headers that select a variant.
 */
export class Variants {
  readonly #variantIndexes = new WeakMap<StoredObject, VariantIndex>();
  #looks = 0;

  /** The key of the variant for this request. `found` holds the objects under the key of the URI. */
  keyOf(store: CacheStore, uriKey: CacheKey, request: Fields, [first]: readonly StoredObject[]): CacheKey {
    if (first?.response.status !== VARIANT_INDEX_STATUS) return uriKey;
    this.#use(store, first);
    let variantIndex = this.#variantIndexes.get(first);
    if (!variantIndex) {
      variantIndex = new VariantIndex(uriKey, namesOn(first.response));
      this.#variantIndexes.set(first, variantIndex);
    }
    return variantIndex.keyOf(request);
  }

  /** Recomputes the key for a request that has waited, because its URI may have gained variants meanwhile. */
  keyNowOf({ store, uriKey, exchange }: UriLookup): CacheKey {
    return this.keyOf(store, uriKey, exchange.request.fields, store.lookup(uriKey));
  }

  /** Occasionally marks the variant index as used, because its variants cannot be found once it is evicted. */
  #use(store: CacheStore, variantIndex: StoredObject): void {
    if (this.#looks++ % CHECKS_PER_USE !== 0) return;
    const body = store.lease(variantIndex);
    if (body) store.release(variantIndex, body);
  }
}

/** Caches the keys of requested variants by header value, where a single header selects the variant. */
class VariantIndex {
  readonly #uriKey: CacheKey;
  readonly #names: readonly string[];
  readonly #single: string | undefined;
  readonly #keys = new BoundedMap<CacheKey>(KEPT_KEYS);
  #absent: CacheKey | undefined;
  /** The last header line is compared first, which is cheaper than reading the field. */
  #lastLine = '';
  #lastKey: CacheKey | undefined;

  constructor(uriKey: CacheKey, names: readonly string[]) {
    this.#uriKey = uriKey;
    this.#names = names;
    this.#single = names.length === 1 ? names[0] : undefined;
  }

  keyOf(request: Fields): CacheKey {
    const name = this.#single;
    if (name === undefined || !isUntouched(request, name)) return this.#make(request);
    if (this.#lastKey && request.isExactly(name, this.#lastLine)) return this.#lastKey;
    const line = request.get(name);
    if (line === undefined) return (this.#absent ??= this.#make(request));
    // Headers with several lines are rare enough to be combined on every request.
    return request.isExactly(name, line) ? this.#keyOfLine(line, request) : this.#make(request);
  }

  #keyOfLine(line: string, request: Fields): CacheKey {
    let key = this.#keys.get(line);
    if (!key) {
      key = this.#make(request);
      this.#keys.set(line, key);
    }
    this.#lastLine = line;
    this.#lastKey = key;
    return key;
  }

  #make(request: Fields): CacheKey {
    return variantKeyOf(this.#uriKey, selectorsOf(this.#names, request));
  }
}

/** Returns the key of the variant that these header values select. */
export function variantKeyOf(uriKey: CacheKey, selectors: readonly Selector[]): CacheKey {
  if (selectors.length === 0) return uriKey;
  const parts = selectors.map(
    ({ name, value }) => keyPart(name) + (value === undefined ? '-' : keyPart(value)),
  );
  return cacheKeyOf(`${uriKey.text}|${parts.join('')}`);
}

/** Makes sure that a variant that was just stored is found. */
export function putVariantIndex(store: CacheStore, uriKey: CacheKey, variant: Description): void {
  const names = variant.selectors.map(({ name }) => name).join(',');
  if (names === '') return;
  const [first] = store.lookup(uriKey);
  const gzip = gzipSelectorOf(variant);
  const index = first?.response.status === VARIANT_INDEX_STATUS ? first.response : undefined;
  if (
    index &&
    fieldOf(index, 'vary') === names &&
    (gzip === undefined || fieldOf(index, ACCEPT_ENCODING) === gzip)
  )
    return;
  const variantIndex = {
    ...variant,
    status: VARIANT_INDEX_STATUS,
    fields: ['vary', names, ...(gzip === undefined ? [] : [ACCEPT_ENCODING, gzip])],
    selectors: [],
    length: 0,
  };
  store.begin(uriKey, { length: 0, since: store.moment })?.commit(variantIndex);
}

/** The `Accept-Encoding` to which the backend responded with gzip. */
function gzipSelectorOf(variant: Description): string | undefined {
  if (!isGzip(variant)) return undefined;
  return variant.selectors.find(({ name }) => name === ACCEPT_ENCODING)?.value;
}

/** The key that a request would have with the `Accept-Encoding` that got the latest gzip response for its URI. */
export function gzipVariantOf({
  store,
  uriKey,
  exchange,
}: UriLookup): { key: CacheKey; acceptEncoding: string } | undefined {
  const index = store.lookup(uriKey)[0]?.response;
  const value = index?.status === VARIANT_INDEX_STATUS ? fieldOf(index, ACCEPT_ENCODING) : undefined;
  if (!index || value === undefined) return undefined;
  const selectors = selectorsOf(namesOn(index), exchange.request.fields).map((selector) =>
    selector.name === ACCEPT_ENCODING ? { name: ACCEPT_ENCODING, value } : selector,
  );
  return { key: variantKeyOf(uriKey, selectors), acceptEncoding: value };
}

function namesOn({ fields: [, names = ''] }: StoredResponse): readonly string[] {
  return names.split(',');
}
