import type { Condition } from '../../apis/meta.js';
import { condition } from './condition.js';

/** One constructor per outcome of a TricksterTrafficPolicy at one of its targets. */
export const tricksterTrafficConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  targetNotFound: (problem: string): Condition => condition('Accepted', 'False', 'TargetNotFound', problem),
  invalid: (problem: string): Condition => condition('Accepted', 'False', 'Invalid', problem),

  resolvedRefs: (warning?: string): Condition =>
    condition(
      'ResolvedRefs',
      'True',
      'ResolvedRefs',
      `Everything that the policy refers to is there${warning === undefined ? '' : `, but ${warning}`}`,
    ),
  refNotFound: (problem: string): Condition => condition('ResolvedRefs', 'False', 'RefNotFound', problem),

  effective: (): Condition =>
    condition('Effective', 'True', 'Effective', 'Requests are served as the policy says'),
  closed: (target: string): Condition =>
    condition(
      'Effective',
      'False',
      'Closed',
      `The policy restricts access and cannot be honoured, so requests for ${target} are answered 500`,
    ),
  notAccepted: (): Condition =>
    condition('Effective', 'False', 'NotAccepted', 'The policy is not accepted, so it does nothing'),
  notClaimed: (target: string): Condition =>
    condition('Effective', 'False', 'NotClaimed', `No route of a Gateway of this controller meets ${target}`),
} as const;
