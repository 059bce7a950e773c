/**
 * The part of `NamespaceView` for `diff -n`. A namespace may know the listeners that admit it, and the listed parameters and
 * options. Of everything else that affects its traffic, it learns only that there is something.
 */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { groupOfVersion, WITHOUT_KONG } from '../../control-plane/apis/foreign-policy.js';
import type { Gateway } from '../../control-plane/apis/gateway/gateway.js';
import type { ListenerSet } from '../../control-plane/apis/gateway/listener-set.js';
import type { Listener } from '../../control-plane/apis/gateway/listener.js';
import { defaultClassOf } from '../../control-plane/apis/ingress/ingress-class.js';
import { HOSTS_ANNOTATION } from '../../control-plane/graph/host-grants/grant-annotation.js';
import { allowsNamespace } from '../../control-plane/graph/nodes/attachment.js';
import type { ListenerNode } from '../../control-plane/graph/nodes/listener-node.js';
import { readFlag } from '../../control-plane/ingress/annotations/annotation-reader.js';
import { nginxDefaults, type NginxDefaults } from '../../control-plane/ingress/nginx-defaults.js';
import { secretScope } from '../../control-plane/secrets/secret-scope.js';
import { configuredNames } from '../../options/configured-names.js';
import type { Options } from '../../options/schema.js';
import { describeObjectKey, parseObjectKey } from '../../shared/formats/object-keys.js';
import type { Served } from '../diagnostics/diagnostics.js';
import type {
  FactsRequest,
  GatewayFacts,
  SharedClass,
  SharedParent,
  SharedSettings,
  Withheld,
} from './gateway-facts.js';
import { exclusiveHosts } from './served-hosts.js';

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
  served: Served,
  options: Options,
): GatewayFacts {
  const { cluster } = served;
  const scope = { namespace, cluster, options };
  const parents = request.parents.flatMap((key) => parentOf(key, scope) ?? []);
  const classKeys = new Set([
    ...request.classes,
    ...parents.map(({ shared }) => `GatewayClass/${shared.className}`),
  ]);
  const classes = [...classKeys].flatMap((key) => classOf(key, scope) ?? []);
  const { labels = {}, annotations } = cluster.Namespace.get(namespace)?.metadata ?? {};
  const shared = parents.map((one) => one.shared);
  const admitting = shared.flatMap((one) =>
    one.listeners.map(({ name }) => `${one.kind}/${one.namespace}/${one.name}/${name}`),
  );
  const foreign = (cluster.foreignPolicies ?? []).filter(
    (one) => one !== WITHOUT_KONG && [namespace, ''].includes(one.metadata.namespace),
  );
  return {
    labels,
    grants: annotations?.[HOSTS_ANNOTATION] ?? '',
    readsSecrets: secretScope(options.kubernetes, '')?.(cluster.Namespace).has(namespace) ?? true,
    parents: shared,
    classes: classes.map((one) => one.shared),
    settings: settingsOf(options),
    ...exclusiveHosts(namespace, served, new Set(admitting)),
    foreignGroups: [...new Set(foreign.map(({ apiVersion }) => groupOfVersion(apiVersion)))].sort(),
    withheld: [
      ...withheldOf(parents, ({ kind, namespace: owner, name }) => `${kind}/${owner}/${name}`),
      ...withheldOf(classes, ({ kind, name }) => `${kind}/${name}`),
      ...(isUsedByOthers(scope)
        ? [
            {
              subject: `namespace ${namespace}`,
              reason:
                "the gateway's configuration or another namespace uses its objects, and that traffic was not compared",
            },
          ]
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
  const others = [ingress.defaultBackendService, tls.defaultCertificate];
  const nginx = ingress.nginxConfigMap === undefined ? {} : nginxSettingsOf(scope);
  return {
    shared: {
      kind: 'IngressClass',
      name,
      controller: spec.controller,
      isDefault: name === defaultName,
      parameters,
    },
    isPartial:
      isPartial || !nginx || Object.keys(nginx).length > 0 || others.some((setting) => setting !== undefined),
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

/** The keys of the ingress-nginx ConfigMap that have an effect. Undefined without that ConfigMap. */
function nginxSettingsOf({ cluster, options }: Scope): NginxDefaults['values'] {
  return nginxDefaults(options.kubernetes.ingress.nginxConfigMap ?? '', cluster.ConfigMap).values;
}

/** Finds the references that need no ReferenceGrant. A change of their target affects the traffic of other namespaces. */
function isUsedByOthers(scope: Scope): boolean {
  const { namespace, cluster, options } = scope;
  const { sharedServices, ownService, ingress } = options.kubernetes;
  const certificate = options.tls.defaultCertificate;
  const configMaps = [
    ...[ingress.nginxConfigMap, ingress.tcpServicesConfigMap, ingress.udpServicesConfigMap],
    ...[
      ...[...cluster.GatewayClass.values()].map(({ spec }) => spec.parametersRef),
      ...[...cluster.IngressClass.values()].map(({ spec }) => spec.parameters),
    ].map((ref) => ref && `${ref.namespace ?? ''}/${ref.name}`),
  ];
  const isOpen = readFlag(nginxSettingsOf(scope)?.['allow-cross-namespace-resources'] ?? '') === true;
  const texts = [
    ...[...sharedServices, ownService, ingress.defaultBackendService, ...configMaps],
    certificate && 'secret' in certificate ? certificate.secret : undefined,
    ...configMaps.flatMap((key) => Object.values(cluster.ConfigMap.get(key ?? '')?.data ?? {})),
    ...(isOpen ? [...cluster.Ingress.values()] : [])
      .filter(({ metadata }) => metadata.namespace !== namespace)
      .flatMap(({ metadata }) => Object.values(metadata.annotations ?? {})),
  ];
  // `shop/users`, or the host of a Service, as in `http://login.shop/` and `login.shop.svc`.
  const reference = new RegExp(String.raw`^\s*${namespace}/|\.${namespace}(?:\.svc|(?![\w.-]))`, 'i');
  return texts.some((text) => reference.test(text ?? ''));
}
