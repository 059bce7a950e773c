import { parseDuration } from '../../../shared/util/text/duration.js';
import type { BackendTrafficPolicy } from '../../apis/gateway/backend-traffic-policy.js';
import type { SessionPersistence } from '../../apis/gateway/session-persistence.js';
import { checkBackendTrafficPolicy } from '../checks/backend-traffic-policy.js';
import type { Checked, PolicyCheck } from '../checks/checked.js';
import { compareAge, createdAtOf } from '../conflicts/precedence.js';
import type { Scope } from '../context.js';
import type { BackendNode } from '../nodes/http-rule.js';
import type { RetryBudgetSpec } from './retry-budget-spec.js';

interface TrafficSettings {
  readonly retryBudget?: RetryBudgetSpec;
  readonly sessionPersistence?: SessionPersistence;
}

/**
 * The settings from the XBackendTrafficPolicies of a rule's Services. A rule has one retry budget and one
 * session persistence, so the first backend that sets one decides. The rule's own sessionPersistence
 * overrides all (GEP-1619).
 */
export function trafficSettingsOf(backends: readonly BackendNode[], { lookup }: Scope): TrafficSettings {
  let found: TrafficSettings = {};
  for (const { backend } of backends) {
    if (!('target' in backend)) continue;
    const { namespace, service, backend: own } = backend.target;
    if (own?.sessionPersistence) found = { sessionPersistence: own.sessionPersistence, ...found };
    const winner = winnerOf(lookup.find('trafficPolicies', `${namespace}/${service}`) ?? []);
    if (winner && faultOf(winner) === undefined) found = { ...settingsOf(winner), ...found };
  }
  return found;
}

/** The policy that applies among several of a Service: the oldest. */
export function winnerOf(policies: readonly BackendTrafficPolicy[]): BackendTrafficPolicy | undefined {
  const [winner] = policies.map((policy) => ({ policy, ...agedOf(policy) })).sort(compareAge);
  return winner?.policy;
}

/** Why the policy applies to nothing. */
export function faultOf(policy: Checked<BackendTrafficPolicy, PolicyCheck>): string | undefined {
  return (policy.check ?? checkBackendTrafficPolicy(policy)).fault;
}

function agedOf(policy: BackendTrafficPolicy) {
  const { namespace, name } = policy.metadata;
  return { createdAt: createdAtOf(policy), id: `${namespace}/${name}` };
}

function settingsOf({ spec }: BackendTrafficPolicy): TrafficSettings {
  const budget = toBudget(spec.retryConstraint);
  return {
    ...(budget && { retryBudget: budget }),
    ...(spec.sessionPersistence && { sessionPersistence: spec.sessionPersistence }),
  };
}

function toBudget(constraint: BackendTrafficPolicy['spec']['retryConstraint']): RetryBudgetSpec | undefined {
  if (!constraint) return undefined;
  const { count = 10, interval = '1s' } = constraint.minRetryRate;
  const rateMs = parseDuration(interval) ?? 1_000;
  return {
    percent: constraint.budget.percent,
    intervalMs: parseDuration(constraint.budget.interval) ?? 10_000,
    minRetriesPerSecond: rateMs === 0 ? 0 : (count * 1_000) / rateMs,
  };
}
