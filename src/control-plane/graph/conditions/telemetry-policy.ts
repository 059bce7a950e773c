import type { Condition } from '../../apis/meta.js';
import { condition, reporter, reporting } from './condition.js';

/** One constructor per outcome of an XTelemetryPolicy at a Gateway. An unresolved provider has the reasons of a route's backend. */
export const telemetryPolicyConditions = {
  accepted: (): Condition => condition('Accepted', 'True', 'Accepted', 'The policy is accepted'),
  invalid: reporter('Accepted', 'False', 'Invalid'),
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
