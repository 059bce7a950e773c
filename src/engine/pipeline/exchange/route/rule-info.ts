import type { CachePolicy } from '../../../../shared/ir/cache-policy.js';
import type { HttpRule } from '../../../../shared/ir/http.js';
import type { RetryBudget } from '../attempts/retry-budget.js';
import type { UpstreamTarget } from '../backend/upstream.js';

/** The information about a rule for logs, metrics and traces. */
export interface RuleInfo {
  /** The `HttpRoute.key` of the rule's route. */
  readonly route: string;
  readonly namespace: string;
  readonly index: number;
  readonly name: string | undefined;
  /** The configuration from which the rule was compiled. */
  readonly source?: HttpRule;
  readonly isUnlogged?: boolean | undefined;
  /** The request body is read before the request goes to a backend. See `HttpRule.buffersRequests`. */
  readonly buffersRequests?: boolean | undefined;
  /**
   * The rule belongs to an ingress-nginx class, so its behavior follows nginx. See
   * `HttpRule.matchesDecodedPath`.
   */
  readonly followsNginx?: boolean | undefined;
  /** How long a backend may stop accepting the request body. See `HttpTimeouts.sendMs`. */
  readonly sendTimeoutMs?: number | undefined;
}

/** The information about a backend for logs, metrics and traces. */
export interface BackendInfo {
  /** Undefined if, and only if, the backend is invalid, so that `BackendEntry.refusal` is set. */
  readonly upstream: UpstreamTarget | undefined;
  /** See `WeightedBackend.unresolved`. */
  readonly unresolved?: string | undefined;
  /**
   * The effective policy: the backend's, otherwise the rule's. Undefined or `handler: 'proxy'` bypasses the
   * cache.
   */
  readonly policy: CachePolicy | undefined;
  /** The retry budget of the backend's Service, which all routes share. */
  readonly retryBudget?: RetryBudget | undefined;
}
