import type { Message } from '../../../shared/causes/problem-message.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import type { BackendTrafficPolicy } from '../../apis/gateway/backend-traffic-policy.js';
import type { SessionPersistence } from '../../apis/gateway/session-persistence.js';
import { checkBackendTrafficPolicy } from '../checks/backend-traffic-policy.js';
import type { Checked, PolicyCheck } from '../checks/checked.js';
import { compareObjectAge } from '../conflicts/precedence.js';
import type { Scope } from '../context.js';
import type { BackendNode } from '../nodes/http-rule.js';
import type { RetryBudgetPolicy } from '../../../shared/ir/http.js';

interface TrafficSettings {
  /** With the retry budgets of their Services. */
  readonly backends: readonly BackendNode[];
  readonly sessionPersistence?: SessionPersistence;
}

/**
 * The settings from the XBackendTrafficPolicies of a rule's Services. A rule has one
 * session persistence, so the first backend that sets one decides. The rule's own sessionPersistence
 * overrides all (GEP-1619).
 */
export function trafficSettingsOf(backends: readonly BackendNode[], { lookup }: Scope): TrafficSettings {
  let sessionPersistence: SessionPersistence | undefined;
  const budgeted = backends.map((node): BackendNode => {
    if (!('target' in node.backend)) return node;
    const { namespace, service, backend: own } = node.backend.target;
    const winner = winnerOf(lookup.find('trafficPolicies', `${namespace}/${service}`) ?? []);
    const spec = winner && faultOf(winner) === undefined ? winner.spec : undefined;
    sessionPersistence ??= own?.sessionPersistence ?? spec?.sessionPersistence;
    const retryBudget = toBudget(`Service/${namespace}/${service}`, spec?.retryConstraint);
    return retryBudget ? { ...node, retryBudget } : node;
  });
  return { backends: budgeted, ...(sessionPersistence && { sessionPersistence }) };
}

/** The policy that applies among several of a Service: the oldest. */
export function winnerOf(policies: readonly BackendTrafficPolicy[]): BackendTrafficPolicy | undefined {
  return policies.toSorted(compareObjectAge)[0];
}

/** Why the policy applies to nothing. */
export function faultOf(policy: Checked<BackendTrafficPolicy, PolicyCheck>): Message | undefined {
  return (policy.check ?? checkBackendTrafficPolicy(policy)).fault;
}

function toBudget(
  service: string,
  constraint: BackendTrafficPolicy['spec']['retryConstraint'],
): RetryBudgetPolicy | undefined {
  if (!constraint) return undefined;
  const { count = 10, interval = '1s' } = constraint.minRetryRate;
  const rateMs = parseDuration(interval) ?? 1_000;
  return {
    service,
    percent: constraint.budget.percent,
    intervalMs: parseDuration(constraint.budget.interval) ?? 10_000,
    minRetriesPerSecond: rateMs === 0 ? 0 : (count * 1_000) / rateMs,
  };
}
