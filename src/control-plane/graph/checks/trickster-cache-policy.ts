import { CACHE_POLICY_TARGETS, type TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import { backendFieldProblem } from '../policies/backends/backend-settings.js';
import { parseCacheSettings, type ReadSettings } from '../policies/parse-cache-settings.js';
import { policyTargetsOf, type PolicyTarget } from '../policies/policy-target.js';
import type { PolicyCheck } from './checked.js';

export interface TricksterCacheCheck extends PolicyCheck {
  readonly targets: readonly PolicyTarget[];
  /** Empty when a setting is invalid. */
  readonly read: ReadSettings;
}

const NOTHING: ReadSettings = { settings: {}, forwarding: {}, cachingFields: [] };

export function checkTricksterCachePolicy(policy: TricksterCachePolicy): TricksterCacheCheck {
  const targets = policyTargetsOf(policy, CACHE_POLICY_TARGETS);
  const parsed = parseCacheSettings(policy.spec);
  return 'problem' in parsed
    ? { targets, read: NOTHING, fault: parsed.problem }
    : { targets, read: parsed, fault: backendFieldProblem(policy.spec) };
}
