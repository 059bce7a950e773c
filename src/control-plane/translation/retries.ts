import type { HttpRuleNode } from '../graph/nodes/http-route.js';
import type { RuleBackendSettings } from '../graph/policies/backends/backend-settings-resolver.js';
import type * as ir from '../../shared/ir/http.js';
import { parseDuration } from '../../shared/util/text/duration.js';

/** With more attempts, one request would flood a backend that is down. */
const MAX_ATTEMPTS = 10;

type Retry = HttpRuleNode['options']['retry'];
type Budget = Pick<HttpRuleNode, 'retryBudget'>;

/**
 * The rule's own retry settings. Otherwise those of its policies, or of the first of its Services that has
 * any.
 */
export function toRetries(
  own: Retry,
  rule: Budget,
  settings: RuleBackendSettings | undefined,
): Pick<ir.HttpRule, 'retry'> {
  if (own) return { retry: toRetry(own, rule) };
  const all = settings ? [settings.rule, ...settings.backends.values()] : [];
  const retry = all.find((one) => one.retry)?.retry;
  return retry ? { retry: toRetryOfPolicy(retry, rule) } : {};
}

function toRetryOfPolicy(
  retry: NonNullable<RuleBackendSettings['rule']['retry']>,
  { retryBudget }: Budget,
): ir.RetryPolicy {
  const { attempts = 1, statuses: codes = [], methods = 'idempotent', within = '' } = retry;
  const withinMs = parseDuration(within) ?? 0;
  return {
    attempts,
    codes,
    ...(methods === 'idempotent' && { onlyIdempotent: true }),
    ...(withinMs > 0 && { withinMs }),
    ...(retryBudget && { budget: retryBudget }),
  };
}

/** GEP-1731. With `attempts: 0`, not even a failed connection is retried. */
function toRetry(
  { attempts = 1, codes = [], backoff }: NonNullable<Retry>,
  { retryBudget }: Budget,
): ir.RetryPolicy {
  const backoffMs = backoff === undefined ? undefined : parseDuration(backoff);
  return {
    attempts: Math.min(attempts, MAX_ATTEMPTS),
    codes,
    ...(backoffMs !== undefined && { backoffMs }),
    ...(retryBudget && { budget: retryBudget }),
  };
}
