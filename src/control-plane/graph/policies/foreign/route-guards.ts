/**
 * What other implementations attach to a route without targeting it: Kong's annotations on the route or on its Services, and
 * GKE's access policies of its Services.
 */

import { sortedBy } from '../../../../shared/util/collections/collections.js';
import { changedKeys } from '../../../../shared/util/collections/differences.js';
import { unobserved } from '../../../../shared/util/collections/versioned-map.js';
import { backendConfigOf } from '../../../apis/backend-config.js';
import { type ClusterSnapshot, EMPTY_CLUSTER } from '../../../apis/cluster-snapshot.js';
import {
  coversKind,
  describeForeignPolicy,
  type ForeignPolicy,
  isBackendConfig,
  isOfKong,
  WITHOUT_KONG,
} from '../../../apis/foreign-policy.js';
import { ROUTE_KINDS } from '../../../apis/gap-scope.js';
import { isImplied } from '../../../apis/ingress/implied-names.js';
import { KONG_ROUTE_ANNOTATIONS, PLUGIN_ANNOTATIONS } from '../../../apis/kong.js';
import type { KubernetesObject } from '../../../apis/meta.js';
import type { ObjectsByKind } from '../../../apis/objects.js';
import { ignoresPolicy } from './foreign-targets.js';

type Route = ObjectsByKind[(typeof ROUTE_KINDS)[number]];

export interface RouteGuard {
  /** Without a `restriction`, it only causes a warning. */
  readonly policy: ForeignPolicy;
  /** The rule that uses its Service. Absent: all rules. */
  readonly ruleIndex?: number;
}

export class RouteGuards {
  readonly #cluster: ClusterSnapshot;
  /** By `namespace/name`. A KongClusterPlugin has an empty namespace. */
  readonly #plugins: ReadonlyMap<string, ForeignPolicy>;
  readonly #byService: ReadonlyMap<string, readonly RouteGuard[]>;
  readonly #backendConfigs: readonly ForeignPolicy[];
  readonly #mayHaveKong: boolean;

  constructor(cluster: ClusterSnapshot) {
    const { foreignPolicies = [] } = cluster;
    const ofBackends = foreignPolicies.filter(
      ({ kind, restriction }) => kind === 'GCPBackendPolicy' && restriction,
    );
    this.#cluster = cluster;
    this.#backendConfigs = foreignPolicies.filter(isBackendConfig);
    this.#mayHaveKong = !foreignPolicies.includes(WITHOUT_KONG);
    this.#plugins = new Map(
      foreignPolicies.filter(isOfKong).map((one) => [`${one.metadata.namespace}/${one.metadata.name}`, one]),
    );
    this.#byService = Map.groupBy(
      sortedBy(ofBackends, describeForeignPolicy).flatMap((policy) =>
        policy.targetRefs.filter(({ kind }) => kind === 'Service').map(({ name }) => ({ policy, name })),
      ),
      ({ policy, name }) => `${policy.metadata.namespace}/${name}`,
    );
  }

  /** Includes those that the route ignores. The class of an Ingress decides for its routes, so they have none. */
  of(route: Route | undefined): readonly RouteGuard[] {
    if (!route || isImplied(route.metadata)) return [];
    const guards: RouteGuard[] = this.#ofAnnotations(route, route).map((policy) => ({ policy }));
    for (const [ruleIndex, { backendRefs = [] }] of (route.spec.rules ?? []).entries())
      for (const { kind, namespace = route.metadata.namespace, name, port } of backendRefs) {
        const policies = kind === 'Service' ? this.#ofService(`${namespace}/${name}`, port, route) : [];
        guards.push(...policies.map((policy) => ({ policy, ruleIndex })));
      }
    return guards;
  }

  /** Each one that the route does not ignore, once. */
  unacknowledged(route: Route | undefined): readonly ForeignPolicy[] {
    const guards = this.of(route).filter(({ policy }) => !ignoresPolicy(route, policy));
    return [...new Map(guards.map(({ policy }) => [describeForeignPolicy(policy), policy])).values()];
  }

  /** The unacknowledged ones of all routes, each with the `kind/namespace/name` of its route. */
  all(): readonly (readonly [route: string, policy: ForeignPolicy])[] {
    return ROUTE_KINDS.flatMap((kind) =>
      [...this.#cluster[kind]].flatMap(([id, route]) =>
        this.unacknowledged(route).map((policy) => [`${kind}/${id}`, policy] as const),
      ),
    );
  }

  #ofService(id: string, port: number | undefined, route: Route): readonly ForeignPolicy[] {
    const service = this.#cluster.Service.get(id);
    const config = backendConfigOf(service, port, this.#backendConfigs);
    return [
      ...(config ? [config] : []),
      ...(service ? this.#ofAnnotations(service, route) : []),
      ...(this.#byService.get(id) ?? []).map(({ policy }) => policy),
    ].filter((policy) => coversKind(policy, route.kind) && !ignoresPolicy(service, policy));
  }

  #ofAnnotations(object: KubernetesObject, { apiVersion, kind, metadata }: Route): readonly ForeignPolicy[] {
    const { namespace = '', name } = object.metadata;
    return kongAnnotationsOf(object).flatMap(([annotation, value]): ForeignPolicy | readonly never[] => {
      const plugins = PLUGIN_ANNOTATIONS.includes(annotation)
        ? value.split(/[\s,]+/).filter((name) => name !== '' && this.#covers(name, namespace, kind))
        : undefined;
      if (plugins?.length === 0) return [];
      const restricts = plugins?.some((one) => this.#mayRestrict(one, namespace)) ?? this.#mayHaveKong;
      return {
        apiVersion,
        kind,
        metadata: { namespace: metadata.namespace, name: metadata.name },
        annotation,
        targetRefs: [],
        targetSelectors: [],
        ...(plugins && { plugins }),
        ...(object.kind === 'Service' && {
          service: namespace === metadata.namespace ? name : `${namespace}/${name}`,
        }),
        ...(restricts && { restriction: 'allow-list' }),
      };
    });
  }

  #covers(name: string, namespace: string, routeKind: string): boolean {
    const plugin = this.#pluginOf(name, namespace);
    return !plugin || coversKind(plugin, routeKind);
  }

  /** A plugin that is not found may be unreadable, or in other files. */
  #mayRestrict(name: string, namespace: string): boolean {
    const plugin = this.#pluginOf(name, namespace);
    return plugin ? plugin.restriction !== undefined : this.#mayHaveKong;
  }

  /** `namespace:name` refers to another namespace. */
  #pluginOf(name: string, namespace: string): ForeignPolicy | undefined {
    return name.includes(':')
      ? this.#plugins.get(name.replace(':', '/'))
      : (this.#plugins.get(`${namespace}/${name}`) ?? this.#plugins.get(`/${name}`));
  }
}

function kongAnnotationsOf({
  kind,
  metadata: { annotations },
}: KubernetesObject): readonly (readonly [string, string])[] {
  if (!annotations) return [];
  const prefixes = kind === 'Service' ? PLUGIN_ANNOTATIONS : KONG_ROUTE_ANNOTATIONS;
  const found = Object.entries(annotations).filter(
    ([key, value]) => prefixes.some((prefix) => key.startsWith(prefix)) && value.trim() !== '',
  );
  return sortedBy(found, ([key]) => key);
}

/** Counts the objects with Kong's annotations from pass to pass, so that a cluster without any is not searched. */
export class KongAnnotations {
  #cluster = EMPTY_CLUSTER;
  #count = 0;

  existIn(cluster: ClusterSnapshot): boolean {
    const countOf = (object: KubernetesObject | undefined): number =>
      object ? kongAnnotationsOf(object).length : 0;
    for (const kind of ['Service', ...ROUTE_KINDS] as const) {
      const before = unobserved<KubernetesObject>(this.#cluster[kind]);
      const after = unobserved<KubernetesObject>(cluster[kind]);
      for (const key of changedKeys(before, after))
        this.#count += countOf(after.get(key)) - countOf(before.get(key));
    }
    this.#cluster = cluster;
    return this.#count > 0;
  }
}
