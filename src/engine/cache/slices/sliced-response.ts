/**
 * A response that is stored in parts (RFC 9111 §3.3, §3.4): slices of equal size, each under its own key.
 *
 * Its description is stored under the key of the whole response, without a body and with status 206, which no
 * other stored object has. The keys of slices include the validator, so parts of two versions are never
 * mixed.
 */
import type { ByteRange } from '../semantics/byte-ranges.js';
import { parseHttpDate } from '../semantics/http-date.js';
import type { StoredResponse, Version } from '../stored-response.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';

/** Larger slices fetch more than a client may need. Smaller ones cause more requests. */
const SLICE_BYTES = 1024 * 1024;

export function sliceBytesOf({ maxObjectBytes }: CacheStore): number {
  return Math.min(SLICE_BYTES, maxObjectBytes);
}

export function isSliced({ response }: StoredObject): boolean {
  return response.status === 206;
}

/** Excludes sliced responses, because a backend that confirms one as current has not sent its body. */
export function wholeOnly(stored: StoredObject | undefined): StoredObject | undefined {
  return stored && !isSliced(stored) ? stored : undefined;
}

/** Returns the description that is stored for a response of `length` bytes before any of its slices. */
export function slicedDescription(whole: StoredResponse): StoredResponse {
  return {
    ...whole,
    status: 206,
    length: 0,
    fields: [...whole.fields, 'content-range', `bytes */${whole.length}`],
  };
}

const wholes = new WeakMap<StoredResponse, StoredResponse>();

/** Returns the description as if the whole response were stored. */
export function wholeOf(sliced: StoredResponse): StoredResponse {
  let whole = wholes.get(sliced);
  if (!whole) {
    const length = Number(sliced.fields.at(-1)?.slice('bytes */'.length));
    whole = { ...sliced, status: 200, length, fields: sliced.fields.slice(0, -2) };
    wholes.set(sliced, whole);
  }
  return whole;
}

/**
 * Returns undefined without a strong validator, in which case parts of two responses cannot safely be combined (RFC
 * 9110 §15.3.7.3, §8.8.2.2).
 */
export function strongValidatorOf({
  etag,
  lastModified,
  dateMs,
}: Omit<Version, 'length'>): string | undefined {
  if (etag !== undefined) return etag.startsWith('W/') ? undefined : etag;
  if (lastModified === undefined) return undefined;
  const modifiedMs = parseHttpDate(lastModified, dateMs);
  return modifiedMs !== undefined && dateMs - modifiedMs >= 1000 ? lastModified : undefined;
}

/** Two responses with the same version have interchangeable slices. */
export function versionOf(whole: Version): string {
  return `${whole.length}/${strongValidatorOf(whole) ?? ''}`;
}

/** `key` is the key of the response's description. */
export function sliceKeyOf(key: CacheKey, whole: StoredResponse, slice: ByteRange): CacheKey {
  return cacheKeyOf(`${key.text}/${versionOf(whole)}/${slice.first}-${slice.last}`);
}

/** Returns the range of the slice that contains `offset`. Without `length`, the end of the response is unknown. */
export function sliceAt(offset: number, sliceBytes: number, length = Infinity): ByteRange {
  const first = offset - (offset % sliceBytes);
  return { first, last: Math.min(first + sliceBytes, length) - 1 };
}
