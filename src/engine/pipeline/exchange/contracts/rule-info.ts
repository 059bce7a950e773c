import type { CachePolicy } from '../../../../shared/ir/cache-policy.js';
import type { HttpRule } from '../../../../shared/ir/http.js';
import type { RetryBudget } from '../attempts/retry-budget.js';
import type { UpstreamTarget } from './upstream.js';

/** The information about a rule for logs, metrics and traces. */
export interface RuleInfo {
  /** `HttpRoute.key`. */
  readonly route: string;
  /** The namespace of the route. */
  readonly namespace: string;
  readonly index: number;
  readonly name: string | undefined;
  /** What it was compiled from. */
  readonly source?: HttpRule;
  readonly isUnlogged?: boolean | undefined;
  /** See `HttpRule.buffersRequests`. */
  readonly buffersRequests?: boolean | undefined;
  /** The rule belongs to an ingress-nginx class. See `HttpRule.matchesDecodedPath`. */
  readonly followsNginx?: boolean | undefined;
  /** See `HttpTimeouts.sendMs`. */
  readonly sendTimeoutMs?: number | undefined;
}

/** The information about a backend for logs, metrics and traces. */
export interface BackendInfo {
  /** Undefined exactly when `refusal` is given. */
  readonly upstream: UpstreamTarget | undefined;
  /**
   * The effective policy: the backend's, otherwise the rule's. Undefined or `handler: 'proxy'` bypasses the
   * cache.
   */
  readonly policy: CachePolicy | undefined;
  /** The budget of its Service, which all routes share. */
  readonly retryBudget?: RetryBudget | undefined;
}
