import type { Condition } from '../../../apis/meta.js';
import { objectRefOf, type ObjectRef } from '../../../apis/object-ref.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';
import { createdAtOf } from '../../conflicts/precedence.js';
import type { Aged } from '../../conflicts/aged.js';
import type { Scope } from '../../context.js';
import type { PolicyTarget } from '../policy-target.js';
import { type BodyCap, findBodyCaps } from './body-limit-warnings.js';
import { authenticationWarnings } from './authentication-warnings.js';
import { readTrafficSettings, type TrafficSettings } from './traffic-settings.js';
import type { Checked } from '../../checks/checked.js';
import {
  checkTricksterTrafficPolicy,
  type TricksterTrafficCheck,
} from '../../checks/trickster-traffic-policy.js';
import { patternKeyOf } from '../../conflicts/namespace-patterns.js';

/** A TricksterTrafficPolicy with its references resolved, before it is compared with others. */
export interface TricksterTrafficNode extends Aged {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly targets: readonly PolicyTarget[];
  readonly settings: TrafficSettings;
  /** Why it cannot be supported, whatever its targets are. */
  readonly refused?: Condition;
  readonly resolvedRefs: Condition;
  /** The policy is valid, but probably allows more than its author intends. */
  readonly warnings: readonly Condition[];
  readonly bodyCaps: readonly BodyCap[];
  /**
   * The policy restricts access and cannot be supported, so it fails closed: its targets respond with 500
   * (invariant 6).
   */
  readonly closes: boolean;
  /** It has an access control, or an unknown field that may be one. */
  readonly restricts: boolean;
}

export function resolveTricksterTraffic(
  policy: Checked<TricksterTrafficPolicy, TricksterTrafficCheck>,
  scope: Scope,
): TricksterTrafficNode {
  const { metadata } = policy;
  const check = policy.check ?? checkTricksterTrafficPolicy(policy, scope.libraries);
  const { targets, restricts } = check;
  const { settings, unresolved, warning, missing = unresolved } = readTrafficSettings(policy, scope);
  const fault =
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
    ...(fault !== undefined && { refused: tricksterTrafficConditions.invalid(fault) }),
    resolvedRefs:
      missing === undefined
        ? tricksterTrafficConditions.resolvedRefs(warning)
        : tricksterTrafficConditions.refNotFound(missing),
    restricts,
    bodyCaps: findBodyCaps(policy, scope.settings),
    warnings: authenticationWarnings(policy.spec),
    closes: restricts && fault !== undefined,
  };
}
