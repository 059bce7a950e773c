/**
 * Marks a rate limit of an implied policy as nginx's `limit_req`: a token bucket that gains one request in this many ms.
 * It is a symbol because a written policy has no such field.
 */
export const REFILL_MS = Symbol('refill interval');

export interface WithRefillInterval {
  readonly [REFILL_MS]?: number;
}
