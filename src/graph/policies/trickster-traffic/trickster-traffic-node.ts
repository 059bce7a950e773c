import type { Condition } from '../../../apis/meta.js';
import { objectRefOf, type ObjectRef } from '../../../apis/object-ref.js';
import {
  ACCESS_CONTROL_FIELDS,
  TRAFFIC_POLICY_TARGETS,
  type TricksterTrafficPolicy,
} from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { trafficPolicyProblems } from '../../../apis/rules/trickster-traffic-policy.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';
import { createdAtOf, type Aged } from '../../conflicts/precedence.js';
import type { Scope } from '../../context.js';
import { describeUnsupported, unknownFields } from '../../nodes/unsupported-fields.js';
import { policyTargetsOf, type PolicyTarget } from '../policy-target.js';
import { readTrafficSettings, type TrafficSettings } from './traffic-settings.js';

/** A TricksterTrafficPolicy on its own, its references followed. */
export interface TricksterTrafficNode extends Aged {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly targets: readonly PolicyTarget[];
  readonly settings: TrafficSettings;
  /** Why it cannot be supported, whatever its targets are. */
  readonly refused?: Condition;
  readonly resolvedRefs: Condition;
  /** It restricts access and cannot be supported: what it governs answers 500 (invariant 6). */
  readonly closes: boolean;
}

export function examineTricksterTraffic(policy: TricksterTrafficPolicy, scope: Scope): TricksterTrafficNode {
  const { metadata, spec } = policy;
  const targets = policyTargetsOf(policy, TRAFFIC_POLICY_TARGETS);
  const { settings, unresolved } = readTrafficSettings(policy, scope);
  const fault = unresolved ?? findFault(policy, targets) ?? findBadPattern(policy, scope);
  const restricts =
    unknownFields(policy).length > 0 || ACCESS_CONTROL_FIELDS.some((field) => Object.hasOwn(spec, field));
  return {
    id: `${metadata.namespace}/${metadata.name}`,
    createdAt: createdAtOf(policy),
    ref: objectRefOf('TricksterTrafficPolicy', policy),
    generation: metadata.generation ?? 0,
    targets,
    settings,
    ...(fault !== undefined && { refused: tricksterTrafficConditions.invalid(fault) }),
    resolvedRefs:
      unresolved === undefined
        ? tricksterTrafficConditions.resolvedRefs(settings.authentication?.basic?.warning)
        : tricksterTrafficConditions.refNotFound(unresolved),
    closes: restricts && fault !== undefined,
  };
}

/** What this version of the CRD would have refused, and fields of a newer one: they may restrict access as well. */
function findFault(policy: TricksterTrafficPolicy, targets: readonly PolicyTarget[]): string | undefined {
  const unknown = unknownFields(policy);
  if (unknown.length > 0) return describeUnsupported(unknown);
  for (const { path, message } of trafficPolicyProblems(policy)) return `${path} ${message}`;
  return targets.find(({ fault }) => fault !== undefined)?.fault;
}

function findBadPattern({ spec }: TricksterTrafficPolicy, { libraries }: Scope): string | undefined {
  for (const [index, { patterns }] of (spec.denyHeaders ?? []).entries()) {
    const bad = patterns.findIndex((pattern) => libraries.regexProblem(pattern) !== undefined);
    if (bad >= 0) return `spec.denyHeaders[${index}].patterns[${bad}] is not a valid RE2 expression`;
  }
  return undefined;
}
