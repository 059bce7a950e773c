/**
 * The part of `NamespaceView` for `diff -n`. A namespace may know the listeners that admit it, and the listed parameters and
 * options. Of everything else that affects its traffic, it learns only that there is something.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import type { Gateway } from '../../control-plane/apis/gateway/gateway.js';
import type { ListenerSet } from '../../control-plane/apis/gateway/listener-set.js';
import type { Listener } from '../../control-plane/apis/gateway/listener.js';
import { defaultClassOf } from '../../control-plane/apis/ingress/ingress-class.js';
import { GATEWAY_NAMESPACE } from '../../control-plane/apis/ingress/implied-names.js';
import { HOSTS_ANNOTATION } from '../../control-plane/graph/host-grants/grant-annotation.js';
import { allowsNamespace } from '../../control-plane/graph/nodes/attachment.js';
import type { ListenerNode } from '../../control-plane/graph/nodes/listener-node.js';
import { secretScope } from '../../control-plane/secrets/secret-scope.js';
import { configuredNames } from '../../options/configured-names.js';
import type { Options } from '../../options/schema.js';
import { describeObjectKey, isInNamespace, parseObjectKey } from '../../shared/formats/object-keys.js';
import type { Served } from '../diagnostics/diagnostics.js';
import type {
  FactsRequest,
  GatewayFacts,
  SharedClass,
  SharedParent,
  SharedSettings,
  Withheld,
} from './gateway-facts.js';
import { servedHosts } from './served-hosts.js';

type ParameterValues = Readonly<Record<string, string>>;

const SHARED_PARAMETERS: ReadonlySet<string> = new Set([
  ...['routing_mode', 'addressing', 'cross_namespace_paths', 'hostname_grants', 'allow_mixed_routes'],
  ...[
    'cache_name',
    'negative_cache_name',
    'timeout',
    'tracing_name',
    'http3',
    'filters',
    'optional_telemetry',
  ],
  ...['health_mode', 'healthcheck_name', 'load_balancing', 'load_balancing_key', 'slow_start'],
  ...['ejection_consecutive_errors', 'ejection_slower_than', 'ejection_base_time', 'ejection_max_time'],
  ...['ejection_max_percent', 'panic_threshold', 'backend_proxy_protocol'],
  ...['sticky', 'sticky_key', 'sticky_ttl', 'sticky_idle'],
]);
/** They concern only the addresses of Gateways, which `diff -n` does not compare. */
const ADDRESS_PARAMETERS: ReadonlySet<string> = new Set(['address_fallback', 'service_annotations']);

interface Scope {
  readonly namespace: string;
  readonly cluster: ClusterSnapshot;
  readonly options: Options;
}

interface Disclosed<T> {
  readonly shared: T;
  /** Something that affects the namespace was left out. */
  readonly isPartial: boolean;
}

export function sharedFacts(
  namespace: string,
  request: FactsRequest,
  { cluster, configuration }: Served,
  options: Options,
): GatewayFacts {
  const scope = { namespace, cluster, options };
  const parents = request.parents.flatMap((key) => parentOf(key, scope) ?? []);
  const classKeys = new Set([
    ...request.classes,
    ...parents.map(({ shared }) => `GatewayClass/${shared.className}`),
  ]);
  const classes = [...classKeys].flatMap((key) => classOf(key, scope) ?? []);
  const { labels = {}, annotations } = cluster.Namespace.get(namespace)?.metadata ?? {};
  const shared = parents.map((one) => one.shared);
  return {
    labels,
    grants: annotations?.[HOSTS_ANNOTATION] ?? '',
    readsSecrets: secretScope(options.kubernetes, '')?.(cluster.Namespace).has(namespace) ?? true,
    parents: shared,
    classes: classes.map((one) => one.shared),
    settings: settingsOf(options),
    ...hostsOf(configuration, shared, scope),
    withheld: [
      ...withheldOf(parents, ({ kind, namespace: owner, name }) => `${kind}/${owner}/${name}`),
      ...withheldOf(classes, ({ kind, name }) => `${kind}/${name}`),
      ...(isUsedByInstallation(scope)
        ? [{ subject: `namespace ${namespace}`, reason: "the gateway's own configuration uses its objects" }]
        : []),
    ],
  };
}

function withheldOf<T>(all: readonly Disclosed<T>[], keyOf: (shared: T) => string): readonly Withheld[] {
  const keys = new Set(all.filter(({ isPartial }) => isPartial).map(({ shared }) => keyOf(shared)));
  return [...keys].map((key) => ({
    subject: describeObjectKey(key),
    reason: 'it has policies or settings that this namespace may not read, so the comparison lacks them',
  }));
}

/** Undefined alike for a parent that is missing, belongs to another controller, or does not admit the namespace. */
function parentOf(key: string, scope: Scope): Disclosed<SharedParent> | undefined {
  const { parent, gateway } = findParent(key, scope) ?? {};
  if (!parent || !gateway) return undefined;
  const { kind, metadata, spec } = parent;
  const admits = (rule: ListenerNode['namespaces'] | undefined): boolean =>
    rule !== undefined &&
    allowsNamespace(rule, metadata.namespace, scope.namespace, (name) => scope.cluster.Namespace.get(name));
  const listeners = spec.listeners.filter(({ allowedRoutes }) => admits(allowedRoutes.namespaces));
  const admitsListenerSets = parent === gateway && admits(gateway.spec.allowedListeners?.namespaces);
  if (listeners.length === 0 && !admitsListenerSets) return undefined;
  return {
    shared: {
      ...{ kind, namespace: metadata.namespace, name: metadata.name, admitsListenerSets },
      className: gateway.spec.gatewayClassName,
      listeners: listeners.map(({ name, port, protocol, hostname, tls, allowedRoutes }) => ({
        ...{ name, port, protocol, hostname },
        tlsMode: tls?.mode,
        kinds: allowedRoutes.kinds,
      })),
    },
    isPartial:
      hasOwnSettings(gateway, listeners) ||
      hasPolicy(parent, listeners, scope.cluster) ||
      hasPolicy(gateway, [], scope.cluster),
  };
}

function findParent(
  key: string,
  { namespace, cluster, options }: Scope,
): { readonly parent: Gateway | ListenerSet | undefined; readonly gateway: Gateway } | undefined {
  const { kind, namespace: owner, name } = parseObjectKey(key);
  if (owner === namespace) return undefined;
  const set = kind === 'ListenerSet' ? cluster.ListenerSet.get(`${owner}/${name}`) : undefined;
  const ref = set?.spec.parentRef ?? { namespace: owner, name };
  const gateway = cluster.Gateway.get(`${ref.namespace ?? owner}/${ref.name}`);
  if (!gateway) return undefined;
  const controller = cluster.GatewayClass.get(gateway.spec.gatewayClassName)?.spec.controllerName;
  if (controller !== options.kubernetes.controllerName) return undefined;
  return { parent: kind === 'Gateway' ? gateway : set, gateway };
}

/** Client certificates and listener filters are access controls, and a backend certificate is a backend setting. */
function hasOwnSettings({ spec }: Gateway, listeners: readonly Listener[]): boolean {
  const ofListeners = listeners.flatMap(({ filters, tls }) => [filters, tls?.frontendValidation]);
  return [spec.tls, spec.backendTLS, ...ofListeners].some((setting) => setting !== undefined);
}

interface TargetingSpec {
  readonly targetRefs?: readonly {
    readonly kind: string;
    readonly name: string;
    readonly sectionName?: string;
  }[];
  readonly targetSelectors?: readonly { readonly kind: string }[];
  readonly workloadLabels?: object;
}

/** A selector counts by its kind alone, so that the response says nothing about the labels of the parent. */
function hasPolicy(
  { kind, metadata }: Gateway | ListenerSet,
  listeners: readonly Listener[],
  cluster: ClusterSnapshot,
): boolean {
  const sections = new Set([undefined, ...listeners.map(({ name }) => name)]);
  const applies = ({ targetRefs = [], targetSelectors = [], workloadLabels }: TargetingSpec): boolean =>
    workloadLabels !== undefined ||
    targetSelectors.some((selector) => selector.kind === kind) ||
    targetRefs.some(
      (ref) => ref.kind === kind && ref.name === metadata.name && sections.has(ref.sectionName),
    );
  return [
    ...cluster.TricksterTrafficPolicy.values(),
    ...cluster.TricksterCachePolicy.values(),
    ...cluster.XTelemetryPolicy.values(),
    ...(cluster.foreignPolicies ?? []).map((policy) => ({ metadata: policy.metadata, spec: policy })),
  ].some((policy) => policy.metadata.namespace === metadata.namespace && applies(policy.spec));
}

function classOf(key: string, scope: Scope): Disclosed<SharedClass> | undefined {
  const { kind, name } = parseObjectKey(key);
  if (kind === 'IngressClass') return ingressClassOf(name, scope);
  const spec = kind === 'GatewayClass' ? scope.cluster.GatewayClass.get(name)?.spec : undefined;
  if (spec?.controllerName !== scope.options.kubernetes.controllerName) return undefined;
  const { shared: parameters, isPartial } = parametersOf(spec.parametersRef, scope);
  const controller = spec.controllerName;
  return { shared: { kind: 'GatewayClass', name, controller, isDefault: false, parameters }, isPartial };
}

function ingressClassOf(requested: string, scope: Scope): Disclosed<SharedClass> | undefined {
  const { kubernetes, tls } = scope.options;
  const { controllerName, ingress, ingressClass: onlyClass } = kubernetes;
  const defaultName = defaultClassOf(scope.cluster.IngressClass);
  const name = requested === '' ? (defaultName ?? '') : requested;
  // The class that the configuration file names needs no object.
  const implied = name === onlyClass ? { controller: controllerName, parameters: undefined } : undefined;
  const spec = scope.cluster.IngressClass.get(name)?.spec ?? implied;
  if (!spec || ![controllerName, ...ingress.controllers].includes(spec.controller)) return undefined;
  const { shared: parameters, isPartial } = parametersOf(spec.parameters, scope);
  const others = [ingress.nginxConfigMap, ingress.defaultBackendService, tls.defaultCertificate];
  return {
    shared: {
      kind: 'IngressClass',
      name,
      controller: spec.controller,
      isDefault: name === defaultName,
      parameters,
    },
    isPartial: isPartial || others.some((setting) => setting !== undefined),
  };
}

interface ParametersRef {
  readonly name: string;
  readonly namespace?: string;
}

function parametersOf(
  ref: ParametersRef | undefined,
  { cluster, options }: Scope,
): Disclosed<ParameterValues> {
  const configMap = ref && cluster.ConfigMap.get(`${ref.namespace ?? ''}/${ref.name}`);
  const all = { ...options.kubernetes.classParameters, ...configMap?.data };
  const isWithheld = (key: string): boolean => !SHARED_PARAMETERS.has(key) && !ADDRESS_PARAMETERS.has(key);
  return {
    shared: sharedParameters(all),
    isPartial: (ref !== undefined && !configMap) || Object.keys(all).some(isWithheld),
  };
}

function sharedParameters(all: ParameterValues): ParameterValues {
  return Object.fromEntries(Object.entries(all).filter(([key]) => SHARED_PARAMETERS.has(key)));
}

function settingsOf(options: Options): SharedSettings {
  const { controllerName, ingressClass, allowsExternalNames, maxNamespacePatternSize, ingress } =
    options.kubernetes;
  const { controllers, nginxControllers = [], nginxAnnotations, nginxStrict, allowsPassthrough } = ingress;
  const { verifiesAuthUrl, hasFallbackCertificate, httpPort, httpsPort } = ingress;
  const { caches, negativeCaches, tracers, healthChecks, geoDatabases = [] } = configuredNames(options);
  return {
    ...{ controllerName, ingressClass, allowsExternalNames, maxNamespacePatternSize },
    allowedLocalNetworks: options.kubernetes.allowedLocalNetworks,
    defaults: sharedParameters(options.kubernetes.classParameters),
    ingress: {
      ...{ controllers, nginxControllers, nginxAnnotations, nginxStrict, allowsPassthrough },
      ...{ verifiesAuthUrl, hasFallbackCertificate, httpPort, httpsPort },
    },
    listeners: Object.fromEntries(
      Object.entries(options.listeners).map(
        ([port, { maxRequestBodyBytes = -1, proxyProtocol, trustedProxies }]) => [
          port,
          { maxRequestBodyBytes, proxyProtocol, hasTrustedProxies: trustedProxies.length > 0 },
        ],
      ),
    ),
    names: {
      caches: [...caches],
      negativeCaches: [...negativeCaches],
      tracers: [...tracers],
      healthChecks: [...healthChecks],
      geoDatabases,
    },
  };
}

/** Only the hostnames and listeners that the namespace already knows are named. */
function hostsOf(
  configuration: Served['configuration'],
  parents: readonly SharedParent[],
  scope: Scope,
): Pick<GatewayFacts, 'exclusiveHosts' | 'hasOtherHosts'> {
  const { namespace, cluster } = scope;
  const grants = cluster.Namespace.get(namespace)?.metadata.annotations?.[HOSTS_ANNOTATION] ?? '';
  const hostnames = new Set([
    '',
    ...grants.split(/[\s,]+/),
    ...ownHostnames(scope),
    ...parents.flatMap(({ listeners }) => listeners.map(({ hostname }) => hostname)),
  ]);
  const sharedListeners = new Set(
    parents.flatMap((one) =>
      one.listeners.map(({ name }) => `${one.kind}/${one.namespace}/${one.name}/${name}`),
    ),
  );
  const isKnown = (listener: string): boolean =>
    sharedListeners.has(listener) ||
    [namespace, GATEWAY_NAMESPACE].some((one) => isInNamespace(listener, one));
  const hosts = servedHosts(namespace, configuration);
  const exclusive = hosts.filter(
    ({ hostname, listener, isShared }) => !isShared && hostnames.has(hostname) && isKnown(listener),
  );
  // Gateways on one address share a host, so it is listed for their listeners too.
  const named = new Set(exclusive.map(({ hostname, port }) => `${hostname}:${port}`));
  return {
    exclusiveHosts: [...new Set(exclusive.map(({ label }) => label))].sort(),
    hasOtherHosts: hosts.some(
      ({ hostname, port, isShared }) => isShared || !named.has(`${hostname}:${port}`),
    ),
  };
}

function ownHostnames({ namespace, cluster }: Scope): readonly (string | undefined)[] {
  const own = <T>(objects: ReadonlyMap<string, T>): readonly T[] =>
    [...objects].flatMap(([key, object]) => (key.startsWith(`${namespace}/`) ? [object] : []));
  return [
    ...ROUTE_KINDS.flatMap((kind) => own<{ readonly spec: object }>(cluster[kind])).flatMap(({ spec }) =>
      'hostnames' in spec && Array.isArray(spec.hostnames) ? spec.hostnames.map(String) : [],
    ),
    ...[...own(cluster.Gateway), ...own(cluster.ListenerSet)].flatMap(({ spec }) =>
      spec.listeners.map(({ hostname }) => hostname),
    ),
    ...own(cluster.Ingress).flatMap(({ spec }) => spec.rules?.map(({ host }) => host) ?? []),
  ];
}

/** A change of such an object affects the traffic of other namespaces, without a ReferenceGrant. */
function isUsedByInstallation({ namespace, cluster, options }: Scope): boolean {
  const { sharedServices, ingress } = options.kubernetes;
  const { nginxConfigMap, defaultBackendService, tcpServicesConfigMap, udpServicesConfigMap } = ingress;
  const keys = [
    ...sharedServices,
    nginxConfigMap,
    defaultBackendService,
    tcpServicesConfigMap,
    udpServicesConfigMap,
  ];
  const refs = [
    ...[...cluster.GatewayClass.values()].map(({ spec }) => spec.parametersRef),
    ...[...cluster.IngressClass.values()].map(({ spec }) => spec.parameters),
  ];
  return (
    keys.some((key) => key?.startsWith(`${namespace}/`)) || refs.some((ref) => ref?.namespace === namespace)
  );
}
