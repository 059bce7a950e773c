/**
 * What must hold, stated without the product's code. It reads what the teams did, what the replicas wrote, and the
 * configurations that they serve.
 */
import { listAt, numberAt, textAt, valueAt } from '../../../src/control-plane/kube/client/json.js';
import type { KubeClient } from '../../../src/control-plane/kube/client/kube-client.js';
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import { pathOf } from './api-paths.js';
import type { Outage, Write } from './faulty-client.js';
import {
  ADDRESS_OF,
  FOREIGN_CONTROLLER,
  type Release,
  type TeamGateway,
  type TeamRoute,
  type Teams,
} from './teams.js';

/** From the least to the most exposed. */
const ACCESS = ['closed', 'guarded', 'open'] as const;
export type Access = (typeof ACCESS)[number];

interface ServedRoute {
  readonly port: number;
  readonly name: string;
  readonly access: Access;
  readonly endpoints: string;
}

const SHARED_PORT = 80;
const DECIDING = [
  'trickstertrafficpolicies',
  'securitypolicies',
  'httproutes',
  'gateways',
  'referencegrants',
  'configmaps',
];

export function servedRoutes({
  listeners,
  virtualHosts,
  routes,
  upstreams,
}: ProxyConfiguration): readonly ServedRoute[] {
  return listeners.flatMap(({ port, servers }) =>
    servers
      .flatMap(({ application }) => (application.type === 'http' ? application.virtualHosts : []))
      .flatMap((host) => [...virtualHosts].find(({ key }) => key === host)?.routes ?? [])
      .flatMap((route) => [...routes].filter(({ key }) => key === route))
      .map(({ name, rules: [rule] }): ServedRoute => {
        const upstream = [...upstreams].find(({ key }) => key === rule?.backends[0]?.upstream);
        const access = !rule || rule.refusal ? 'closed' : rule.accessControls?.length ? 'guarded' : 'open';
        return {
          port,
          name,
          access,
          endpoints: upstream?.endpoints.map(({ address }) => address).join() ?? '',
        };
      }),
  );
}

export function accessOf(configuration: ProxyConfiguration, route: Pick<TeamRoute, 'name'>): Access {
  return servedRoutes(configuration).find(({ name }) => name === route.name)?.access ?? 'closed';
}

export class Model {
  readonly #teams: Teams;
  /** The Services that the releases have written, by name. */
  readonly #addresses = new Map<
    string,
    { readonly gateway: TeamGateway; readonly ports: readonly unknown[] }
  >();
  /** A write whose response lacks a foreign entry may be older than the entry, unless an earlier response had it. */
  readonly #foreignSeen = new Set<TeamRoute>();

  constructor(teams: Teams) {
    this.#teams = teams;
  }

  /** No address serves the routes of another Gateway, and no route lacks a required policy. */
  *checkServed(release: Release, configuration: ProxyConfiguration): Generator<string> {
    for (const { port, name, access } of servedRoutes(configuration)) {
      const route = this.#route(name);
      if (route.requiresPolicy && access === 'open')
        yield `route ${name} is served without its required policy`;
      if (port === SHARED_PORT && route.gateway.isDedicated) yield `the shared address serves route ${name}`;
      for (const { gateway, ports } of this.#addresses.values())
        if (gateway.release === release && ports.includes(port) && gateway !== route.gateway)
          yield `the address of Gateway ${gateway.name} serves route ${name} of Gateway ${route.gateway.name}`;
    }
  }

  /** Nothing opens through an edit that was made when the replica already knew that it was out of sync. */
  *checkOpened(
    before: ProxyConfiguration,
    after: ProxyConfiguration,
    outages: Iterable<Outage>,
  ): Generator<string> {
    const deciding = [...outages].filter(({ plural }) => DECIDING.includes(plural));
    for (const { name, access } of deciding.length === 0 ? [] : servedRoutes(after)) {
      const route = this.#route(name);
      if (ACCESS.indexOf(access) <= ACCESS.indexOf(accessOf(before, route))) continue;
      const { createdMs, gateway } = route;
      const editedMs = openedMs(route, accessOf(before, route));
      const outage = deciding.find(
        ({ namespace, sinceMs }) =>
          sinceMs < editedMs && ['', route.namespace, gateway.namespace].includes(namespace),
      );
      // A policy that a route of another namespace requires, or loses, is not affected by the Gateway's namespace.
      if (outage && (outage.sinceMs < createdMs || ['', route.namespace].includes(outage.namespace)))
        yield `route ${name} became ${access} while ${outage.plural} were known to be out of sync`;
    }
  }

  /** Nothing foreign is changed or deleted, and no Gateway loses its address. Also records the write. */
  *checkWrite(release: Release, write: Write): Generator<string> {
    const { plural, name, stored } = write;
    if (plural === 'services') yield* this.#checkService(release, write);
    if (plural === 'gateways' && this.#teams.gateways.find((one) => one.name === name)?.release !== release)
      yield `${release.name} wrote to Gateway ${name} of another release`;
    if (plural !== 'httproutes') return;
    const route = this.#route(name);
    if (route.gateway.release !== release) yield `${release.name} wrote to route ${name} of another release`;
    if (entriesOf(stored, FOREIGN_CONTROLLER).length > 0) this.#foreignSeen.add(route);
    else if (this.#foreignSeen.has(route))
      yield `the status entry of another controller was removed from route ${name}`;
  }

  *#checkService(release: Release, { name, stored }: Write): Generator<string> {
    if (this.#userOf(stored)?.release === release) return;
    const owner = textAt(stored, 'metadata', 'annotations', ADDRESS_OF);
    const gateway =
      this.#addresses.get(name)?.gateway ??
      this.#teams.gateways.find((one) => `${one.namespace}/${one.name}` === owner);
    if (gateway?.release !== release || name.startsWith('copy-')) {
      yield `${release.name} ${stored ? 'changed' : 'deleted'} the foreign Service ${name}`;
      return;
    }
    if (!stored && !gateway.isDeleted) yield `the Service of Gateway ${gateway.name} was deleted`;
    const ports = listAt(stored, 'spec', 'ports').map((port) => valueAt(port, 'targetPort'));
    this.#addresses.set(name, { gateway, ports });
  }

  /** The Gateway of a generated Service that provides no address. An XBackend has the name of its route. */
  #userOf(service: unknown): TeamGateway | undefined {
    const [owner] = listAt(service, 'metadata', 'ownerReferences');
    const name = textAt(owner, 'name') ?? '';
    return textAt(owner, 'kind') === 'XBackend'
      ? this.#route(name).gateway
      : this.#teams.gateways.find((one) => !one.isDedicated && one.name === name);
  }

  /** How a configuration differs from what the teams want now. */
  *findUnserved(release: Release, configuration: ProxyConfiguration): Generator<string> {
    const served = servedRoutes(configuration);
    for (const route of this.#teams.routes.filter(({ gateway }) => gateway.release === release)) {
      const expected = expectedAccess(route);
      const { access = 'closed', endpoints, port } = served.find(({ name }) => name === route.name) ?? {};
      if (access !== expected) yield `route ${route.name} is ${access}, not ${expected}`;
      if (access === 'closed') continue;
      if (endpoints !== this.#teams.endpoints.get(route.namespace))
        yield `route ${route.name} has old endpoints`;
      if (!this.#addressOf(route.gateway).ports.includes(port))
        yield `route ${route.name} is not served at the address of its Gateway`;
    }
  }

  /** How the statuses and Services in the cluster differ from the truth. */
  async findUntrue(api: KubeClient): Promise<readonly string[]> {
    const { gateways, routes, system, endpoints } = this.#teams;
    const { items: services } = await api.list(pathOf('Service', system), {});
    const problems: string[] = [];
    for (const gateway of gateways) {
      const { namespace, name, isDedicated, isDeleted } = gateway;
      const service = services.find(
        (one) => textAt(one, 'metadata', 'name') === this.#addressOf(gateway).service,
      );
      if (!isDeleted)
        problems.push(
          ...this.#checkGateway(gateway, await api.get(pathOf('Gateway', namespace, name)), service),
        );
      // In a namespace that can no longer be read, nothing proves that a Gateway is gone.
      else if (isDedicated && service && endpoints.has(namespace))
        problems.push(`Gateway ${name} left its Service`);
    }
    for (const route of routes.filter(({ isDeleted }) => !isDeleted))
      problems.push(...checkRoute(route, await api.get(pathOf('HTTPRoute', route.namespace, route.name))));
    return problems;
  }

  *#checkGateway(gateway: TeamGateway, object: unknown, service: unknown): Generator<string> {
    const status = valueAt(object, 'status');
    const address = textAt(listAt(service, 'status', 'loadBalancer', 'ingress')[0], 'ip') ?? 'none';
    const attached = this.#teams.routes.filter(
      (route) => route.gateway === gateway && !route.isDeleted,
    ).length;
    const isTrue =
      conditionOf(status, 'Programmed') === 'True' &&
      conditionOf(status, 'SourcesCurrent') === undefined &&
      textAt(listAt(status, 'addresses')[0], 'value') === address &&
      numberAt(listAt(status, 'listeners')[0], 'attachedRoutes') === attached;
    if (!isTrue)
      yield `Gateway ${gateway.name} with ${attached} routes at ${address} has the status ${JSON.stringify(status)}`;
  }

  #addressOf(gateway: TeamGateway): {
    readonly service: string | undefined;
    readonly ports: readonly unknown[];
  } {
    if (!gateway.isDedicated) return { service: gateway.release.name, ports: [SHARED_PORT] };
    const [service, address] = [...this.#addresses].find(([, one]) => one.gateway === gateway) ?? [];
    return { service, ports: address?.ports ?? [] };
  }

  #route(name: string): TeamRoute {
    const route = this.#teams.routes.find((one) => one.name === name);
    if (!route) throw new Error(`route ${name} was never created`);
    return route;
  }
}

/** The time of the last edit that made a route more exposed than `before`. */
function openedMs({ createdMs, policy, requiresPolicy }: TeamRoute, before: Access): number {
  if (requiresPolicy) return Math.max(createdMs, policy?.createdMs ?? 0);
  return before === 'guarded' ? (policy?.deletedMs ?? createdMs) : createdMs;
}

function* checkRoute(route: TeamRoute, object: unknown): Generator<string> {
  const [entry] = entriesOf(object, route.gateway.release.controllerName);
  const resolved = expectedAccess(route) === 'closed' ? 'False' : 'True';
  const isTrue =
    conditionOf(entry, 'ResolvedRefs') === (route.gateway.isDeleted ? undefined : resolved) &&
    entriesOf(object, FOREIGN_CONTROLLER).length === (route.hasForeignStatus ? 1 : 0);
  if (!isTrue) yield `route ${route.name} has the status ${JSON.stringify(valueAt(object, 'status'))}`;
}

function expectedAccess({ isDeleted, gateway, policy, requiresPolicy }: TeamRoute): Access {
  if (isDeleted || gateway.isDeleted) return 'closed';
  if (policy && policy.deletedMs === undefined) return 'guarded';
  return requiresPolicy ? 'closed' : 'open';
}

function entriesOf(route: unknown, controllerName: string): readonly unknown[] {
  return listAt(route, 'status', 'parents').filter(
    (entry) => textAt(entry, 'controllerName') === controllerName,
  );
}

function conditionOf(owner: unknown, type: string): string | undefined {
  return textAt(
    listAt(owner, 'conditions').find((one) => textAt(one, 'type') === type),
    'status',
  );
}
