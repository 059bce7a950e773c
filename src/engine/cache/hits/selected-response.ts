import type { CacheRequest } from '../cache-request.js';
import { mayServe } from '../privacy.js';
import { isSliced } from '../slices/sliced-response.js';
import type { StoredObject } from '../stores/cache-store.js';
import { VARIANT_INDEX_STATUS } from '../keys/variants.js';
import { isSelected } from '../keys/vary.js';

/** Selects the stored response for a request (RFC 9111 §4.1). `found` holds the objects under its key. */
export function selectedOf(
  request: CacheRequest,
  found: readonly StoredObject[] = request.store.lookup(request.key),
): StoredObject | undefined {
  const stored = variantOf(request, found);
  return stored && mayServe(stored.response, request.authorized) ? stored : undefined;
}

function variantOf(
  { uriKey, key, exchange }: CacheRequest,
  found: readonly StoredObject[],
): StoredObject | undefined {
  // The key of a variant already includes the request's selecting headers.
  if (key !== uriKey) return found[0];
  const { fields } = exchange.request;
  for (const stored of found) {
    // Another thread may have put a variant index here since the key was chosen.
    if (stored.response.status !== VARIANT_INDEX_STATUS && isSelected(stored.response, fields)) return stored;
  }
  return undefined;
}

/** Returns the response that is selected without checking the request, because a variant key already identifies it. */
export function surelySelectedOf(
  [first]: readonly StoredObject[],
  isVariant: boolean,
): StoredObject | undefined {
  return isVariant || first?.response.selectors.length === 0 ? first : undefined;
}

/** Excludes sliced responses, because a backend that confirms one as current has not sent its body. */
export function wholeOnly(stored: StoredObject | undefined): StoredObject | undefined {
  return stored && !isSliced(stored) ? stored : undefined;
}
