/** The request and the response of the TricksterQuery `diff`: what a namespace may know of its Gateways and classes. */
import type { AllowedRoutes } from '../../control-plane/apis/gateway/listener.js';
import type { GeoDatabase } from '../../shared/ir/geoip.js';

/** What the namespace's live objects and files refer to. The response describes nothing else. */
export interface FactsRequest {
  /** `Gateway/NAMESPACE/NAME` or `ListenerSet/NAMESPACE/NAME` */
  readonly parents: readonly string[];
  /** `GatewayClass/NAME` or `IngressClass/NAME`. `IngressClass/` is the default class. */
  readonly classes: readonly string[];
}

export interface GatewayFacts {
  readonly labels: Readonly<Record<string, string>>;
  /** The annotation with the namespace's hostname grants. */
  readonly grants: string;
  /** Whether the gateway reads the namespace's Secrets. */
  readonly readsSecrets: boolean;
  /** The requested parents in other namespaces that admit the namespace. */
  readonly parents: readonly SharedParent[];
  readonly classes: readonly SharedClass[];
  readonly settings: SharedSettings;
  /** The number of the namespace's routes on each `hostname:port` that it serves alone. */
  readonly exclusiveHosts: Readonly<Record<string, number>>;
  /** Whether the namespace also has routes on other hosts. Their names can be those of another namespace. */
  readonly hasOtherHosts: boolean;
  /** The API groups of other implementations that have policies in the namespace, or without a namespace. */
  readonly foreignGroups: readonly string[];
  /** What affects the namespace's traffic, but is not in this response. */
  readonly withheld: readonly Withheld[];
}

export interface Withheld {
  readonly subject: string;
  readonly reason: string;
}

export interface SharedParent {
  readonly kind: 'Gateway' | 'ListenerSet';
  readonly namespace: string;
  readonly name: string;
  readonly className: string;
  /** Only those that admit the namespace's routes. */
  readonly listeners: readonly SharedListener[];
  readonly admitsListenerSets: boolean;
}

export interface SharedListener {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
  readonly hostname?: string | undefined;
  readonly tlsMode?: string | undefined;
  readonly kinds?: AllowedRoutes['kinds'];
}

export interface SharedClass {
  readonly kind: 'GatewayClass' | 'IngressClass';
  readonly name: string;
  readonly controller: string;
  readonly isDefault: boolean;
  /** In the format of a class's ConfigMap. */
  readonly parameters: Readonly<Record<string, string>>;
}

/** The options of the configuration file that decide whether and how a team's objects are served. */
export interface SharedSettings {
  readonly controllerName: string;
  readonly ingressClass?: string | undefined;
  readonly allowsExternalNames: boolean;
  readonly allowedLocalNetworks: readonly string[];
  readonly maxNamespacePatternSize: number;
  readonly defaults: Readonly<Record<string, string>>;
  readonly ingress: {
    readonly controllers: readonly string[];
    readonly nginxControllers: readonly string[];
    readonly nginxAnnotations: boolean;
    readonly nginxStrict: boolean;
    readonly allowsPassthrough: boolean;
    readonly verifiesAuthUrl: boolean;
    readonly hasFallbackCertificate: boolean;
    readonly httpPort: number;
    readonly httpsPort: number;
  };
  /** By port, or `default`. */
  readonly listeners: Readonly<Record<string, SharedPort>>;
  /** The names that policies can refer to, without their definitions. */
  readonly names: {
    readonly caches: readonly string[];
    readonly negativeCaches: readonly string[];
    readonly tracers: readonly string[];
    readonly healthChecks: readonly string[];
    readonly geoDatabases: readonly GeoDatabase[];
  };
}

interface SharedPort {
  readonly maxRequestBodyBytes: number;
  readonly proxyProtocol: boolean;
  readonly hasTrustedProxies: boolean;
}

export function factsParameters({ parents, classes }: FactsRequest): string {
  return new URLSearchParams([
    ...parents.map((parent): [string, string] => ['parent', parent]),
    ...classes.map((one): [string, string] => ['class', one]),
  ]).toString();
}

export function parseFactsRequest(parameters: URLSearchParams): FactsRequest {
  const distinct = (name: string): readonly string[] => [...new Set(parameters.getAll(name))];
  return { parents: distinct('parent'), classes: distinct('class') };
}
