/**
 * A request that one rate limit refuses counts for no other, unless it has caused work: it has reached a login, the
 * firewall, a TricksterFilter, a mirror, the cache or the Service of an error page. Otherwise a route could use a strict
 * limit of its own to get that work past the limit of its class.
 */
import type { RefusalFailure } from '../gateway-responses/failure.js';
import { Slot, type SlotOwner } from '../slot.js';

/** The count of one request in one rate limit. */
export interface RateCharge {
  readonly earlier: RateCharge | undefined;
  /** The policy of the limit, if the limit is in detect mode. */
  readonly detectingPolicy: string | undefined;
  /** Only the first call has an effect. */
  refund(): void;
}

/** The latest charge that may still be refunded. */
export const RATE_CHARGES = new Slot<RateCharge>();

/** The remaining quota of the request's rate limits, as the value of `RateLimit`. The first of the limits sends it. */
export const RATE_LIMIT_HEADER = new Slot<{ readonly value: string; isSent: boolean }>();

export interface RateRefusal extends RefusalFailure {
  /** The time until the limit has room again. */
  readonly waitMs: number;
}

/** Call it before the request causes work. Its charges so far are then final. */
export function keepCharges(request: SlotOwner): void {
  RATE_CHARGES.set(request, undefined);
}

/** With `detectingPolicy`, only the charges of that policy's limits in detect mode are refunded. */
export function refundCharges(request: SlotOwner, detectingPolicy?: string): void {
  for (let charge = RATE_CHARGES.get(request); charge; charge = charge.earlier)
    if (detectingPolicy === undefined || charge.detectingPolicy === detectingPolicy) charge.refund();
}

/** The first refusal decides the status and the log entry. The headers are those of the longest wait. */
export function withLongestWait(first: RateRefusal, other: RateRefusal | undefined): RateRefusal {
  return other && other.waitMs > first.waitMs
    ? { ...first, waitMs: other.waitMs, fields: other.fields }
    : first;
}
