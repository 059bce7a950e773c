import type { Exchange } from '../exchange/exchange.js';
import { FieldList, FieldNames, type Fields } from '../exchange/message/fields.js';
import { PlainRequestHead } from '../exchange/message/heads.js';
import type { CachePlan } from './cache-plan.js';
import { explanationOf } from './admin/explanation.js';
import type { CacheResult } from './cache-result.js';
import { assess, type Authorization, type Storability } from './semantics/storability.js';
import type { CacheKey } from './stores/cache-key.js';
import type { CacheStore, StoredObject } from './stores/cache-store.js';
import type { Hit } from './hits/hit.js';
import type { RequestTerms } from './semantics/request-terms.js';
import type { StoredResponse } from './stored-response.js';
import { type FreshnessContext, remainingMs } from './semantics/usability.js';
import type { ArrivedResponse } from './semantics/lifetime.js';
import { signedHeadersOf } from '../exchange/message/request-signature.js';

/** A GET or HEAD request that is looked up in the store. */
export interface CacheRequest {
  readonly exchange: Exchange;
  readonly plan: CachePlan;
  readonly store: CacheStore;
  readonly uriKey: CacheKey;
  /** The key of the variant that this request selects, or of the URI if no variant is known. */
  readonly key: CacheKey;
  readonly terms: RequestTerms;
  readonly authorized: Authorization;
  /** The request has none of the {@link SPECIAL} headers. */
  readonly isPlain: boolean;
  /**
   * Set once the second tier was searched for this key. `from` is the name of the tier if it had the object.
   */
  readonly loadedFromTier?: { readonly key: string; readonly from: string | undefined };
  /** The events that the request has already waited for, so that it does not wait for them again. */
  readonly attempts?: readonly Attempt[];
}

type Attempt = 'recall-gzip' | 'decode' | 'recall-slices';

export function hasTried({ attempts }: CacheRequest, attempt: Attempt): boolean {
  return attempts?.includes(attempt) === true;
}

export function withAttempt(request: CacheRequest, attempt: Attempt): CacheRequest {
  return { ...request, attempts: [...(request.attempts ?? []), attempt] };
}

/** A GET without any of these headers can be served by any fresh response. */
export const SPECIAL = new FieldNames([
  'authorization',
  'cache-control',
  'if-match',
  'if-modified-since',
  'if-none-match',
  'if-range',
  'if-unmodified-since',
  'pragma',
  'range',
]);

const CONDITIONS = ['if-none-match', 'if-modified-since', 'range', 'if-range'] as const;

/**
 * Removes the client's conditional headers from the request, so that the backend's response can be stored.
 */
export function takeConditions(request: Fields): FieldList {
  const taken = new FieldList();
  for (const name of CONDITIONS) {
    for (const value of request.getAll(name)) taken.add(name, value);
    request.remove(name);
  }
  return taken;
}

/** Whether changing the conditional headers or the range would invalidate the signature of the request. */
export function signsConditions({ request }: Exchange): boolean {
  const signed = signedHeadersOf(request);
  return signed !== undefined && CONDITIONS.some((name) => signed.includes(name));
}

/** Decides whether the response to a request may be stored. Fetches, revalidations and slices all use it. */
export function storabilityOf(
  { exchange, plan, authorized, uriKey }: CacheRequest,
  response: ArrivedResponse,
): Storability {
  const { status } = response;
  if (exchange.filterEffects?.forbidsStoring === true) return { refusal: 'set-cookie' };
  // Such a redirect often leads to a URL with the same key, which would then redirect to itself.
  if (status > 300 && status < 400 && status !== 304 && plan.keys.ignoresPartOfQuery(exchange))
    return { refusal: 'ignored-query' };
  const directed = exchange.cacheDirectives?.storing(response, uriKey.text);
  if (!directed) return assess(response, authorized, plan.rules);
  if ('refusal' in directed) return directed;
  const { lifetimeMs, ignoresSetCookie: storesWithoutCookies } = directed;
  return assess(response, authorized, {
    ...plan.rules,
    statusTtls: { [status]: lifetimeMs },
    storesWithoutCookies,
  });
}

/** An unconditional GET for the same resource, sent only to fill the store. */
export function unconditionalGet({ request }: Exchange): PlainRequestHead {
  const head = PlainRequestHead.of(request);
  head.method = 'GET';
  takeConditions(head.fields);
  return head;
}

/** Makes the request conditional, so that the backend validates the stored response (RFC 9111 §4.3.1). */
export function addValidators(
  request: Fields,
  { etag, lastModified }: StoredResponse,
  { filterEffects }: Exchange,
): void {
  // A 304 lacks the headers that a filter decides by, and would undo its changes.
  if (filterEffects && filterEffects.backendHooks.length > 0) return;
  if (etag !== undefined) request.set('if-none-match', etag);
  if (lastModified !== undefined) request.set('if-modified-since', lastModified);
}

export function freshnessContext({ terms, plan }: CacheRequest, nowMs: number): FreshnessContext {
  return { nowMs, request: terms, policy: plan.policy };
}

/** Describes a stored response as a hit for a request. */
export function hitOf(
  request: CacheRequest,
  stored: StoredObject,
  {
    status,
    cacheStatus,
    conditions,
    nowMs,
  }: CacheResult & { readonly conditions: Fields; readonly nowMs: number },
): Hit {
  return {
    status,
    cacheStatus,
    explanation: explanationOf(request.plan, cacheStatus, request.key),
    store: request.store,
    stored,
    policy: request.plan.policy,
    remainingMs: remainingMs(stored.response, freshnessContext(request, nowMs)),
    conditions,
    isUnconditional: request.isPlain,
    isNegotiated: request.plan.codings !== undefined,
    nowMs,
  };
}
