import type { Service } from '../../apis/core/service.js';
import {
  configuresLoadBalancer,
  filtersClients,
  roleOfKey,
  selectsAddress,
  suggestsPrivate,
} from './load-balancer-keys.js';
import { isPrivate, PRIVATE_ADDRESS, reachesOf } from './load-balancer-reach.js';

const SOURCE_RANGES = 'service.beta.kubernetes.io/load-balancer-source-ranges';
/** Two Services cannot have the same address or load balancer. */
const NOT_SHARED = ' (use a free one of the same network)';

function describeAnnotation([key, value]: readonly [string, string]): readonly string[] {
  if (!configuresLoadBalancer(key, value)) return [];
  const line = `annotation ${key}: ${value}`;
  const role = roleOfKey(key);
  if (selectsAddress(key)) return [line + NOT_SHARED];
  if (role === 'unclear') return [`${line} (unless it identifies the load balancer)`];
  return role === 'setting' ? [line] : [];
}

/**
 * What the gateway's Service needs in order to be reached like the Service of another controller. Annotations work
 * together, so every one that configures the load balancer is listed.
 *
 * @example
 * // out: ['annotation networking.gke.io/load-balancer-type: Internal', 'loadBalancerSourceRanges: [10.0.0.0/8]']
 */
export function loadBalancerSettingsOf({ metadata: { annotations = {} }, spec }: Service): readonly string[] {
  const {
    type,
    loadBalancerClass,
    loadBalancerIP,
    loadBalancerSourceRanges = [],
    externalTrafficPolicy,
  } = spec;
  return [
    ...(type === 'LoadBalancer' ? [] : [`type: ${type}`]),
    ...Object.entries(annotations).flatMap(describeAnnotation),
    ...(loadBalancerClass === undefined ? [] : [`loadBalancerClass: ${loadBalancerClass}`]),
    ...(loadBalancerIP ? [`loadBalancerIP: ${loadBalancerIP}${NOT_SHARED}`] : []),
    ...(loadBalancerSourceRanges.length > 0
      ? [`loadBalancerSourceRanges: [${loadBalancerSourceRanges.join(', ')}]`]
      : []),
    ...(externalTrafficPolicy === 'Local' ? ['externalTrafficPolicy: Local'] : []),
  ];
}

/** Who can reach a Service, from the fewest clients to the most. `LoadBalancer` is one that is not private. */
export const EXPOSURES = ['private', 'ClusterIP', 'NodePort', 'LoadBalancer'] as const;

/** The index in {@link EXPOSURES}. */
export function exposureOf(service: Service): number {
  const { type } = service.spec;
  if (type === 'LoadBalancer') return EXPOSURES.indexOf(isPrivateLoadBalancer(service) ? 'private' : type);
  return EXPOSURES.indexOf(type === 'NodePort' ? type : 'ClusterIP');
}

/** An assigned private address may be behind NAT, so only the manifest counts. */
function isPrivateLoadBalancer({ metadata: { annotations = {} }, spec }: Service): boolean {
  const ranges = spec.loadBalancerSourceRanges ?? annotations[SOURCE_RANGES]?.split(',') ?? [];
  return (
    isPrivate(reachesOf(annotations, spec)) ||
    PRIVATE_ADDRESS.test(spec.loadBalancerIP ?? '') ||
    (ranges.length > 0 && !ranges.some((range) => range.trim().endsWith('/0')))
  );
}

/** The same settings, or none if nothing suggests that the Service keeps clients out or needs their addresses. */
export function restrictionsOf(service: Service): readonly string[] {
  const {
    metadata: { annotations = {} },
    spec,
  } = service;
  const mayRestrict =
    spec.type !== 'LoadBalancer' ||
    spec.loadBalancerClass !== undefined ||
    spec.externalTrafficPolicy === 'Local' ||
    (spec.loadBalancerSourceRanges ?? []).length > 0 ||
    PRIVATE_ADDRESS.test(spec.loadBalancerIP ?? '') ||
    Object.values(reachesOf(annotations, spec)).some((reach) => reach !== 'public') ||
    Object.entries(annotations).some(
      ([key, value]) =>
        configuresLoadBalancer(key, value) &&
        (suggestsPrivate(key, value) || filtersClients(key) || selectsAddress(key)),
    );
  return mayRestrict ? loadBalancerSettingsOf(service) : [];
}
