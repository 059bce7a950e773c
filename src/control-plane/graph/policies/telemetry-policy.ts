import { sortedBy } from '../../../shared/util/collections/collections.js';
import type { BackendObjectReference } from '../../apis/gateway/references.js';
import type { TelemetryPolicy, TracingSpec } from '../../apis/gateway/telemetry-policy.js';
import { GATEWAY_EXPERIMENTAL_GROUP, GATEWAY_GROUP } from '../../apis/groups.js';
import type { Condition } from '../../apis/meta.js';
import { type ObjectRef, objectRefOf } from '../../apis/object-ref.js';
import type { Checked, PolicyCheck } from '../checks/checked.js';
import { checkTelemetryPolicy } from '../checks/telemetry-policy.js';
import { telemetryPolicyConditions } from '../conditions/telemetry-policy.js';
import type { Aged } from '../conflicts/aged.js';
import { compareAge, createdAtOf } from '../conflicts/precedence.js';
import type { Scope } from '../context.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import { ignoredFieldsOf, type WithIgnoredFields } from '../nodes/unsupported-fields.js';
import { resolveBackend } from '../references/backend-ref.js';
import type { BackendTarget } from '../references/resolved-backend.js';

/** An XTelemetryPolicy with its provider resolved (GEP-4768). */
export interface TelemetryNode extends Aged, WithIgnoredFields {
  readonly ref: ObjectRef;
  readonly generation: number;
  /** `namespace/name` of the Gateways that it targets. */
  readonly gateways: readonly string[];
  readonly tracing?: TracingSpec;
  /** Present if tracing is enabled and the provider resolves. */
  readonly collector?: BackendTarget;
  readonly refused?: Condition;
  readonly resolvedRefs: Condition;
}

export interface Telemetry {
  /** Sorted by `namespace/name`; each with its Accepted condition at every Gateway of ours that it targets. */
  readonly policies: readonly {
    readonly node: TelemetryNode;
    readonly accepted: ReadonlyMap<string, Condition>;
  }[];
  /** The policy in effect, by Gateway. */
  readonly winners: ReadonlyMap<string, TelemetryNode>;
}

export function resolveTelemetryPolicy(
  policy: Checked<TelemetryPolicy, PolicyCheck>,
  scope: Scope,
): TelemetryNode {
  const {
    metadata: { namespace, name, generation = 0 },
    spec: { targetRefs, tracing },
  } = policy;
  const { fault } = policy.check ?? checkTelemetryPolicy(policy);
  const provider = tracing?.provider && resolveProvider(tracing.provider.backendRef, namespace, scope);
  const gateways = targetRefs.filter(({ group, kind }) => group === GATEWAY_GROUP && kind === 'Gateway');
  return {
    id: `${namespace}/${name}`,
    createdAt: createdAtOf(policy),
    ref: objectRefOf('XTelemetryPolicy', policy),
    generation,
    gateways: gateways.map((target) => `${namespace}/${target.name}`),
    ...(tracing && { tracing }),
    ...(fault !== undefined && { refused: telemetryPolicyConditions.invalid(fault) }),
    resolvedRefs: telemetryPolicyConditions.resolvedRefs(),
    ...provider,
    ...ignoredFieldsOf(policy),
  };
}

function resolveProvider(
  ref: BackendObjectReference,
  namespace: string,
  scope: Scope,
): { collector: BackendTarget } | { resolvedRefs: Condition } {
  const granted = { group: GATEWAY_EXPERIMENTAL_GROUP, kind: 'XTelemetryPolicy' };
  const resolved = resolveBackend(
    ref,
    { kind: 'HTTPRoute', namespace, field: 'spec.tracing.provider.backendRef', granted },
    scope,
  );
  if (!('target' in resolved)) return { resolvedRefs: resolved.problem };
  return resolved.problem ? { resolvedRefs: resolved.problem } : { collector: resolved.target };
}

/** One policy for each Gateway: the oldest valid one. */
export function resolveTelemetry(
  nodes: readonly TelemetryNode[],
  gateways: ReadonlyMap<string, GatewayNode>,
): Telemetry {
  const winners = new Map<string, TelemetryNode>();
  const evaluate = (node: TelemetryNode, gateway: GatewayNode): Condition => {
    const refused = node.refused ?? refuseOverride(node, gateway);
    if (refused) return refused;
    const winner = winners.get(gateway.id) ?? node;
    winners.set(gateway.id, winner);
    return winner === node
      ? telemetryPolicyConditions.accepted()
      : telemetryPolicyConditions.conflicted(winner.id);
  };
  const policies = nodes.toSorted(compareAge).map((node) => {
    const ours = node.gateways.flatMap((id) => gateways.get(id) ?? []);
    return { node, accepted: new Map(ours.map((gateway) => [gateway.id, evaluate(node, gateway)])) };
  });
  return { policies: sortedBy(policies, ({ node }) => node.id), winners };
}

/** The owner of a Gateway cannot take its requests out of the operator's traces, unless the class allows that. */
function refuseOverride(
  { tracing }: TelemetryNode,
  { className, parameters }: GatewayNode,
): Condition | undefined {
  const isBinding = parameters.tracingName !== undefined && !parameters.optionalTelemetry;
  return isBinding && tracing?.mode !== 'ImplementationDefault'
    ? telemetryPolicyConditions.invalid(
        `GatewayClass ${className} sets tracing_name; replacing it needs optional_telemetry: true`,
      )
    : undefined;
}
