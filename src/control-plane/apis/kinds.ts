import type { TSchema } from '@sinclair/typebox';

import * as core from './core/index.js';
import * as api from './gateway/index.js';
import {
  GATEWAY_EXPERIMENTAL_GROUP,
  GATEWAY_GROUP,
  INGRESS_GROUP,
  TRICKSTER_GROUP,
  CERTIFICATES_GROUP,
} from './groups.js';
import * as ingress from './ingress/index.js';
import { AddressPoolSchema } from './infra/address-pool.js';
import { CachePurgeSchema } from './infra/cache-purge.js';
import { TricksterQuerySchema } from './infra/trickster-query.js';
import {
  TRAFFIC_POLICY_TARGETS,
  TricksterTrafficPolicySchema,
} from './policy/traffic/trickster-traffic-policy.js';
import { CACHE_POLICY_TARGETS, TricksterCachePolicySchema } from './policy/trickster-cache-policy.js';
import { TricksterFilterSchema } from './policy/trickster-filter.js';
import { createParser, type Parser } from './parser.js';
import { addressRanges } from './rules/address-pool.js';
import { distinctTargets, oneTrustAnchor, subjectAltNameFields } from './rules/backend-tls-policy.js';
import { retryIntervals, trafficSession } from './rules/backend-traffic-policy.js';
import { somethingToPurge } from './rules/cache-purge.js';
import * as coreRules from './rules/core.js';
import { gatewayAddresses, infrastructureKeys } from './rules/gateway.js';
import { grpcRules } from './rules/grpc-route.js';
import { httpRules } from './rules/http-route.js';
import { ingressPaths } from './rules/ingress.js';
import { listenerRules } from './rules/listeners.js';
import { backendPorts, boundedMatches, distinctParents, uniqueRuleNames } from './rules/routes.js';
import { usableTargets } from './rules/policy-targets.js';
import type { Rule } from './rules/rule.js';
import { hostnamesAreNames } from './rules/tls-route.js';
import {
  crossOriginHeaders,
  headerOperations,
  listsOfChoices,
  sessionTimes,
  settingsGivenOnce,
  statusCodes,
} from './rules/trickster-cache-policy.js';
import { trafficPolicyProblems } from './rules/trickster-traffic-policy.js';
import type { Described } from './schema.js';
import type { Shown } from './validation/describe-error.js';

interface Definition<S extends TSchema> {
  readonly group: string;
  /** Preferred first; the first that the API server serves is used. */
  readonly versions: readonly string[];
  readonly plural: string;
  readonly namespaced: boolean;
  /** The gateway does not start without this kind. Other kinds are watched once their CRD is installed. */
  readonly required: boolean;
  /**
   * Without permission to read it, the kind is treated as empty, so a new kind does not stop pods that start
   * before the new role is applied.
   */
  readonly mayBeForbidden?: boolean;
  readonly schema: S;
  readonly parser: Parser<Described<S>>;
}

/**
 * Every kind that is read. Everything that must exist once for each kind is made from this list; besides a row here
 * a kind has a schema and a reconciler.
 */
export const DEFINITIONS = {
  GatewayClass: gateway('gatewayclasses', api.GatewayClassSchema, {
    versions: ['v1', 'v1beta1'],
    namespaced: false,
    required: true,
  }),
  Gateway: gateway('gateways', api.GatewaySchema, {
    versions: ['v1', 'v1beta1'],
    required: true,
    rules: [listenerRules, gatewayAddresses, infrastructureKeys],
  }),
  ListenerSet: gateway('listenersets', api.ListenerSetSchema, { rules: [listenerRules] }),
  HTTPRoute: gateway('httproutes', api.HttpRouteSchema, {
    versions: ['v1', 'v1beta1'],
    required: true,
    rules: [distinctParents, uniqueRuleNames, boundedMatches, backendPorts, httpRules],
  }),
  GRPCRoute: gateway('grpcroutes', api.GrpcRouteSchema, {
    rules: [distinctParents, uniqueRuleNames, boundedMatches, backendPorts, grpcRules],
  }),
  TLSRoute: gateway('tlsroutes', api.TlsRouteSchema, {
    versions: ['v1', 'v1alpha3', 'v1alpha2'],
    rules: [distinctParents, backendPorts, hostnamesAreNames],
  }),
  TCPRoute: gateway('tcproutes', api.TcpRouteSchema, {
    versions: ['v1', 'v1alpha2'],
    rules: [distinctParents, backendPorts],
  }),
  UDPRoute: gateway('udproutes', api.UdpRouteSchema, {
    versions: ['v1', 'v1alpha2'],
    rules: [distinctParents, backendPorts],
  }),
  ReferenceGrant: gateway('referencegrants', api.ReferenceGrantSchema, { versions: ['v1', 'v1beta1'] }),
  BackendTLSPolicy: gateway('backendtlspolicies', api.BackendTlsPolicySchema, {
    versions: ['v1', 'v1alpha3'],
    rules: [distinctTargets, oneTrustAnchor, subjectAltNameFields],
  }),
  XBackendTrafficPolicy: define('xbackendtrafficpolicies', api.BackendTrafficPolicySchema, {
    group: GATEWAY_EXPERIMENTAL_GROUP,
    versions: ['v1alpha1'],
    rules: [retryIntervals, trafficSession],
  }),
  XBackend: define('xbackends', api.BackendSchema, {
    group: GATEWAY_EXPERIMENTAL_GROUP,
    versions: ['v1alpha1'],
    mayBeForbidden: true,
  }),
  XTelemetryPolicy: define('xtelemetrypolicies', api.TelemetryPolicySchema, {
    group: GATEWAY_EXPERIMENTAL_GROUP,
    versions: ['v1alpha1'],
    mayBeForbidden: true,
  }),
  TricksterCachePolicy: define('trickstercachepolicies', TricksterCachePolicySchema, {
    group: TRICKSTER_GROUP,
    versions: ['v1alpha1'],
    rules: [
      usableTargets(CACHE_POLICY_TARGETS),
      headerOperations,
      sessionTimes,
      settingsGivenOnce,
      listsOfChoices,
      statusCodes,
      crossOriginHeaders,
    ],
  }),
  TricksterTrafficPolicy: define('trickstertrafficpolicies', TricksterTrafficPolicySchema, {
    group: TRICKSTER_GROUP,
    versions: ['v1alpha1'],
    rules: [usableTargets(TRAFFIC_POLICY_TARGETS), trafficPolicyProblems],
  }),
  TricksterFilter: define('tricksterfilters', TricksterFilterSchema, {
    group: TRICKSTER_GROUP,
    versions: ['v1alpha1'],
    mayBeForbidden: true,
  }),
  AddressPool: define('addresspools', AddressPoolSchema, {
    group: TRICKSTER_GROUP,
    versions: ['v1alpha1'],
    namespaced: false,
    rules: [addressRanges],
  }),
  CachePurge: define('cachepurges', CachePurgeSchema, {
    group: TRICKSTER_GROUP,
    versions: ['v1alpha1'],
    rules: [somethingToPurge],
  }),
  TricksterQuery: define('tricksterqueries', TricksterQuerySchema, {
    group: TRICKSTER_GROUP,
    versions: ['v1alpha1'],
    mayBeForbidden: true,
  }),
  IngressClass: builtIn('ingressclasses', ingress.IngressClassSchema, {
    group: INGRESS_GROUP,
    namespaced: false,
    required: false,
    mayBeForbidden: true,
  }),
  Ingress: builtIn('ingresses', ingress.IngressSchema, {
    group: INGRESS_GROUP,
    required: false,
    mayBeForbidden: true,
    rules: [ingressPaths],
    trim: ingress.withoutToolAnnotations,
  }),
  Service: builtIn('services', core.ServiceSchema, {
    rules: [coreRules.nameIsLabel, coreRules.servicePorts],
    trim: core.withRelevantAnnotations,
  }),
  EndpointSlice: builtIn('endpointslices', core.EndpointSliceSchema, {
    group: 'discovery.k8s.io',
    rules: [coreRules.endpointAddresses, coreRules.sliceOfService],
  }),
  Secret: builtIn('secrets', core.SecretSchema, { rules: [coreRules.secretData], shown: 'no-values' }),
  ConfigMap: builtIn('configmaps', core.ConfigMapSchema, { rules: [coreRules.configMapData] }),
  ClusterTrustBundle: define('clustertrustbundles', core.ClusterTrustBundleSchema, {
    group: CERTIFICATES_GROUP,
    versions: ['v1', 'v1beta1', 'v1alpha1'],
    namespaced: false,
    mayBeForbidden: true,
  }),
  Namespace: builtIn('namespaces', core.NamespaceSchema, {
    namespaced: false,
    rules: [coreRules.nameIsLabel],
  }),
} as const;

export type Kind = keyof typeof DEFINITIONS;

/** What the API server calls a kind. */
export interface KindDescription extends Pick<
  Definition<TSchema>,
  'group' | 'versions' | 'plural' | 'namespaced' | 'required' | 'mayBeForbidden'
> {
  readonly kind: Kind;
}

const NAMES = Object.keys(DEFINITIONS) as readonly Kind[];

export const KINDS: readonly KindDescription[] = NAMES.map((kind) => ({ kind, ...DEFINITIONS[kind] }));

/** Makes what must exist once for each kind. */
export function byKind<V>(create: (kind: Kind) => V): Readonly<Record<Kind, V>> {
  return Object.fromEntries(NAMES.map((kind) => [kind, create(kind)])) as Record<Kind, V>;
}

interface Features<S extends TSchema> extends Partial<Omit<Definition<S>, 'plural' | 'schema' | 'parser'>> {
  /** The rules that its API imposes beyond the schema. They apply only to objects from files. */
  readonly rules?: readonly Rule<Described<S>>[];
  /** Whether messages may show values of its fields. */
  readonly shown?: Shown;
  /** Drops what the schema keeps but this object does not need. */
  readonly trim?: (object: Described<S>) => Described<S>;
}

function define<S extends TSchema>(
  plural: string,
  schema: S,
  { rules = [], shown = 'values', trim, ...features }: Features<S> & Pick<Definition<S>, 'group'>,
): Definition<S> {
  const parser = createParser(schema, rules, shown, trim);
  return { plural, schema, parser, versions: ['v1'], namespaced: true, required: false, ...features };
}

function gateway<S extends TSchema>(plural: string, schema: S, features: Features<S> = {}): Definition<S> {
  return define(plural, schema, { group: GATEWAY_GROUP, ...features });
}

/** Kinds that every API server has. */
function builtIn<S extends TSchema>(plural: string, schema: S, features: Features<S>): Definition<S> {
  return define(plural, schema, { group: '', required: true, ...features });
}

export function isGatewayApi(kind: Kind): boolean {
  const { group } = DEFINITIONS[kind];
  return group === GATEWAY_GROUP || group === GATEWAY_EXPERIMENTAL_GROUP;
}
