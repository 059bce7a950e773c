import { CACHE_POLICY_TARGETS, type TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import { describeUnreadable } from '../nodes/unsupported-fields.js';
import {
  backendFieldProblem,
  type BackendSettings,
  settingsOfCachePolicy,
} from '../policies/backends/backend-settings.js';
import { parseCacheSettings, type ReadSettings } from '../policies/parse-cache-settings.js';
import { policyTargetsOf, type PolicyTarget } from '../policies/policy-target.js';
import type { PolicyCheck } from './checked.js';

export interface TricksterCacheCheck extends PolicyCheck {
  readonly targets: readonly PolicyTarget[];
  /** The parsed settings are empty if a setting or a target is invalid. */
  readonly read: ReadSettings & { readonly backends: BackendSettings };
  /** The policy has a field, value or target that this version's CRD refuses. */
  readonly isUnreadable: boolean;
}

export const NO_SETTINGS = { settings: {}, forwarding: {}, cachingFields: [], backends: {} };

/** A policy written for a later version keeps its readable settings, so that its targets keep their headers and timeouts. */
export function checkTricksterCachePolicy(policy: TricksterCachePolicy): TricksterCacheCheck {
  const targets = policyTargetsOf(policy, CACHE_POLICY_TARGETS);
  const parsed = parseCacheSettings(policy.spec);
  const unreadable = describeUnreadable(policy);
  const targetFault = targets.find(({ fault }) => fault)?.fault;
  const invalid = 'problem' in parsed ? parsed.problem : (backendFieldProblem(policy.spec) ?? targetFault);
  const read =
    'problem' in parsed || invalid
      ? NO_SETTINGS
      : { ...parsed, backends: settingsOfCachePolicy(policy.spec) };
  return {
    targets,
    read,
    fault: unreadable ?? invalid,
    isUnreadable: (unreadable ?? targetFault) !== undefined,
  };
}
