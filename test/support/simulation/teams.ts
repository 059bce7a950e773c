/** The users of the simulated cluster: they edit objects, and remember what they did and when. */
import type { KubeClient } from '../../../src/control-plane/kube/client/kube-client.js';
import { listAt, valueAt } from '../../../src/control-plane/kube/client/json.js';
import { isStatus } from '../../../src/control-plane/kube/client/kube-api-error.js';
import { pathOf, resourceOf } from './api-paths.js';

/** An installation of the product. Both of a simulation run in the same namespace. */
export interface Release {
  readonly name: string;
  readonly controllerName: string;
}

export interface TeamGateway {
  readonly namespace: string;
  readonly name: string;
  readonly release: Release;
  readonly isDedicated: boolean;
  readonly createdMs: number;
  isDeleted: boolean;
}

export interface TeamRoute {
  readonly namespace: string;
  readonly name: string;
  readonly gateway: TeamGateway;
  readonly requiresPolicy: boolean;
  readonly createdMs: number;
  /** Its policy has the same name. */
  policy?: { readonly createdMs: number; deletedMs?: number };
  hasForeignStatus?: boolean;
  isDeleted: boolean;
}

export const FOREIGN_CONTROLLER = 'example.net/mesh';
export const ADDRESS_OF = 'trickstercache.org/address-of';
const GATEWAY_GROUP = 'gateway.networking.k8s.io';

/** No name is used twice, so that a name identifies an object even in an outdated view. */
export class Teams {
  readonly gateways: TeamGateway[] = [];
  readonly routes: TeamRoute[] = [];
  /** The only endpoint of each namespace. */
  readonly endpoints = new Map<string, string>();
  readonly system: string;
  readonly #api: KubeClient;
  #names = 0;

  constructor(api: KubeClient, system: string) {
    this.#api = api;
    this.system = system;
  }

  async install({ name, controllerName }: Release): Promise<void> {
    const ports = [80, 443].map((port) => ({ name: `tcp-${port}`, port, targetPort: port, protocol: 'TCP' }));
    await this.apply('Service', this.system, name, {
      spec: { type: 'LoadBalancer', selector: { release: name }, ports },
    });
    await this.apply('ConfigMap', this.system, name, { data: { addressing: 'service' } });
    const parametersRef = { group: '', kind: 'ConfigMap', namespace: this.system, name };
    await this.apply('GatewayClass', '', name, { spec: { controllerName } });
    await this.apply('GatewayClass', '', `${name}-dedicated`, { spec: { controllerName, parametersRef } });
  }

  async addNamespace(namespace: string): Promise<void> {
    await this.apply('Namespace', '', namespace, {});
    await this.apply('Service', namespace, 'origin', {
      spec: { clusterIP: 'None', ports: [{ name: 'http', port: 80, protocol: 'TCP' }] },
    });
    await this.moveEndpoint(namespace);
  }

  async deleteNamespace(namespace: string): Promise<void> {
    this.endpoints.delete(namespace);
    for (const object of [...this.gateways, ...this.routes])
      if (object.namespace === namespace) object.isDeleted = true;
    for (const { policy } of this.routes.filter((route) => route.namespace === namespace))
      if (policy) policy.deletedMs ??= Date.now();
    await this.delete('Namespace', { namespace: '', name: namespace });
  }

  async moveEndpoint(namespace: string): Promise<void> {
    const address = `198.51.100.${1 + (++this.#names % 250)}`;
    this.endpoints.set(namespace, address);
    await this.apply('EndpointSlice', namespace, 'origin', {
      metadata: { labels: { 'kubernetes.io/service-name': 'origin' } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
      endpoints: [{ addresses: [address], conditions: { ready: true } }],
    });
  }

  /** Later names sort first, as they may in one `kubectl apply`. */
  async addGateway(namespace: string, release: Release, isDedicated: boolean): Promise<TeamGateway> {
    const name = `g${9999 - ++this.#names}`;
    const gateway = { namespace, name, release, isDedicated, createdMs: Date.now(), isDeleted: false };
    this.gateways.push(gateway);
    const listener = {
      name: 'http',
      port: 80,
      protocol: 'HTTP',
      hostname: `*.${name}.test`,
      allowedRoutes: { namespaces: { from: 'All' } },
    };
    await this.apply('Gateway', namespace, name, {
      spec: {
        gatewayClassName: isDedicated ? `${release.name}-dedicated` : release.name,
        listeners: [listener],
      },
    });
    return gateway;
  }

  /** `guarded` creates the policy first, which is the safe order. `requiring` does not create it. */
  async addRoute(
    namespace: string,
    gateway: TeamGateway,
    access: 'open' | 'guarded' | 'requiring',
  ): Promise<TeamRoute> {
    const name = `r${++this.#names}`;
    const requiresPolicy = access === 'requiring';
    const route: TeamRoute = {
      namespace,
      name,
      gateway,
      requiresPolicy,
      createdMs: Date.now(),
      isDeleted: false,
    };
    this.routes.push(route);
    if (access === 'guarded') await this.addPolicy(route);
    const extensionRef = { group: 'trickstercache.org', kind: 'TricksterTrafficPolicy', name };
    await this.apply('HTTPRoute', namespace, name, {
      spec: {
        parentRefs: [{ namespace: gateway.namespace, name: gateway.name }],
        hostnames: [`${name}.${gateway.name}.test`],
        rules: [
          {
            backendRefs: [{ name: 'origin', port: 80 }],
            ...(requiresPolicy && { filters: [{ type: 'ExtensionRef', extensionRef }] }),
          },
        ],
      },
    });
    return route;
  }

  async addPolicy(route: TeamRoute): Promise<void> {
    const { namespace, name } = route;
    route.policy = { createdMs: Date.now() };
    await this.apply('TricksterTrafficPolicy', namespace, name, {
      spec: {
        targetRefs: [{ group: GATEWAY_GROUP, kind: 'HTTPRoute', name }],
        ipACL: { allow: ['192.0.2.0/24'] },
      },
    });
  }

  async deletePolicy(route: TeamRoute): Promise<void> {
    if (!route.policy || route.policy.deletedMs !== undefined) return;
    route.policy.deletedMs = Date.now();
    await this.delete('TricksterTrafficPolicy', route);
  }

  async deleteRoute(route: TeamRoute): Promise<void> {
    route.isDeleted = true;
    await this.delete('HTTPRoute', route);
    await this.deletePolicy(route);
  }

  async deleteGateway(gateway: TeamGateway): Promise<void> {
    gateway.isDeleted = true;
    await this.delete('Gateway', gateway);
  }

  /** Another controller reports on the route. It gives up after a conflict. */
  async addForeignStatus(route: TeamRoute): Promise<void> {
    if (route.hasForeignStatus) return;
    const path = pathOf('HTTPRoute', route.namespace, route.name);
    const object = await this.#api.get(path);
    const conditions = [
      {
        type: 'Accepted',
        status: 'True',
        reason: 'Accepted',
        message: '',
        lastTransitionTime: '2020-01-01T00:00:00Z',
      },
    ];
    const entry = {
      parentRef: { group: '', kind: 'Service', name: 'origin' },
      controllerName: FOREIGN_CONTROLLER,
      conditions,
    };
    const status = { parents: [...listAt(object, 'status', 'parents'), entry] };
    try {
      await this.#api.replace(`${path}/status`, {
        ...resourceOf('HTTPRoute'),
        plural: undefined,
        metadata: valueAt(object, 'metadata'),
        spec: valueAt(object, 'spec'),
        status,
      });
      route.hasForeignStatus = true;
    } catch (error) {
      if (!isStatus(error, 409)) throw error;
    }
  }

  /** An operator's own Service, with an annotation that was copied from the Service of a Gateway. */
  async addCopiedService({ namespace, name }: TeamGateway): Promise<void> {
    await this.apply('Service', this.system, `copy-${name}`, {
      metadata: { annotations: { [ADDRESS_OF]: `${namespace}/${name}` } },
      spec: { clusterIP: 'None', ports: [{ port: 80, protocol: 'TCP' }] },
    });
  }

  async apply(
    kind: string,
    namespace: string,
    name: string,
    fields: { readonly metadata?: object; readonly [field: string]: unknown },
  ): Promise<void> {
    const metadata = { ...fields.metadata, name, ...(namespace !== '' && { namespace }) };
    const body = { apiVersion: resourceOf(kind).apiVersion, kind, ...fields, metadata };
    await this.#api.patch(pathOf(kind, namespace, name), {
      type: 'apply',
      body,
      fieldManager: 'kubectl',
      force: true,
    });
  }

  async delete(kind: string, { namespace, name }: Pick<TeamRoute, 'namespace' | 'name'>): Promise<void> {
    await this.#api.delete(pathOf(kind, namespace, name), { uid: undefined });
  }
}
