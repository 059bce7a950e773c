import { aboutField, detailed, type Message, problemsIn } from '../../../../shared/causes/problem-message.js';
import { ADDRESS_CONTROLS, controlFieldsOf } from '../../../../controls/definitions.js';
import { namesApplication } from '../../../../shared/formats/credentials/claim-checks.js';
import { parseSize } from '../../../../shared/util/text/size.js';
import { isImplied } from '../../../apis/ingress/implied-names.js';
import type { Condition, KubernetesObject } from '../../../apis/meta.js';
import { type ObjectRef, objectRefOf } from '../../../apis/object-ref.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { Checked } from '../../checks/checked.js';
import {
  checkTricksterTrafficPolicy,
  type TricksterTrafficCheck,
  withoutInvalidRules,
} from '../../checks/trickster-traffic-policy.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';
import type { Aged } from '../../conflicts/aged.js';
import { patternKeyOf } from '../../conflicts/namespace-patterns.js';
import { createdAtOf } from '../../conflicts/precedence.js';
import type { Scope } from '../../context.js';
import { describeUnreadable } from '../../nodes/unsupported-fields.js';
import type { GraphSettings } from '../../settings.js';
import type { PolicyTarget } from '../policy-target.js';
import type { WithUnmatchedSelectors } from '../selected-targets.js';
import { readTrafficSettings, type TrafficSettings } from './traffic-settings.js';

/** A TricksterTrafficPolicy with its references resolved, before it is compared with others. */
export interface TricksterTrafficNode
  extends Aged, Pick<TricksterTrafficCheck, 'checksAddress' | 'httpOnlyFields'> {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly targets: readonly PolicyTarget[];
  readonly settings: TrafficSettings;
  /** The TricksterFilters that it names, even if they cannot be used. */
  readonly filters: Spec['filters'];
  /** Why it cannot be supported, whatever its targets are. */
  readonly refused?: Condition;
  readonly resolvedRefs: Condition;
  /** The policy is valid, but probably does not do what its author intends. */
  readonly warnings: readonly Condition[];
  /** Describes each part that is not applied or has no effect, beginning with its field. */
  readonly ineffective: readonly Message[];
  readonly bodyCaps: readonly BodyCap[];
  /**
   * The policy restricts access and cannot be supported, so it fails closed: its targets respond with 500
   * (invariant 6).
   */
  readonly closes: boolean;
  /** It has an access control, or an unknown field that may be one. */
  readonly restricts: boolean;
  /** It stands for a policy that a restore has not brought back. */
  readonly isAwaited: boolean;
  /** It was deleted, and applies until its namespace has settled. */
  readonly isDeleted: boolean;
  /** The policy for TCP, TLS and UDP listeners, if its only fault is a reference of a control that needs HTTP. */
  readonly forStreams?: TricksterTrafficNode | undefined;
}

export function resolveTricksterTraffic(
  written: Checked<TricksterTrafficPolicy, TricksterTrafficCheck> & WithUnmatchedSelectors,
  scope: Scope,
): TricksterTrafficNode {
  const check = written.check ?? checkTricksterTrafficPolicy(written, scope.libraries);
  const policy = withoutInvalidRules(written, check.problems);
  const { metadata } = policy;
  const { targets, restricts, checksAddress, httpOnlyFields } = check;
  const { settings, unresolved, skipped = [], missing = unresolved } = readTrafficSettings(policy, scope);
  const fault =
    describeUnreadable(policy) ??
    unresolved ??
    check.fault ??
    scope.lookup.find('patternOverflows', patternKeyOf('TricksterTrafficPolicy', policy));
  return {
    id: `${metadata.namespace}/${metadata.name}`,
    createdAt: createdAtOf(policy),
    ref: objectRefOf('TricksterTrafficPolicy', policy),
    generation: metadata.generation ?? 0,
    targets,
    settings,
    filters: policy.spec.filters,
    ...(fault !== undefined && { refused: tricksterTrafficConditions.invalid(fault) }),
    resolvedRefs:
      missing === undefined
        ? tricksterTrafficConditions.resolvedRefs(skipped[0])
        : tricksterTrafficConditions.refNotFound(missing),
    restricts,
    isAwaited: 'isAwaited' in policy,
    isDeleted: 'isDeleted' in policy,
    checksAddress,
    httpOnlyFields,
    bodyCaps: findBodyCaps(policy, scope.settings),
    warnings: audienceWarnings(policy.spec),
    ineffective: ineffectiveParts(policy, fault, [...describeSkipped(policy), ...skipped]),
    closes: restricts && fault !== undefined,
    ...(unresolved !== undefined && addressPartOf({ ...policy, check }, scope)),
  };
}

/** A login whose Secret is missing must not close a port that the login does not cover. */
function addressPartOf(
  policy: TricksterTrafficPolicy & { readonly check: TricksterTrafficCheck },
  scope: Scope,
): Pick<TricksterTrafficNode, 'forStreams'> {
  const { spec } = policy;
  const own = controlFieldsOf(spec, ADDRESS_CONTROLS).map(([{ field }, value]) => [field, value] as const);
  if (own.length === 0 || own.length === controlFieldsOf(spec).length) return {};
  const part = resolveTricksterTraffic({ ...policy, spec: Object.fromEntries(own) }, scope);
  return part.closes ? {} : { forStreams: part };
}

function describeSkipped({ skippedRules = [] }: KubernetesObject): readonly Message[] {
  return skippedRules.map(({ path, message }) =>
    detailed(aboutField(path, `${message}, so this rule in detect mode is skipped`), { effect: 'ignored' }),
  );
}

type Spec = TricksterTrafficPolicy['spec'];

function ineffectiveParts(
  { metadata, spec, unmatchedSelectors = [] }: TricksterTrafficPolicy & WithUnmatchedSelectors,
  fault: Message | undefined,
  skipped: readonly Message[],
): readonly Message[] {
  if (fault !== undefined) return unmatchedSelectors;
  // An Ingress reports its annotations itself, but not the contents of other objects.
  if (isImplied(metadata)) return skipped.filter((one) => problemsIn(one).some(({ reference }) => reference));
  const isEmpty = Object.entries(spec).every(
    ([field, value]) =>
      field === 'targetRefs' || field === 'targetSelectors' || (Array.isArray(value) && value.length === 0),
  );
  return [
    ...unmatchedSelectors,
    ...skipped,
    ...(isEmpty && skipped.length === 0
      ? [aboutField('spec', 'has targets but no settings, so the policy restricts nothing')]
      : []),
    ...controlFieldsOf(spec).flatMap(([field, value]) => field.warning?.(value, spec) ?? []),
  ];
}

/** Warns of an issuer whose tokens are refused if they have an audience, as most do. */
function audienceWarnings({ authentication }: Spec): readonly Condition[] {
  const jwt = authentication?.jwt;
  if (!jwt || namesApplication(jwt.requiredClaims)) return [];
  const field = 'spec.authentication.jwt';
  const { audiences: usual = [], additionalIssuers = [] } = jwt;
  if (usual.length === 0) return [tricksterTrafficConditions.noAudience(field)];
  const index = additionalIssuers.findIndex(({ audiences }) => audiences?.length === 0);
  return index < 0 ? [] : [tricksterTrafficConditions.noAudience(`${field}.additionalIssuers[${index}]`)];
}

// The operator's `max_request_body_size_bytes` is a hard cap. A policy that allows more gets a warning, but only if
// one of its routes is served on a port with such a cap.

/** An entry of the `listeners` section whose limit is lower than that of a policy. */
interface BodyCap {
  /** A port, or `default`. */
  readonly entry: string;
  readonly appliesTo: (port: number) => boolean;
  readonly warning: Condition;
}

function findBodyCaps(
  { metadata, spec }: TricksterTrafficPolicy,
  { bodyLimits }: GraphSettings,
): readonly BodyCap[] {
  const wanted = parseSize(spec.requestBody?.maxSize ?? '');
  // An Ingress gets an Event about its annotation instead.
  if (wanted === undefined || !bodyLimits || isImplied(metadata)) return [];
  return [...bodyLimits]
    .filter(([, bytes]) => bytes >= 0 && bytes < wanted)
    .map(([entry, bytes]) => ({
      entry,
      appliesTo: (port) => entry === (bodyLimits.has(String(port)) ? String(port) : 'default'),
      warning: tricksterTrafficConditions.bodyLimitCapped(
        `listeners.${entry}.max_request_body_size_bytes`,
        bytes,
      ),
    }));
}
