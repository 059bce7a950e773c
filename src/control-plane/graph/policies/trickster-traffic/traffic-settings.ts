import { detailed, type Message } from '../../../../shared/causes/problem-message.js';
import {
  type PolicyField,
  type PolicyOf,
  type SettingsByField,
  Unresolved,
} from '../../../../controls/control-definition.js';
import { controlFieldsOf, type KnownControl, secretsOfPolicy } from '../../../../controls/definitions.js';
import { defined } from '../../../../shared/util/collections/collections.js';
import { withoutDetectMode } from '../../../apis/policy/traffic/skipped-rules.js';
import { isImplied } from '../../../apis/ingress/implied-names.js';
import {
  ROUTE_FIELDS,
  type TricksterTrafficPolicy,
} from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { Scope } from '../../context.js';
import { type BackendSettings, settingsOfBackends } from '../backends/backend-settings.js';
import { PolicyReferences } from './policy-references.js';

type ControlSettings = SettingsByField<PolicyOf<KnownControl>>;

/** The settings of a policy, with all references resolved. An absent field sets nothing. */
export interface TrafficSettings
  extends
    ControlSettings,
    Omit<
      TricksterTrafficPolicy['spec'],
      'targetRefs' | 'targetSelectors' | 'backends' | keyof ControlSettings
    > {
  readonly backends?: BackendSettings;
}

interface TrafficReading {
  readonly settings: TrafficSettings;
  /** Why a reference cannot be resolved. Only `grpcWeb` is then set, so that browsers can read the refusal. */
  readonly unresolved?: Message;
  /** A reference that cannot be resolved, although the settings apply. */
  readonly missing?: Message | undefined;
  readonly skipped?: readonly Message[];
}

export function readTrafficSettings(policy: TricksterTrafficPolicy, scope: Scope): TrafficReading {
  const { spec } = policy;
  const references = new PolicyReferences(
    policy.metadata,
    secretsOfPolicy(spec),
    scope,
    'allowsAnyAppProtocol' in policy,
  );
  try {
    const resolved = controlFieldsOf(spec).map(
      ([control, value]) => [control.field, resolveField(control, value, references)] as const,
    );
    const written = Object.entries(spec).filter(([name]) => ROUTE_FIELDS.includes(name));
    const settings = {
      ...defined(Object.fromEntries([...written, ...resolved])),
      ...(spec.backends && { backends: settingsOfBackends(spec.backends, isImplied(policy.metadata)) }),
    };
    return { settings, skipped: references.skipped, missing: references.missing };
  } catch (error) {
    if (error instanceof Unresolved)
      return { settings: defined({ grpcWeb: spec.grpcWeb }), unresolved: detailed(error) };
    throw error;
  }
}

/** Undefined for a rule in detect mode that cannot be resolved, because its fault must not affect requests. */
function resolveField(control: PolicyField, value: unknown, references: PolicyReferences): unknown {
  try {
    return control.resolve?.(value, references) ?? value;
  } catch (error) {
    if (!(error instanceof Unresolved) || control.field in withoutDetectMode({ [control.field]: value }))
      throw error;
    references.reportUnresolved(detailed(error, { effect: 'ignored' }));
    return undefined;
  }
}
