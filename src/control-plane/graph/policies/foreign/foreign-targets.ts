/** Finds the objects that the policies of other implementations target, by name or by selector. */

import { sortedBy } from '../../../../shared/util/collections/collections.js';
import { perObject } from '../../../../shared/util/lazy.js';
import type { ClusterSnapshot } from '../../../apis/cluster-snapshot.js';
import {
  type ForeignPolicy,
  type ForeignTargetSelector,
  describeForeignPolicy,
  groupOfVersion,
} from '../../../apis/foreign-policy.js';
import type { Gateway } from '../../../apis/gateway/gateway.js';
import { GATEWAY_GROUP } from '../../../apis/groups.js';
import { type KubernetesObject, keyOf } from '../../../apis/meta.js';
import { selects } from '../../references/label-selector.js';
import { isPermitted } from '../../references/reference-grant.js';

/** A policy of another implementation at one object. */
export interface ForeignAttachment {
  readonly policy: ForeignPolicy;
  readonly sectionName?: string;
  readonly ruleIndex?: number;
}

const SELECTABLE_KINDS = [
  'Gateway',
  'ListenerSet',
  'HTTPRoute',
  'GRPCRoute',
  'TLSRoute',
  'TCPRoute',
  'UDPRoute',
] as const;
/** Istio's default root namespace, whose policies apply to the whole mesh. */
const ISTIO_ROOT = 'istio-system';

/** The annotation with which the owner of an object accepts that it is served without the listed policies. */
export const IGNORE_POLICIES = 'trickstercache.org/ignore-policies';

/**
 * By `kind/namespace/name` of the target, which need not exist if it is named.
 * @param isServed whether this controller serves a Gateway, by `namespace/name`.
 */
export function foreignAttachments(
  cluster: ClusterSnapshot,
  isServed: (gateway: string) => boolean = () => false,
): ReadonlyMap<string, readonly ForeignAttachment[]> {
  const byNamespace = perObject((objects: ReadonlyMap<string, KubernetesObject>) =>
    Map.groupBy(objects.values(), ({ metadata }) => metadata.namespace ?? ''),
  );
  const found = sortedBy(cluster.foreignPolicies ?? [], describeForeignPolicy).flatMap((policy) => {
    const { namespace } = policy.metadata;
    const selected = policy.targetSelectors.flatMap((target) => {
      const kind = SELECTABLE_KINDS.find((one) => one === target.kind);
      if (!kind) return [];
      const candidates = target.namespaces
        ? [...cluster[kind].values()]
        : (byNamespace(cluster[kind]).get(namespace) ?? []);
      return candidates.filter((object) => isSelected(object, target, policy, cluster));
    });
    return [
      ...policy.targetRefs.map(({ kind, name, ...section }) => ({
        key: `${kind}/${namespace}/${name}`,
        policy,
        ...section,
      })),
      ...[...selected, ...selectedWorkloads(policy, cluster, isServed)].map((object) => ({
        key: `${object.kind}/${keyOf(object)}`,
        policy,
      })),
    ];
  });
  return Map.groupBy(found, ({ key }) => key);
}

function isSelected(
  { kind, metadata: { namespace = '', name, labels = {} } }: KubernetesObject,
  { selector, namespaces }: ForeignTargetSelector,
  policy: ForeignPolicy,
  cluster: ClusterSnapshot,
): boolean {
  if (!selects(selector, labels)) return false;
  if (!namespaces) return true;
  const from = {
    group: groupOfVersion(policy.apiVersion),
    kind: policy.kind,
    namespace: policy.metadata.namespace,
  };
  return (
    selects(namespaces, cluster.Namespace.get(namespace)?.metadata.labels ?? {}) &&
    isPermitted(from, { group: GATEWAY_GROUP, kind, namespace, name }, [...cluster.ReferenceGrant.values()])
  );
}

/**
 * The Gateways whose pods an Istio policy selects. A policy without a selector is meant for the whole mesh or namespace,
 * so it counts only for the Gateways that Istio serves. A Gateway of ours has no pods with its labels, but its class may have
 * been Istio's. There, a selector counts only if it has a label that is meant for the pods of a gateway.
 */
function selectedWorkloads(
  { metadata, workloadLabels }: ForeignPolicy,
  cluster: ClusterSnapshot,
  isServed: (gateway: string) => boolean,
): readonly Gateway[] {
  if (!workloadLabels) return [];
  return [...cluster.Gateway.values()].filter(({ metadata: { namespace, name, labels }, spec }) => {
    if (metadata.namespace !== namespace && metadata.namespace !== ISTIO_ROOT) return false;
    const controller =
      cluster.GatewayClass.get(spec.gatewayClassName)?.spec.controllerName ?? spec.gatewayClassName;
    const isOfIstio = controller.startsWith('istio');
    if (Object.keys(workloadLabels).length === 0) return isOfIstio;
    const gatewayPodLabels = {
      ...spec.infrastructure?.labels,
      'gateway.networking.k8s.io/gateway-name': name,
      'istio.io/gateway-name': name,
    };
    const isForGateways = Object.entries(workloadLabels).some(
      ([key, value]) => Object.hasOwn(gatewayPodLabels, key) || key === 'istio' || value.startsWith('istio-'),
    );
    if (!isForGateways && isServed(`${namespace}/${name}`)) return false;
    const podLabels = {
      // A Gateway that names a Service in spec.addresses is served by the pods of Istio's own chart.
      ...(isOfIstio &&
        spec.addresses?.some(({ type }) => type === 'Hostname') === true && {
          istio: 'ingressgateway',
          app: 'istio-ingressgateway',
        }),
      ...labels,
      ...gatewayPodLabels,
    };
    return selects({ matchLabels: workloadLabels }, podLabels);
  });
}

/** How the annotation of an object in `namespace` names a policy. */
export function referenceTo(
  { kind, metadata, annotation }: ForeignPolicy,
  namespace: string | undefined,
): string {
  return (
    annotation ??
    `${kind}/${metadata.namespace === namespace ? '' : `${metadata.namespace}/`}${metadata.name}`
  );
}

export function ignoredPoliciesOf(object: KubernetesObject | undefined): readonly string[] {
  return object?.metadata.annotations?.[IGNORE_POLICIES]?.split(/[\s,]+/) ?? [];
}

export function ignoresPolicy(object: KubernetesObject | undefined, policy: ForeignPolicy): boolean {
  const listed = ignoredPoliciesOf(object);
  return (
    listed.includes(referenceTo(policy, object?.metadata.namespace)) ||
    listed.includes(referenceTo(policy, undefined))
  );
}
