import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { FieldList, type Fields } from '../../pipeline/exchange/message/fields.js';
import { cacheControlOf } from '../semantics/cache-control.js';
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
/** The index of an immutable asset names a variant in each of these codings. The smallest comes first. */
const ASSET_CODINGS = ['br', 'zstd', 'gzip', 'deflate', 'identity'];

export interface UriLookup {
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
  keyOf(store: CacheStore, uriKey: CacheKey, request: Fields, found: readonly StoredObject[]): CacheKey {
    const first = found[0];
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
  const index = first?.response.status === VARIANT_INDEX_STATUS ? first.response : undefined;
  const known = index && fieldOf(index, 'vary') === names ? index : undefined;
  const added = indexFieldsOf(variant);
  if (known && added.every(([name, value]) => fieldOf(known, name) === value)) return;
  const fields = new FieldList([...(known?.fields ?? ['vary', names])]);
  for (const [name, value] of added) fields.set(name, value);
  const variantIndex = {
    ...variant,
    status: VARIANT_INDEX_STATUS,
    fields: fields.toFlat(),
    selectors: [],
    length: 0,
  };
  store.begin(uriKey, { length: 0, since: store.moment })?.commit(variantIndex);
}

/** What an index records of a variant, so that requests with another `Accept-Encoding` can find it. */
function indexFieldsOf(variant: Description): readonly (readonly [name: string, value: string])[] {
  const selector = variant.selectors.find(({ name }) => name === ACCEPT_ENCODING);
  const fields: [string, string][] = [];
  if (isGzip(variant) && selector?.value !== undefined) fields.push([ACCEPT_ENCODING, selector.value]);
  if (variant.terms.version === undefined || variant.status >= 300) return fields;
  const headers = new FieldList([...variant.fields]);
  if (isHtml(headers) || !cacheControlOf(headers).directives.has('immutable')) return fields;
  fields.push(['cache-control', 'immutable']);
  const coding = codingOf(variant);
  // The prefix tells an empty header from an absent one.
  if (selector && ASSET_CODINGS.includes(coding))
    fields.push([`variant-${coding}`, selector.value === undefined ? '-' : `=${selector.value}`]);
  return fields;
}

/** A page is no asset, whatever its `Cache-Control` says. */
export function isHtml(fields: Fields): boolean {
  return /^text\/html\b/i.test(fields.get('content-type') ?? '');
}

export function codingOf(response: Description): string {
  return fieldOf(response, 'content-encoding')?.toLowerCase() ?? 'identity';
}

/** The keys of an immutable asset's variants that differ from the request's own only in `Accept-Encoding`. */
export function assetVariantsOf(
  index: StoredResponse,
  request: {
    readonly uriKey: CacheKey;
    readonly fields: Fields;
    readonly accepts: (coding: string) => boolean;
  },
): readonly CacheKey[] {
  if (index.status !== VARIANT_INDEX_STATUS) return [];
  return ASSET_CODINGS.filter(request.accepts).flatMap((coding) => {
    const recorded = fieldOf(index, `variant-${coding}`);
    if (recorded === undefined) return [];
    const value = recorded === '-' ? undefined : recorded.slice(1);
    return variantKeyOf(request.uriKey, selectorsWith(index, request.fields, value));
  });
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
  const selectors = selectorsWith(index, exchange.request.fields, value);
  return { key: variantKeyOf(uriKey, selectors), acceptEncoding: value };
}

/** The selectors that the request would have with another `Accept-Encoding`. */
function selectorsWith(
  index: StoredResponse,
  request: Fields,
  value: string | undefined,
): readonly Selector[] {
  return selectorsOf(namesOn(index), request).map((selector) =>
    selector.name === ACCEPT_ENCODING ? { name: ACCEPT_ENCODING, value } : selector,
  );
}

export function namesOn({ fields: [, names = ''] }: StoredResponse): readonly string[] {
  return names.split(',');
}
