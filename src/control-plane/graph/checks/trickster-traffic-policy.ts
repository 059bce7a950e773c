import { aboutField, detailed, type Message } from '../../../shared/causes/problem-message.js';
import { patternsOfControls } from '../../../controls/definitions.js';
import {
  ACCESS_CONTROL_FIELDS,
  ADDRESS_FIELDS,
  checksAddress,
  TRAFFIC_POLICY_TARGETS,
  type TricksterTrafficPolicy,
  TricksterTrafficPolicySchema,
} from '../../apis/policy/traffic/trickster-traffic-policy.js';
import {
  isSkippedEntry,
  rulePathOf,
  skipInvalidRules,
  withoutDetectMode,
} from '../../apis/policy/traffic/skipped-rules.js';
import type { FieldProblem } from '../../apis/validation/field-problem.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { trafficPolicyProblems } from '../../apis/rules/trickster-traffic-policy.js';
import type { Libraries } from '../libraries.js';
import { describeUnreadable, unknownFields } from '../nodes/unsupported-fields.js';
import { type PolicyTarget, policyTargetsOf } from '../policies/policy-target.js';
import type { PolicyCheck } from './checked.js';

export interface TricksterTrafficCheck extends PolicyCheck {
  readonly targets: readonly PolicyTarget[];
  /** The policy enforces an access control, or has an unknown field that may be one: any fault makes it fail closed. */
  readonly restricts: boolean;
  /** The same for the controls that need only an address. The policy then applies to TCP, TLS and UDP listeners. */
  readonly checksAddress: boolean;
  /** Its access controls that need HTTP. */
  readonly httpOnlyFields: readonly string[];
  /** For {@link withoutInvalidRules}. */
  readonly problems: readonly FieldProblem[];
}

export function checkTricksterTrafficPolicy(
  written: TricksterTrafficPolicy,
  libraries: Libraries,
): TricksterTrafficCheck {
  const problems = [
    ...trafficPolicyProblems(written),
    ...patternProblems(written, libraries),
    ...unreadFields(written),
  ];
  const policy = withoutInvalidRules(written, problems);
  const [badPattern] = patternProblems(policy, libraries);
  const targets = policyTargetsOf(policy, TRAFFIC_POLICY_TARGETS);
  return {
    targets,
    problems,
    fault:
      describeUnknown(policy) ??
      findFault(policy, targets) ??
      (badPattern && aboutField(badPattern.path, badPattern.message)),
    restricts: restrictsAccess(policy),
    checksAddress: mayCheckAddress(policy),
    httpOnlyFields: ACCESS_CONTROL_FIELDS.filter(
      (field) => Object.hasOwn(policy.spec, field) && !ADDRESS_FIELDS.includes(field),
    ),
  };
}

/** Whether the policy is an access policy: it enforces an access control, or its unknown part may. */
export function restrictsAccess(policy: TricksterTrafficPolicy): boolean {
  return describeUnknown(policy) !== undefined || enforcesAccess(policy.spec);
}

function describeUnknown(policy: KubernetesObject): Message | undefined {
  if (policy.isAwaited !== true) return describeUnreadable(policy) ?? describePruned(policy);
  return detailed('The policy is missing since the cluster was restored, so its targets stay closed', {
    id: 'PolicyNotRestored',
  });
}

/** A control in detect mode refuses nobody, so its faults must not either. */
function enforcesAccess(spec: TricksterTrafficPolicy['spec']): boolean {
  const enforcing = withoutDetectMode(spec);
  return ACCESS_CONTROL_FIELDS.some((field) => Object.hasOwn(enforcing, field));
}

/** Skips the rules in detect mode that have one of the problems. Their unread fields then no longer count against the policy. */
export function withoutInvalidRules<P extends TricksterTrafficPolicy>(
  written: P,
  problems: readonly FieldProblem[],
): P & KubernetesObject {
  const policy: P & KubernetesObject = skipInvalidRules(written, problems);
  if (!policy.skippedRules) return policy;
  const skipped = new Set(policy.skippedRules.map(({ path }) => rulePathOf(path)));
  const ofOthers = (paths: readonly string[] = []): readonly string[] =>
    paths.filter((path) => !skipped.has(rulePathOf(path)));
  return {
    ...policy,
    unsupportedFields: ofOthers(policy.unsupportedFields),
    prunedFields: ofOthers(policy.prunedFields),
  };
}

function unreadFields({
  unsupportedFields = [],
  prunedFields = [],
}: KubernetesObject): readonly FieldProblem[] {
  return [
    ...unsupportedFields.map((path) => ({ path, message: 'is not supported' })),
    ...prunedFields.map((path) => ({ path, message: 'was dropped by an older CRD' })),
  ];
}

/** What could not be read may be an address list, unless it is part of another known field. */
export function mayCheckAddress(policy: TricksterTrafficPolicy): boolean {
  const {
    spec,
    invalidField,
    isAwaited = false,
    failsOnlyHttp = false,
    prunedFields = [],
  }: KubernetesObject & TricksterTrafficPolicy = policy;
  const known = TricksterTrafficPolicySchema.properties.spec.properties;
  const unread = [...unknownFields(policy), ...prunedFields].map((path) => path.split(/[.[]/)[1] ?? '');
  return (
    ((invalidField !== undefined || isAwaited) && !failsOnlyHttp) ||
    unread.some((field) => ADDRESS_FIELDS.includes(field) || !Object.hasOwn(known, field)) ||
    checksAddress(spec)
  );
}

/** Names the pruned fields of access controls, and those of a newer version, which may be access controls. */
function describePruned({ prunedFields = [] }: KubernetesObject): Message | undefined {
  const known = TricksterTrafficPolicySchema.properties.spec.properties;
  const lost = prunedFields.filter((path) => {
    const [, field = ''] = path.split('.');
    return ACCESS_CONTROL_FIELDS.includes(field) || !Object.hasOwn(known, field);
  });
  if (lost.length === 0) return undefined;
  return detailed(
    `${lost.join(', ')} ${lost.length === 1 ? 'was' : 'were'} dropped by an older CRD; apply the newer CRDs, and then the policy's manifest again. If an admission policy or webhook removed ${lost.length === 1 ? 'it' : 'them'} instead, replace the policy with a new one`,
    { field: lost[0] ?? '', fix: 'Apply the newer CRDs, and then the policy again.' },
  );
}

/** What this version of the CRD would have refused. */
function findFault(policy: TricksterTrafficPolicy, targets: readonly PolicyTarget[]): Message | undefined {
  for (const { path, message } of trafficPolicyProblems(policy))
    if (!isSkippedEntry(policy, path)) return aboutField(path, message);
  const listeners = targets.findIndex(
    ({ kind, sectionName }) => kind === 'ListenerSet' || (kind === 'Gateway' && sectionName !== undefined),
  );
  if (listeners >= 0 && Object.keys(policy.spec.backends ?? {}).some((field) => field !== 'failover')) {
    return aboutField(
      `spec.targetRefs[${listeners}]`,
      'names listeners, but spec.backends applies only to a whole Gateway, a route or a Service, except for failover',
    );
  }
  return targets.find(({ fault }) => fault !== undefined)?.fault;
}

function* patternProblems({ spec }: TricksterTrafficPolicy, libraries: Libraries): Generator<FieldProblem> {
  for (const [path, pattern] of patternsOfControls(spec))
    if (libraries.regexProblem(pattern) !== undefined)
      yield { path, message: libraries.regexSizeProblem(pattern) ?? 'is not a valid RE2 expression' };
}
