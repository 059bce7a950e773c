/** Reads the policies of other Gateway API implementations, as far as needed to tell what they protect. */

import { isRecord, recordOf, recordsOf } from '../../shared/util/is-record.js';
import { BACKEND_CONFIG } from './backend-config.js';
import { GATEWAY_GROUP } from './groups.js';
import type { LabelSelector } from './label-selector.js';
import type { KubernetesObject } from './meta.js';
import { isHarmlessPlugin, isHttpOnlyPlugin, isKongPluginKind, KONG_GROUP, KONG_PLURALS } from './kong.js';

export interface ForeignPolicy extends KubernetesObject {
  readonly metadata: { readonly namespace: string; readonly name: string };
  /** Set if the policy is an annotation of the Ingress or route that `metadata` names. */
  readonly annotation?: string;
  /** Set if that annotation is on one of its Services. */
  readonly service?: string;
  /** The plugins of Kong that the annotation lists. */
  readonly plugins?: readonly string[];
  /** In the namespace of the policy. */
  readonly targetRefs: readonly ForeignTargetRef[];
  readonly targetSelectors: readonly ForeignTargetSelector[];
  /** Istio's `selector`: labels of the pods of a gateway. Empty selects every pod. */
  readonly workloadLabels?: Readonly<Record<string, string>>;
  /** Set if the policy restricts access. A `deny-list` allows all clients but the listed ones. */
  readonly restriction?: 'allow-list' | 'deny-list';
  /** Set if its own implementation applies the restriction only to HTTP. */
  readonly isHttpOnly?: true;
}

interface ForeignTargetRef {
  readonly kind: string;
  readonly name: string;
  readonly sectionName?: string;
  /** The only rule that it applies to, in a route that an Ingress implies. */
  readonly ruleIndex?: number;
}

export interface ForeignTargetSelector {
  readonly kind: string;
  readonly selector: LabelSelector;
  /** Set if it also selects in other namespaces, as far as their ReferenceGrants allow. */
  readonly namespaces?: LabelSelector;
}

type Fields = Readonly<Record<string, unknown>>;
type Classify = (spec: Fields) => ForeignPolicy['restriction'];

/** The kinds that the gateway's role lets it watch, as `plural.group`. */
export const FOREIGN_POLICY_RESOURCES: readonly string[] = Object.entries({
  'gateway.envoyproxy.io': [
    'securitypolicies',
    'clienttrafficpolicies',
    'backendtrafficpolicies',
    'envoyextensionpolicies',
  ],
  'security.istio.io': ['authorizationpolicies', 'requestauthentications'],
  'kuadrant.io': ['authpolicies', 'ratelimitpolicies', 'tokenratelimitpolicies'],
  'gateway.nginx.org': ['clientsettingspolicies', 'ratelimitpolicies', 'snippetspolicies'],
  'gateway.kgateway.dev': ['trafficpolicies'],
  'networking.gke.io': ['gcpgatewaypolicies', 'gcpbackendpolicies', 'gcpauthzpolicies'],
  'cloud.google.com': ['backendconfigs'],
  [KONG_GROUP]: KONG_PLURALS,
  'application-networking.k8s.aws': ['iamauthpolicies'],
}).flatMap(([group, plurals]) => plurals.map((plural) => `${plural}.${group}`));

/** Listed among the policies of a cluster that is known to lack Kong's CRDs, so that no annotation can name a plugin. */
export const WITHOUT_KONG: ForeignPolicy = {
  apiVersion: `${KONG_GROUP}/v1`,
  kind: 'NotInstalled',
  metadata: { namespace: '', name: '' },
  targetRefs: [],
  targetSelectors: [],
};

/** These have no targets. They only tell what Kong's annotations mean. */
export function isOfKong({ apiVersion }: Pick<ForeignPolicy, 'apiVersion'>): boolean {
  return groupOfVersion(apiVersion) === KONG_GROUP;
}

/** Only those that restrict access are read. */
export function isBackendConfig({ apiVersion, kind }: Pick<ForeignPolicy, 'apiVersion' | 'kind'>): boolean {
  return `${kind}.${groupOfVersion(apiVersion)}` === BACKEND_CONFIG;
}

/** The fields of a SecurityPolicy that restrict nothing. Any other may, including those of future versions. */
const UNRESTRICTING = new Set(['targetRef', 'targetRefs', 'targetSelectors', 'mergeType', 'cors']);
const KGATEWAY_RESTRICTING = ['extAuth', 'jwt', 'jwtAuth', 'basicAuth', 'apiKeyAuth', 'oauth2', 'rbac'];
const ISTIO_AUTHORIZATION = 'AuthorizationPolicy.security.istio.io';
const GKE_AUTHORIZATION = 'GCPAuthzPolicy.networking.gke.io';

/** By `Kind.group`. */
const RESTRICTIONS = new Map<string, Classify>([
  [
    'SecurityPolicy.gateway.envoyproxy.io',
    (spec) => {
      const fields = Object.keys(spec).filter((field) => !UNRESTRICTING.has(field));
      if (fields.length === 0) return undefined;
      return fields.join() === 'authorization' && recordOf(spec['authorization'])['defaultAction'] === 'Allow'
        ? 'deny-list'
        : 'allow-list';
    },
  ],
  [
    'ClientTrafficPolicy.gateway.envoyproxy.io',
    ({ tls }) => {
      const { clientValidation } = recordOf(tls);
      if (!isRecord(clientValidation)) return undefined;
      const { optional, mode = optional === true ? 'VerifyIfGiven' : 'RequireAndVerify' } = clientValidation;
      return mode === 'VerifyIfGiven' || mode === 'Request' ? undefined : 'allow-list';
    },
  ],
  [
    ISTIO_AUTHORIZATION,
    ({ action = 'ALLOW', rules }) => {
      if (action === 'DENY') return 'deny-list';
      const allowsAll = action === 'ALLOW' && recordsOf(rules).some((rule) => Object.keys(rule).length === 0);
      return action === 'AUDIT' || allowsAll ? undefined : 'allow-list';
    },
  ],
  [
    'TrafficPolicy.gateway.kgateway.dev',
    (spec) =>
      KGATEWAY_RESTRICTING.some((field) => isRecord(spec[field]) && !('disable' in spec[field]))
        ? 'allow-list'
        : undefined,
  ],
  [
    'GCPBackendPolicy.networking.gke.io',
    (spec) => {
      const { iap, securityPolicy } = recordOf(spec['default']);
      return googleRestriction(iap, securityPolicy);
    },
  ],
  [BACKEND_CONFIG, ({ iap, securityPolicy }) => googleRestriction(iap, recordOf(securityPolicy)['name'])],
  [GKE_AUTHORIZATION, ({ action }) => (action === 'DENY' ? 'deny-list' : 'allow-list')],
  ['AuthPolicy.kuadrant.io', () => 'allow-list'],
  ['IAMAuthPolicy.application-networking.k8s.aws', () => 'allow-list'],
]);

/** Identity-Aware Proxy, or the name of a policy of Cloud Armor. */
function googleRestriction(iap: unknown, securityPolicy: unknown): ForeignPolicy['restriction'] {
  const hasLogin = isRecord(iap) && iap['enabled'] !== false;
  return hasLogin || (securityPolicy ?? '') !== '' ? 'allow-list' : undefined;
}

const ENVOY_LOGINS = new Set(['apiKeyAuth', 'basicAuth', 'extAuth', 'jwt', 'oidc']);

/** Any other restriction may also cover TCP, such as the `authorization` of Envoy Gateway and Istio. */
function isHttpOnly(type: string, spec: Fields): boolean {
  if (type === 'SecurityPolicy.gateway.envoyproxy.io')
    return Object.keys(spec).every((field) => UNRESTRICTING.has(field) || ENVOY_LOGINS.has(field));
  if (type === GKE_AUTHORIZATION) return spec['enforcementLevel'] !== 'L4';
  return [
    BACKEND_CONFIG,
    'GCPBackendPolicy.networking.gke.io',
    'TrafficPolicy.gateway.kgateway.dev',
    'AuthPolicy.kuadrant.io',
  ].includes(type);
}

/** Whether objects of a kind can close a route. */
export function canRestrict(kind: string, group: string): boolean {
  return isKongPluginKind(kind, group) || RESTRICTIONS.has(`${kind}.${group}`);
}

export function hasRestrictingKind(group: string): boolean {
  return (
    group === KONG_GROUP ||
    [...RESTRICTIONS.keys()].some((type) => type.slice(type.indexOf('.') + 1) === group)
  );
}

/** Undefined for an object that targets nothing of the Gateway API, unless it is a plugin of Kong or a BackendConfig that restricts access. */
export function readForeignPolicy(raw: unknown): ForeignPolicy | undefined {
  const { apiVersion, kind, metadata, spec: given } = recordOf(raw);
  const { name, namespace = 'default' } = recordOf(metadata);
  if (
    typeof apiVersion !== 'string' ||
    typeof kind !== 'string' ||
    typeof name !== 'string' ||
    typeof namespace !== 'string'
  )
    return undefined;
  const object = {
    apiVersion,
    kind,
    metadata: { namespace: kind === 'KongClusterPlugin' ? '' : namespace, name },
  };
  if (!isKongPluginKind(kind, groupOfVersion(apiVersion))) return withTargets(object, recordOf(given));
  const plugin = { ...object, targetRefs: [], targetSelectors: [] };
  if (isHarmlessPlugin(recordOf(raw))) return plugin;
  return {
    ...plugin,
    restriction: 'allow-list',
    ...(isHttpOnlyPlugin(recordOf(raw)) && { isHttpOnly: true }),
  };
}

function withTargets(
  { apiVersion, kind, metadata }: Pick<ForeignPolicy, 'apiVersion' | 'kind' | 'metadata'>,
  spec: Fields,
): ForeignPolicy | undefined {
  const type = `${kind}.${groupOfVersion(apiVersion)}`;
  const refs = recordsOf([spec['targetRef'], spec['targetRefs']].flat());
  const targetRefs = refs.flatMap((ref) => toTargetRef(ref, metadata.namespace));
  const targetSelectors = recordsOf(spec['targetSelectors']).flatMap(toTargetSelector);
  const selectsPods = type === ISTIO_AUTHORIZATION && refs.length === 0;
  const restriction = RESTRICTIONS.get(type)?.(spec);
  const isNamedByService = type === BACKEND_CONFIG && restriction !== undefined;
  if (targetRefs.length + targetSelectors.length === 0 && !selectsPods && !isNamedByService) return undefined;
  return {
    apiVersion,
    kind,
    metadata,
    targetRefs,
    targetSelectors,
    ...(selectsPods && { workloadLabels: textsOf(recordOf(spec['selector'])['matchLabels']) }),
    ...(restriction && { restriction }),
    ...(restriction && isHttpOnly(type, spec) && { isHttpOnly: true }),
  };
}

/** Whether a policy concerns routes of this kind at all. */
export function coversKind({ isHttpOnly: needsHttp }: ForeignPolicy, routeKind: string): boolean {
  return needsHttp !== true || routeKind === 'HTTPRoute' || routeKind === 'GRPCRoute';
}

/** Whether an object belongs to Envoy Gateway or Traefik, whose kinds `migrate` converts. */
export function isConvertedGroup(apiVersion: string): boolean {
  return ['gateway.envoyproxy.io', 'traefik.io', 'traefik.containo.us'].includes(groupOfVersion(apiVersion));
}

export function groupOfVersion(apiVersion: string): string {
  return apiVersion.slice(0, Math.max(apiVersion.indexOf('/'), 0));
}

/** Such as `SecurityPolicy shop/login of gateway.envoyproxy.io`. It is unique, so it is also the key of the policy. */
export function describeForeignPolicy(policy: ForeignPolicy): string {
  const { apiVersion, kind, metadata, annotation } = policy;
  if (annotation !== undefined)
    return `The ${describeAnnotation(policy)} of ${kind} ${metadata.namespace}/${metadata.name}`;
  return `${kind} ${metadata.namespace}/${metadata.name} of ${groupOfVersion(apiVersion)}`;
}

/** Such as `annotation konghq.com/plugins (login) on Service cart`. */
export function describeAnnotation({ annotation = '', plugins, service }: ForeignPolicy): string {
  const place = service === undefined ? '' : ` on Service ${service}`;
  return `annotation ${annotation}${plugins ? ` (${plugins.join(', ')})` : ''}${place}`;
}

/** A reference to another namespace is ignored. It would let one team close the routes of another. */
function toTargetRef(
  { group, kind, name, namespace, sectionName }: Fields,
  own: string,
): readonly ForeignTargetRef[] {
  const isKnown = kind === 'Service' || kind === 'Ingress' || (group ?? GATEWAY_GROUP) === GATEWAY_GROUP;
  if (!isKnown || typeof kind !== 'string' || typeof name !== 'string' || (namespace ?? own) !== own)
    return [];
  return [{ kind, name, ...(typeof sectionName === 'string' && { sectionName }) }];
}

function toTargetSelector(given: Fields): readonly ForeignTargetSelector[] {
  const { group = GATEWAY_GROUP, kind } = given;
  if (group !== GATEWAY_GROUP || typeof kind !== 'string') return [];
  const { from = 'Same', selector } = recordOf(given['namespaces']);
  return [
    {
      kind,
      selector: toLabelSelector(given),
      ...(from !== 'Same' && { namespaces: toLabelSelector(recordOf(selector)) }),
    },
  ];
}

function toLabelSelector({ matchLabels, matchExpressions }: Fields): LabelSelector {
  return {
    matchLabels: textsOf(matchLabels),
    matchExpressions: recordsOf(matchExpressions).map(({ key, operator, values }) => ({
      key: String(key),
      operator: String(operator),
      values: Array.isArray(values) ? values.map(String) : [],
    })),
  };
}

function textsOf(value: unknown): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(recordOf(value)).map(([key, text]) => [key, String(text)]));
}
