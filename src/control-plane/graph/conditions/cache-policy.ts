import { detailed } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporter, reporting } from './condition.js';

/** One constructor per outcome of a TricksterCachePolicy at one of its targets. */
export const cachePolicyConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  conflicted: (target: string, winner: string): Condition =>
    reporting(
      'Accepted',
      'False',
      'Conflicted',
      `The older TricksterCachePolicy ${winner} already targets ${target}; merge the two policies`,
    ),
  targetNotFound: reporter('Accepted', 'False', 'TargetNotFound'),
  invalid: reporter('Accepted', 'False', 'Invalid'),

  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the policy are resolved'),
  cacheNotFound: reporter('ResolvedRefs', 'False', 'CacheNotFound'),

  effective: (): Condition => condition('Effective', 'True', 'Effective', 'The policy is in effect'),
  notAccepted: (): Condition =>
    condition('Effective', 'False', 'NotAccepted', 'The policy is not in effect; see its Accepted condition'),
  notClaimed: (target: string): Condition =>
    reporting(
      'Effective',
      'False',
      'NotClaimed',
      detailed(`No HTTPRoute served by this controller uses ${target}; check spec.targetRefs`, {
        field: 'spec.targetRefs',
      }),
    ),
  notCaching: (fields: string, target: string): Condition =>
    reporting(
      'Effective',
      'False',
      'NotCaching',
      `Caching is off for ${target}, so these fields have no effect: ${fields}; set handler: proxycache`,
    ),
  noSettings: (): Condition =>
    reporting(
      'Effective',
      'False',
      'NoSettings',
      'The policy has no settings; set handler: proxycache to enable caching',
    ),
  overridden: (target: string): Condition =>
    reporting(
      'Effective',
      'False',
      'Overridden',
      `More specific policies override every setting for ${target}`,
    ),
} as const;
