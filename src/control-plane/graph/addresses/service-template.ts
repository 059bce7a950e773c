import { atField, type Message } from '../../../shared/causes/problem-message.js';
import type { Service } from '../../apis/core/service.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import { isClusterInternal } from './address-requests.js';
import {
  EXTERNAL_DNS,
  isOverridable,
  currentKeyOf,
  withCurrentKeys,
  roleOfKey,
  selectsAddress,
} from './load-balancer-keys.js';
import { findOpeningKey, isPrivate, reachesOf } from './load-balancer-reach.js';

/** The annotations and the spec of a Gateway's own Service, without its selector and ports. */
export interface ServiceTemplate {
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: Pick<
    Service['spec'],
    | 'type'
    | 'clusterIP'
    | 'externalTrafficPolicy'
    | 'ipFamilies'
    | 'ipFamilyPolicy'
    | 'loadBalancerClass'
    | 'loadBalancerSourceRanges'
  >;
}

/** The operator's restrictions on the published Service apply to the Service of each Gateway too. */
export function serviceTemplateOf(
  node: GatewayNode,
  published: Service,
  existing: Service | undefined,
  hasProxyProtocol: boolean,
): ServiceTemplate | { readonly problem: Message } {
  const isInternal = isClusterInternal(node);
  const inherited = isInternal ? {} : inheritedAnnotations(published);
  const own = Object.entries(node.infrastructure.annotations).filter(([key]) => !isDroppedDnsKey(key, node));
  const spec = isInternal
    ? clusterIpSpec(node, existing)
    : loadBalancerSpec(published, existing, hasProxyProtocol);
  const refused = refusedKeys(own, { annotations: inherited, spec }, node);
  if (refused.length > 0) {
    return {
      problem: atField(
        'spec.infrastructure.annotations',
        `${refused.join(', ')} must be listed in service_annotations of GatewayClass ${node.className}`,
      ),
    };
  }
  return {
    annotations: { ...inherited, ...Object.fromEntries(own) },
    spec: { ...spec, ...familiesOf(published, existing) },
  };
}

/** On a Service in the controller's namespace, external-dns would publish any name that a Gateway requests. */
function isDroppedDnsKey(key: string, { parameters }: GatewayNode): boolean {
  return parameters.serviceAnnotations === undefined && currentKeyOf(key).startsWith(EXTERNAL_DNS);
}

/** Without a list in the class, a Gateway may add annotations but not change inherited ones or make a private load balancer public. */
function refusedKeys(
  own: readonly (readonly [string, string])[],
  { annotations, spec }: ServiceTemplate,
  { parameters: { serviceAnnotations } }: GatewayNode,
): readonly string[] {
  const inherited = withCurrentKeys(annotations);
  const changes = own.filter(
    ([key, value]) => value !== annotations[key] && value !== inherited[currentKeyOf(key)],
  );
  const openingKey = findOpeningKey({ annotations, spec }, changes);
  const isAllowed = (key: string): boolean => {
    if (serviceAnnotations)
      return serviceAnnotations.some((one) =>
        one.endsWith('*') ? key.startsWith(one.slice(0, -1)) : key === one,
      );
    const replaced = inherited[currentKeyOf(key)];
    return key !== openingKey && (replaced === undefined || isOverridable(key, replaced));
  };
  return changes.map(([key]) => key).filter((key) => !isAllowed(key));
}

/** The annotations of the published Service that may restrict access, and that the Service of a Gateway does not get. */
export function lostAnnotations(
  { metadata }: Service,
  { annotations, spec }: ServiceTemplate,
): readonly string[] {
  if (spec.type !== 'LoadBalancer') return [];
  const isPrivateOrHasOwnAddress =
    isPrivate(reachesOf(annotations, spec)) || Object.keys(annotations).some(selectsAddress);
  return Object.keys(metadata.annotations ?? {}).filter(
    (key) =>
      !(key in annotations) &&
      (roleOfKey(key) === 'unclear' || (selectsAddress(key) && !isPrivateOrHasOwnAddress)),
  );
}

function inheritedAnnotations({ metadata }: Service): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(metadata.annotations ?? {}).filter(([key]) => roleOfKey(key) === 'setting'),
  );
}

function loadBalancerSpec(
  { spec }: Service,
  existing: Service | undefined,
  hasProxyProtocol: boolean,
): ServiceTemplate['spec'] {
  const { loadBalancerSourceRanges } = spec;
  // A node port needs `Cluster`, which hides the clients' addresses behind a load balancer without the PROXY protocol.
  const isInherited = spec.type === 'LoadBalancer' || hasProxyProtocol;
  const externalTrafficPolicy = isInherited ? spec.externalTrafficPolicy : 'Local';
  // The API server refuses to change the class of a load balancer.
  const { loadBalancerClass } = existing?.spec.type === 'LoadBalancer' ? existing.spec : spec;
  return {
    type: 'LoadBalancer',
    ...(externalTrafficPolicy !== undefined && { externalTrafficPolicy }),
    ...(loadBalancerClass !== undefined && { loadBalancerClass }),
    ...(loadBalancerSourceRanges && { loadBalancerSourceRanges }),
  };
}

/** A ClusterIP can be chosen only when the Service is created. */
function clusterIpSpec(
  { clusterAddresses }: GatewayNode,
  existing: Service | undefined,
): ServiceTemplate['spec'] {
  const wanted = clusterAddresses.find(({ value }) => value)?.value;
  const clusterIP = wanted === undefined ? undefined : (existing?.spec.clusterIP ?? wanted);
  return { type: 'ClusterIP', ...(clusterIP !== undefined && { clusterIP }) };
}

/** Inherits the IP families, unless that would change the primary family of the existing Service, which is immutable. */
function familiesOf({ spec: { ipFamilies, ipFamilyPolicy } }: Service, existing: Service | undefined) {
  const primary = existing?.spec.ipFamilies?.[0] ?? ipFamilies?.[0];
  return {
    ...(ipFamilies && ipFamilies[0] === primary && { ipFamilies }),
    ...(ipFamilyPolicy !== undefined && { ipFamilyPolicy }),
  };
}
