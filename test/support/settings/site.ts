/** A site is one Gateway, one Ingress and one Service with every kind of traffic. Hundreds share a gateway, each at its own address. */
import * as k8s from '../manifests.js';
import { type Pod, POD_ADDRESSES } from './pods.js';
import { isStream, type Kind, type ListenerName, listenerOf } from './traffic-kinds.js';

export const NAMESPACE = 'shop';
export const SHARED_CLASS = 'edge';
export const GATEWAY_ADDRESSES = '127.77.0.0/16';

export type Ports = Readonly<Record<ListenerName | 'spare' | 'pod' | 'silent', number>> & {
  /** The numbers of a Service's ports. The pod at the cluster IP listens on them. */
  readonly services: readonly number[];
};

/** Where a setting is attached. `gateway` includes the Ingress, and `parent` is the Gateway of a ListenerSet. */
export type Place =
  'class' | 'gateway' | 'parent' | 'set' | 'listener' | 'route' | 'rule' | 'selector' | 'service' | 'port';

type Fields = Record<string, unknown>;

interface BackendRef {
  name: string;
  port: number;
  weight?: number;
}

export interface Route {
  /** Also the name of its port in the Service. */
  readonly role: string;
  readonly type: string;
  name: string;
  listeners: readonly string[];
  readonly hostnames?: string[];
  readonly rules: [Fields & { backendRefs?: BackendRef[] }, ...Fields[]];
}

export interface SiteOptions {
  readonly kinds: readonly Kind[];
  /** Gives each kind its own route and Service port, so that they share no endpoint state. */
  readonly isSplit?: boolean;
  readonly isInListenerSet?: boolean;
}

export function object(type: string, name: string, spec?: object, metadata?: object): k8s.Manifest {
  return k8s.manifest(type, `${NAMESPACE}/${name}`, spec, metadata);
}

export function classObjects(name: string, parameters: object = {}): readonly object[] {
  const reference = { kind: 'ConfigMap', name: `class-${name}`, namespace: NAMESPACE };
  return [
    k8s.configMap(`${NAMESPACE}/${reference.name}`, {
      filters: 'true',
      optional_telemetry: 'true',
      ...parameters,
    }),
    k8s.gatewayClass(name, { parametersRef: { group: '', ...reference } }),
    k8s.manifest('IngressClass', name, {
      controller: 'trickstercache.org/gateway-controller',
      parameters: { ...reference, scope: 'Namespace' },
    }),
  ];
}

/** Tests edit the fields, and `objects` turns them into manifests. */
export class Site {
  readonly name: string;
  readonly address: string;
  readonly ports: Ports;
  readonly kinds: readonly Kind[];
  gatewayName: string;
  gatewayClass = SHARED_CLASS;
  ingressClass = SHARED_CLASS;
  /** Those of a class of its own. */
  parameters: object | undefined;
  isInListenerSet: boolean;
  listeners: (Fields & { name: string })[];
  /** Added to the Gateway's `spec`, the Ingress's annotations and each port of the Services. */
  readonly gatewaySpec: Fields = {};
  readonly ingressAnnotations: Fields = {};
  readonly portFields: Fields = {};
  offersHttp3 = true;
  fastCgi: object | undefined = { params: { SCRIPT_FILENAME: '/var/www${SCRIPT_NAME}' } };
  readonly routes: Route[];
  /** By name of the Service. */
  readonly services: Record<string, (Pod | (Fields & { readonly pod: Pod }))[]>;
  sliceSuffix = '';
  /** Further objects, by any name. */
  readonly others: Record<string, readonly object[]> = {};
  readonly #roles: ReadonlyMap<Kind, string>;

  constructor(
    number: number,
    ports: Ports,
    { kinds, isSplit = false, isInListenerSet = false }: SiteOptions,
  ) {
    this.gatewayName = this.name = `s${number}`;
    this.address = `127.77.${1 + Math.floor(number / 250)}.${1 + (number % 250)}`;
    [this.ports, this.kinds, this.isInListenerSet] = [ports, kinds, isInListenerSet];
    this.services = { [this.name]: ['first'] };
    const isShared = (kind: Kind): boolean => !isSplit && /^(http|websocket)/.test(kind);
    this.#roles = new Map(kinds.map((kind) => [kind, isShared(kind) ? 'web' : kind]));
    const routed = kinds.filter((kind) => kind !== 'ingress');
    this.listeners = [...new Set(routed.map(listenerOf))].map((name) => ({
      name,
      port: ports[name],
      ...LISTENER_FIELDS[name],
    }));
    this.routes = [...Map.groupBy(routed, (kind) => this.roleOf(kind))].map(([role, own]) => ({
      role,
      type: ROUTE_TYPES[role] ?? 'HTTPRoute',
      name: `${this.name}-${role}`,
      listeners: [...new Set(own.map(listenerOf))],
      ...(role !== 'tcp' && role !== 'udp' && { hostnames: own.map((kind) => this.hostOf(kind)) }),
      rules: [{ name: 'main', backendRefs: [{ name: this.name, port: this.portOf(role) }] }],
    }));
  }

  get httpRoutes(): readonly Route[] {
    return this.routes.filter(({ role }) => !isStream(role));
  }

  roleOf(kind: Kind): string {
    return this.#roles.get(kind) ?? '';
  }

  hostOf(name: string): string {
    return `${name}-${this.name}.corp.test`;
  }

  /** The number of a role's port in the Service. */
  portOf(role: string): number {
    return this.ports.services[this.#portNames.indexOf(role)] ?? 0;
  }

  get #portNames(): readonly string[] {
    return [...new Set(this.#roles.values())];
  }

  useOwnClass(parameters: object = {}): void {
    [this.parameters, this.gatewayClass, this.ingressClass] = [parameters, this.name, this.name];
  }

  /** The `targetRefs` or `targetSelectors` of a policy. */
  targetsAt(place: Exclude<Place, 'class'>, routeTypes: readonly string[]): object {
    const { name } = this;
    const routes = this.routes.filter(({ type }) => routeTypes.includes(type));
    const targets = {
      gateway: [
        { kind: 'Gateway', name },
        ...(this.kinds.includes('ingress') ? [{ kind: 'Ingress', name }] : []),
      ],
      parent: [{ kind: 'Gateway', name }],
      set: [{ kind: 'ListenerSet', name }],
      listener: this.listeners.map((one) => ({ kind: 'Gateway', name, sectionName: one.name })),
      route: routes.map((one) => ({ kind: one.type, name: one.name })),
      rule: routes.map((one) => ({ kind: one.type, name: one.name, sectionName: 'main' })),
      service: [{ kind: 'Service', name }],
      port: this.#portNames.map((sectionName) => ({ kind: 'Service', name, sectionName })),
    };
    if (place !== 'selector') return { targetRefs: targets[place] };
    const matchExpressions = [{ key: 'site', operator: 'In', values: [name] }];
    return {
      targetSelectors: [
        { kind: 'Gateway', matchLabels: { site: name } },
        { kind: 'Ingress', matchExpressions },
      ],
    };
  }

  objects(): readonly object[] {
    const parent = { name: this.gatewayName, ...(this.isInListenerSet && { kind: 'ListenerSet' }) };
    return [
      ...(this.parameters ? classObjects(this.name, this.parameters) : []),
      ...this.#gateway(),
      ...this.routes.map(({ type, name, listeners, hostnames, rules }) =>
        object(type, name, {
          parentRefs: listeners.map((sectionName) => ({ ...parent, sectionName })),
          hostnames,
          rules,
        }),
      ),
      ...(this.kinds.includes('ingress') ? [this.#ingress()] : []),
      ...Object.keys(this.services).flatMap((name) => this.#service(name)),
      ...Object.values(this.others).flat(),
    ];
  }

  #gateway(): readonly object[] {
    const { gatewayName: name, listeners } = this;
    const own = {
      allowedListeners: { namespaces: { from: 'Same' } },
      listeners: [{ name: 'own', port: this.ports.spare, protocol: 'HTTP' }],
    };
    const spec = {
      gatewayClassName: this.gatewayClass,
      addresses: [{ type: 'IPAddress', value: this.address }],
      ...(this.isInListenerSet ? own : { listeners }),
      ...this.gatewaySpec,
    };
    const annotations = {
      'trickstercache.org/http3': String(this.offersHttp3 && this.kinds.includes('http3')),
    };
    return [
      object('Gateway', name, spec, { annotations, labels: { site: this.name } }),
      ...(this.isInListenerSet ? [object('ListenerSet', name, { parentRef: { name }, listeners })] : []),
    ];
  }

  #ingress(): object {
    const backend = { service: { name: this.name, port: { name: 'ingress' } } };
    const rules = [
      { host: this.hostOf('ingress'), http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } },
    ];
    const metadata = { annotations: this.ingressAnnotations, labels: { site: this.name } };
    return object('Ingress', this.name, { ingressClassName: this.ingressClass, rules }, metadata);
  }

  #service(name: string): readonly object[] {
    const ports = this.#portNames.map((role) => ({ name: role, protocol: role === 'udp' ? 'UDP' : 'TCP' }));
    const php = {
      targetRefs: [{ kind: 'Service', name, sectionName: 'fastcgi' }],
      backends: { protocol: 'fastcgi', fastCGI: this.fastCgi },
    };
    return [
      object('Service', name, {
        clusterIP: POD_ADDRESSES.clusterIp,
        ports: ports.map((one) => ({ ...one, port: this.portOf(one.name), ...this.portFields })),
      }),
      ...(this.services[name] ?? []).map((given) => {
        const { pod, ...fields } = typeof given === 'string' ? { pod: given } : given;
        const port = pod === 'silent' ? this.ports.silent : this.ports.pod;
        const endpoint = { addresses: [POD_ADDRESSES[pod]], conditions: { ready: true }, ...fields };
        const id = `${NAMESPACE}/${name}-${pod}${this.sliceSuffix}`;
        return k8s.endpointSlice(
          id,
          name,
          ports.map((one) => ({ ...one, port })),
          [endpoint],
        );
      }),
      ...(this.kinds.includes('fastcgi') ? [object('TricksterTrafficPolicy', `z-php-${name}`, php)] : []),
    ];
  }
}

const TERMINATE = { mode: 'Terminate', certificateRefs: [{ name: 'server' }] };

const LISTENER_FIELDS: Readonly<Record<ListenerName, Fields>> = {
  http: { protocol: 'HTTP' },
  https: { protocol: 'HTTPS', tls: TERMINATE },
  tcp: { protocol: 'TCP' },
  passthrough: { protocol: 'TLS', tls: { mode: 'Passthrough' } },
  terminated: { protocol: 'TLS', tls: TERMINATE },
  udp: { protocol: 'UDP' },
};

const ROUTE_TYPES: Readonly<Record<string, string>> = {
  grpc: 'GRPCRoute',
  tcp: 'TCPRoute',
  passthrough: 'TLSRoute',
  terminated: 'TLSRoute',
  udp: 'UDPRoute',
};
