/** The rules of RFC 9111 §4.2 and RFC 5861. Only the gate applies them. */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { RequestTerms } from '../semantics/request-terms.js';
import { currentAge, type LifetimeLimits, remainingMs, type StoredResponse } from '../stored-response.js';
import type { ResponseTerms } from './verdicts.js';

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
export type StalePolicy = LifetimeLimits & Pick<CachePolicy, 'staleWhileRevalidateMs' | 'staleIfErrorMs'>;

/**
 * Whether the response has no usable lifetime. Frameworks send personal responses like this, with an `ETag` and without
 * `private`, so such a response may be stored but not freely shared.
 */
export function isNeverFresh(
  terms: Pick<ResponseTerms, 'lifetimeMs' | 'alwaysValidate'>,
  { maxTtlMs, lifetimeMs = terms.lifetimeMs }: StalePolicy,
): boolean {
  return lifetimeMs <= 0 || terms.alwaysValidate || maxTtlMs === 0;
}

/** How long a stale response may be served, according to its own directive or else the policy. */
export function graceMs(
  terms: ResponseTerms,
  policy: StalePolicy,
  kind: 'staleWhileRevalidateMs' | 'staleIfErrorMs',
): number {
  if (terms.mustRevalidate || terms.alwaysValidate) return 0;
  return terms[kind] ?? (isNeverFresh(terms, policy) && !terms.isAnonymous ? 0 : (policy[kind] ?? 0));
}

/**
 * Whether the backend's own `stale-while-revalidate` allows serving the response without validation, as a lifetime
 * would.
 */
export function allowsReuse(terms: ResponseTerms): boolean {
  return graceMs(terms, {}, 'staleWhileRevalidateMs') > 0;
}

/**
 * How long after its arrival a response may be served, except in place of an error. The limit overrides the
 * backend and the client, because Next.js sends a `stale-while-revalidate` of a year.
 */
export function longestUseMs({ maxTtlMs = Infinity, staleWhileRevalidateMs = 0 }: StalePolicy): number {
  return maxTtlMs + staleWhileRevalidateMs;
}

function isOverdue({ arrivedAtMs }: StoredResponse, { nowMs, policy }: FreshnessContext): boolean {
  return Math.max(0, nowMs - arrivedAtMs) >= longestUseMs(policy);
}

/** How long a stale response may be served because the client accepts it. It must have been fresh in this cache. */
function acceptedStaleMs(stored: StoredResponse, context: FreshnessContext): number {
  const { terms, ageAtArrivalMs } = stored;
  const { request, policy } = context;
  const wasFresh = !isNeverFresh(terms, policy) && ageAtArrivalMs < (policy.lifetimeMs ?? terms.lifetimeMs);
  return wasFresh && !terms.mustRevalidate && !isOverdue(stored, context) ? request.maxStaleMs : 0;
}

/** RFC 9111 §4.2, §5.2.1. */
export function usabilityOf(stored: StoredResponse, context: FreshnessContext): Usability {
  const { request, nowMs } = context;
  const { terms } = stored;
  if (request.noCache || terms.alwaysValidate) return 'validate';
  if (request.maxAgeMs !== undefined && currentAge(stored, nowMs) > request.maxAgeMs) return 'validate';
  const remaining = remainingMs(stored, context.policy, nowMs);
  if (remaining > 0) return remaining < request.minFreshMs ? 'validate' : 'fresh';
  return request.minFreshMs > 0 ? 'validate' : staleUsability(-remaining, stored, context);
}

function staleUsability(staleMs: number, stored: StoredResponse, context: FreshnessContext): Usability {
  if (isOverdue(stored, context)) return 'validate';
  const whileRevalidateMs = graceMs(stored.terms, context.policy, 'staleWhileRevalidateMs');
  if (whileRevalidateMs > 0 && staleMs <= whileRevalidateMs) return 'revalidate-behind';
  const acceptedMs = acceptedStaleMs(stored, context);
  return acceptedMs > 0 && staleMs <= acceptedMs ? 'stale-allowed' : 'validate';
}

/** RFC 5861 §4: whether the stored response may replace an error. */
export function standsInForError(stored: StoredResponse, context: FreshnessContext): boolean {
  const { request, policy, nowMs } = context;
  const { terms } = stored;
  if (request.noCache) return false;
  const allowedMs = Math.max(graceMs(terms, policy, 'staleIfErrorMs'), acceptedStaleMs(stored, context));
  return allowedMs > 0 && -remainingMs(stored, policy, nowMs) <= allowedMs;
}
