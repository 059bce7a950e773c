import type { Message } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import { condition, reporting } from './condition.js';

/** One constructor per outcome of an XTelemetryPolicy at a Gateway. An unresolved provider has the reasons of a route's backend. */
export const telemetryPolicyConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  invalid: (problem: Message): Condition => reporting('Accepted', 'False', 'Invalid', problem),
  conflicted: (winner: string): Condition =>
    reporting(
      'Accepted',
      'False',
      'Conflicted',
      `The older XTelemetryPolicy ${winner} targets the same Gateway`,
    ),
  resolvedRefs: (): Condition =>
    condition('ResolvedRefs', 'True', 'ResolvedRefs', 'All references of the policy are resolved'),
} as const;
