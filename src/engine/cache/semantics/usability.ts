import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { RequestTerms } from './request-terms.js';
import { currentAge, type StoredResponse } from '../stored-response.js';

/**
 * Whether a stored response may be served now. `fresh`: yes. `stale-allowed`: stale, but the client accepts
 * that. `revalidate-behind`: stale, but may be served while it is validated (RFC 5861 §3). `validate`:
 * validate first.
 */
export type Usability = 'fresh' | 'stale-allowed' | 'revalidate-behind' | 'validate';

export interface FreshnessContext {
  readonly nowMs: number;
  readonly request: RequestTerms;
  readonly policy: StalePolicy;
}

/** The policy settings for stored responses. A change takes effect immediately. */
export type StalePolicy = Pick<CachePolicy, 'maxTtlMs' | 'staleWhileRevalidateMs' | 'staleIfErrorMs'>;

/** Returns the remaining freshness in ms. A negative value is how long the response has been stale. */
export function remainingMs(
  stored: StoredResponse,
  { nowMs, policy: { maxTtlMs = Infinity } }: FreshnessContext,
): number {
  return Math.min(stored.terms.lifetimeMs, maxTtlMs) - currentAge(stored, nowMs);
}

/** RFC 9111 §4.2, §5.2.1. */
export function usabilityOf(stored: StoredResponse, context: FreshnessContext): Usability {
  const { request, nowMs } = context;
  const { terms } = stored;
  if (request.noCache || terms.alwaysValidate) return 'validate';
  if (request.maxAgeMs !== undefined && currentAge(stored, nowMs) > request.maxAgeMs) return 'validate';
  const remaining = remainingMs(stored, context);
  if (remaining > 0) return remaining < request.minFreshMs ? 'validate' : 'fresh';
  return request.minFreshMs > 0 || terms.mustRevalidate
    ? 'validate'
    : staleUsability(-remaining, stored, context);
}

function staleUsability(
  staleMs: number,
  { terms }: StoredResponse,
  { request, policy }: FreshnessContext,
): Usability {
  const whileRevalidateMs = terms.staleWhileRevalidateMs ?? policy.staleWhileRevalidateMs ?? 0;
  if (whileRevalidateMs > 0 && staleMs <= whileRevalidateMs) return 'revalidate-behind';
  return request.maxStaleMs > 0 && staleMs <= request.maxStaleMs ? 'stale-allowed' : 'validate';
}

/** RFC 5861 §4: whether the stored response may replace an error. */
export function standsInForError(stored: StoredResponse, context: FreshnessContext): boolean {
  const { terms } = stored;
  if (terms.mustRevalidate || terms.alwaysValidate || context.request.noCache) return false;
  const allowedMs = Math.max(
    terms.staleIfErrorMs ?? context.policy.staleIfErrorMs ?? 0,
    context.request.maxStaleMs,
  );
  return allowedMs > 0 && -remainingMs(stored, context) <= allowedMs;
}
