import { absentObject } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporter, reporting } from './condition.js';

/** One constructor per outcome of an XBackendTrafficPolicy at one of its ancestors. */
export const trafficPolicyConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  conflicted: (winner: string): Condition =>
    reporting(
      'Accepted',
      'False',
      'Conflicted',
      `The older XBackendTrafficPolicy ${winner} has the same target; merge the two policies`,
    ),
  targetNotFound: (service: string): Condition =>
    reporting('Accepted', 'False', 'TargetNotFound', absentObject('Service', service, 'spec.targetRefs')),
  invalid: reporter('Accepted', 'False', 'Invalid'),
} as const;
