import type { RateLimit } from '../../ir/access-control.js';
import { parseDuration } from '../../util/text/duration.js';

/** The settings of a rate limit, from a policy or from the configuration file. */
export interface RateLimitInput {
  readonly keys?: readonly string[];
  readonly limit?: number | undefined;
  /** A duration, or a number of ms. */
  readonly window?: string | number;
  readonly connections?: number | undefined;
  readonly exceptAddresses?: readonly string[] | undefined;
  readonly status?: number;
  readonly headers?: boolean;
}

export const RATE_LIMIT_DEFAULTS = { keys: ['client_ip'], window: '1m', status: 429, headers: true } as const;

/** `name` is what clients see in `RateLimit`. */
export function toRateLimit(key: string, name: string, input: RateLimitInput): RateLimit {
  const { keys, window, status, headers } = { ...RATE_LIMIT_DEFAULTS, ...input };
  const { limit: requests = 0, connections = 0, exceptAddresses } = input;
  return {
    key,
    type: 'rate-limit',
    name,
    keys,
    requests,
    windowMs: typeof window === 'number' ? window : (parseDuration(window) ?? 60_000),
    connections,
    ...(exceptAddresses && { exceptAddresses }),
    status,
    headers,
  };
}
