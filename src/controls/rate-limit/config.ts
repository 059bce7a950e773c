import type { DetectableControl } from '../../shared/ir/denials.js';

declare module '../../shared/ir/access-control.js' {
  interface AccessControlTypes {
    'rate-limit': RateLimit;
  }
}

/** Limits the request rate and the number of concurrent requests. */
export interface RateLimit extends DetectableControl {
  readonly type: 'rate-limit';
  /** The name that clients see in `RateLimit`. */
  readonly name: string;
  /**
   * Each combination of key values has its own counter. Keys: `client_ip`, `host`, `route`, `user`,
   * `claim:NAME`, `header:NAME`, `cookie:NAME`, `query:NAME`. Without keys, all requests share one counter.
   */
  readonly keys: readonly string[];
  /** Requests per sliding window. 0 means no limit. */
  readonly requests: number;
  readonly windowMs: number;
  /** Set for nginx's `limit_req`: a plain token bucket of `requests` tokens, which gains one in this many ms. */
  readonly refillMs?: number;
  /** A request counts only when it first causes a backend request. */
  readonly countsBackend?: boolean;
  /** Concurrent requests, including tunnels. 0 means no limit. */
  readonly connections: number;
  /** Addresses and CIDRs of clients that are not counted. */
  readonly exceptAddresses?: readonly string[];
  readonly status: number;
  /** Whether responses report the remaining quota (`RateLimit`, `RateLimit-Policy`). */
  readonly headers: boolean;
  /** How many equal limits precede it in its policy, if any do. Each needs its own counts. */
  readonly duplicate?: number;
}
