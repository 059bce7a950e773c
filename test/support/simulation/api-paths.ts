import { KINDS } from '../../../src/control-plane/apis/kinds.js';

export interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
}

/** An aggregated API that every account may list. */
export const AGGREGATED_GROUP = 'network.example.com';

/** The product's kinds, two of other implementations, of which one restricts access, and an unrelated one. */
export const RESOURCES: readonly Resource[] = [
  ...KINDS.map(({ kind, group, versions: [version = ''], plural }) => ({
    apiVersion: group === '' ? version : `${group}/${version}`,
    kind,
    plural,
  })),
  { apiVersion: 'gateway.envoyproxy.io/v1alpha1', kind: 'SecurityPolicy', plural: 'securitypolicies' },
  { apiVersion: 'kuadrant.io/v1', kind: 'RateLimitPolicy', plural: 'ratelimitpolicies' },
  { apiVersion: `${AGGREGATED_GROUP}/v1`, kind: 'Tier', plural: 'tiers' },
];

/** `name` is empty for a collection, and `namespace` for all namespaces or a cluster-scoped object. */
export interface ApiPath {
  readonly plural: string;
  readonly namespace: string;
  readonly name: string;
  readonly isStatus: boolean;
}

/** The plural is empty for a discovery path. */
export function parsePath(path: string): ApiPath {
  const segments = path.split('/').slice(path.startsWith('/api/') ? 3 : 4);
  const isNamespaced = segments[0] === 'namespaces' && segments.length > 2;
  const [plural = '', name = '', subresource] = segments.slice(isNamespaced ? 2 : 0);
  return {
    plural,
    namespace: isNamespaced ? (segments[1] ?? '') : '',
    name,
    isStatus: subresource === 'status',
  };
}

export function resourceOf(kind: string): Resource {
  const resource = RESOURCES.find((one) => one.kind === kind);
  if (!resource) throw new Error(`unknown kind ${kind}`);
  return resource;
}

export function pathOf(kind: string, namespace = '', name = ''): string {
  const { apiVersion, plural } = resourceOf(kind);
  const root = apiVersion.includes('/') ? 'apis' : 'api';
  return [
    '',
    root,
    apiVersion,
    ...(namespace ? ['namespaces', namespace] : []),
    plural,
    ...(name ? [name] : []),
  ].join('/');
}
