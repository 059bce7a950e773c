import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { BackendTrafficPolicy } from '../../apis/gateway/backend-traffic-policy.js';
import type { Condition } from '../../apis/meta.js';
import { faultOf, winnerOf } from './backend-traffic-policy.js';
import type { BackendUse } from './backend-use.js';
import { trafficPolicyConditions } from '../conditions/policy.js';
import { objectRefOf } from '../../apis/object-ref.js';
import type { ObjectRef } from '../../apis/object-ref.js';
import { ignoredFieldsOf, type WithIgnoredFields } from '../nodes/unsupported-fields.js';

/** An XBackendTrafficPolicy with what its status says. */
export interface TrafficPolicyNode extends WithIgnoredFields {
  readonly ref: ObjectRef;
  readonly generation: number;
  readonly accepted: Condition;
  /** `namespace/name` of the Gateways that forward to its targets, sorted. */
  readonly gateways: readonly string[];
}

export function resolveTrafficPolicy(
  policy: BackendTrafficPolicy,
  use: BackendUse,
  find: {
    readonly services: ClusterSnapshot['Service'];
    readonly policiesOf: (service: string) => readonly BackendTrafficPolicy[];
  },
): TrafficPolicyNode {
  const services = policy.spec.targetRefs.map(({ name }) => `${policy.metadata.namespace}/${name}`);
  const gateways = new Set(services.flatMap((service) => [...use.gatewaysOf(service)]));
  return {
    ref: objectRefOf('XBackendTrafficPolicy', policy),
    generation: policy.metadata.generation ?? 0,
    accepted: evaluate(policy, services, find),
    gateways: [...gateways].sort(),
    ...ignoredFieldsOf(policy),
  };
}

function evaluate(
  policy: BackendTrafficPolicy,
  services: readonly string[],
  { services: existing, policiesOf }: Parameters<typeof resolveTrafficPolicy>[2],
): Condition {
  const fault = faultOf(policy);
  if (fault !== undefined) return trafficPolicyConditions.invalid(fault);
  const missing = services.find((service) => !existing.has(service));
  if (missing !== undefined) return trafficPolicyConditions.targetNotFound(missing);
  for (const service of services) {
    const winner = winnerOf(policiesOf(service));
    if (winner && winner !== policy) {
      const { namespace, name } = winner.metadata;
      return trafficPolicyConditions.conflicted(`${namespace}/${name}`);
    }
  }
  return trafficPolicyConditions.accepted();
}
