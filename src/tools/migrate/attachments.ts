/** Finds the Gateways to convert, the listeners that each route attaches to, and the policies that reach them. */

import {
  describeForeignPolicy,
  type ForeignPolicy,
  groupOfVersion,
} from '../../control-plane/apis/foreign-policy.js';
import type { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import type { Gateway } from '../../control-plane/apis/gateway/gateway.js';
import type { ParentRef } from '../../control-plane/apis/gateway/references.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import type { ObjectsByKind } from '../../control-plane/apis/objects.js';
import { parentOf } from '../../control-plane/graph/nodes/listener-set.js';
import { foreignAttachments } from '../../control-plane/graph/policies/foreign/foreign-targets.js';
import { intersectHostnames } from '../../control-plane/graph/references/hostname.js';
import { sortedBy } from '../../shared/util/collections/collections.js';
import {
  describe,
  ENVOY_GROUP,
  type NamespacedObject,
  shortened,
  type SourceObject,
  type Workspace,
} from './conversion.js';
import type { Candidates } from './envoy-gateway/effective-policies.js';
import { RouteGuards } from '../../control-plane/graph/policies/foreign/route-guards.js';

export type Route = ObjectsByKind[(typeof ROUTE_KINDS)[number]];
export type Parent = ObjectsByKind['Gateway' | 'ListenerSet'];

/** A listener of a Gateway or of one of its ListenerSets. */
export interface OwnedListener {
  readonly gateway: Gateway;
  readonly owner: Parent;
  readonly listener: Parent['spec']['listeners'][number];
}

export interface RouteAttachment extends OwnedListener {
  readonly ref: ParentRef;
}

const PROTOCOLS: Readonly<Record<Route['kind'], readonly string[]>> = {
  HTTPRoute: ['HTTP', 'HTTPS'],
  GRPCRoute: ['HTTP', 'HTTPS'],
  TLSRoute: ['TLS'],
  TCPRoute: ['TCP', 'TLS'],
  UDPRoute: ['UDP'],
};

export function copyName({ metadata }: NamespacedObject): string {
  return `${shortened(metadata.name, 230)}-trickster`;
}

export class Attachments {
  readonly gateways: readonly Gateway[];
  readonly listeners: readonly OwnedListener[];
  readonly guards: RouteGuards;
  readonly #workspace: Workspace;
  readonly #policies: ReturnType<typeof foreignAttachments>;

  constructor(workspace: Workspace) {
    const { cluster, settings } = workspace;
    this.#workspace = workspace;
    this.guards = new RouteGuards(cluster);
    this.#policies = foreignAttachments(cluster);
    this.gateways = sortedBy(cluster.Gateway.values(), keyOf).filter(
      (gateway) =>
        !this.isOurs(gateway) &&
        (settings.fromClass ?? gateway.spec.gatewayClassName) === gateway.spec.gatewayClassName,
    );
    this.listeners = this.gateways.flatMap((gateway) => {
      const sets = sortedBy(cluster.ListenerSet.values(), keyOf).filter(
        (set) => parentOf(set) === keyOf(gateway),
      );
      return [gateway, ...sets].flatMap((owner) =>
        owner.spec.listeners.map((listener) => ({ gateway, owner, listener })),
      );
    });
  }

  /** An application's files rarely contain the GatewayClass, so the names of the installation's classes count too. */
  isOurs({ spec: { gatewayClassName: name } }: Gateway): boolean {
    const { cluster, settings } = this.#workspace;
    const controller = cluster.GatewayClass.get(name)?.spec.controllerName;
    return controller === undefined
      ? name === settings.gatewayClass || /^trickster(?:-|$)/.test(name)
      : controller === settings.controllerName;
  }

  /** `allowedRoutes` is not evaluated: the copied listeners refuse the same routes. */
  listenersOf({ kind, metadata, spec }: Route, ref: ParentRef): readonly RouteAttachment[] {
    const hostnames = 'hostnames' in spec ? (spec.hostnames ?? []) : [];
    return this.listeners
      .filter(
        ({ owner, listener: { name, port, protocol, hostname = '' } }) =>
          describe(owner) === `${ref.kind} ${ref.namespace ?? metadata.namespace}/${ref.name}` &&
          (ref.sectionName ?? name) === name &&
          (ref.port ?? port) === port &&
          PROTOCOLS[kind].includes(protocol) &&
          (hostnames.length === 0 ||
            hostnames.some((one) => intersectHostnames(one, hostname) !== undefined)),
      )
      .map((owned) => ({ ...owned, ref }));
  }

  /** The policies on one section of an object, or on the whole object. The oldest is first, as it wins a conflict. */
  policiesAt(object: NamespacedObject, section?: string): readonly ForeignPolicy[] {
    const attached = this.#policies.get(`${object.kind}/${keyOf(object)}`) ?? [];
    return sortedBy(
      attached.filter(({ sectionName }) => sectionName === section).map(({ policy }) => policy),
      (policy) =>
        `${this.sourceOf(policy)?.metadata.creationTimestamp ?? ''} ${describeForeignPolicy(policy)}`,
    );
  }

  /** The most specific first. */
  ofListener({ gateway, owner, listener }: OwnedListener): readonly ForeignPolicy[] {
    return [
      ...this.policiesAt(owner, listener.name),
      ...this.policiesAt(owner),
      ...(owner === gateway ? [] : this.policiesAt(gateway)),
    ];
  }

  /** The most specific first. A policy for a rule that does not exist is returned by `misdirected`. */
  ofRule(route: Route, name: string | undefined): readonly ForeignPolicy[] {
    return [...(name === undefined ? [] : this.policiesAt(route, name)), ...this.policiesAt(route)];
  }

  /** The policies that name a rule which the route does not have. */
  misdirected(route: Route): readonly ForeignPolicy[] {
    const rules: readonly { readonly name?: string }[] = route.spec.rules ?? [];
    return (this.#policies.get(`${route.kind}/${keyOf(route)}`) ?? [])
      .filter(
        ({ sectionName }) => sectionName !== undefined && !rules.some(({ name }) => name === sectionName),
      )
      .map(({ policy }) => policy);
  }

  candidates(kind: string, route: Route, rule: string | undefined, listener: OwnedListener): Candidates {
    return {
      ofRoute: this.sourcesOf(kind, this.ofRule(route, rule)),
      ofParents: this.sourcesOf(kind, this.ofListener(listener)),
    };
  }

  /** Those of the policies that are of one of Envoy Gateway's kinds. */
  sourcesOf(kind: string, policies: readonly ForeignPolicy[]): readonly SourceObject[] {
    return policies
      .filter((policy) => policy.kind === kind && groupOfVersion(policy.apiVersion) === ENVOY_GROUP)
      .flatMap((policy) => this.sourceOf(policy) ?? []);
  }

  sourceOf({ apiVersion, kind, metadata }: ForeignPolicy): SourceObject | undefined {
    return this.#workspace.find(groupOfVersion(apiVersion), kind, metadata.namespace, metadata.name);
  }
}
