/** The routes and Ingresses that are missing from the configuration, which is where people would look for them in vain. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { classNameOf } from '../../control-plane/apis/ingress/ingress.js';
import { parentOf } from '../../control-plane/graph/nodes/listener-set.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { appendTo } from '../../shared/util/collections/collections.js';
import { labelOf } from '../management/api/format.js';
import type { Problem } from '../management/api/overview.js';
import type { RouteSummary } from '../management/api/routes.js';
import { listenerName, objectId } from './object-ids.js';
import type { PlannedObjects } from './object-problems.js';

const ROUTE_ID = /^(?:Ingress|(?:HTTP|GRPC|TCP|TLS|UDP)Route)\//;

interface UnservedRoutes {
  readonly summaries: readonly RouteSummary[];
  /** The given problems, in which those of a Gateway list its routes, and none says that such a route is still served. */
  readonly problems: readonly Problem[];
}

/**
 * A route counts only if a problem says why it is missing. A canary Ingress, for example, is served as part of another.
 *
 * @param ofInput the problems of files, which name the objects that could not be read.
 */
export function unservedRoutes(
  served: PlannedObjects & { readonly configuration: ProxyConfiguration },
  isServed: (id: string) => boolean,
  problems: readonly Problem[],
  ofInput: readonly Problem[],
): UnservedRoutes {
  const bySubject = Map.groupBy([...problems, ...ofInput], ({ subject }) => subject);
  const parents = parentsOfRoutes(served, isServed);
  const ids = [...new Set([...parents.keys(), ...bySubject.keys()])].filter(
    (id) => ROUTE_ID.test(id) && !isServed(id),
  );
  const reasons = new Map(
    ids.flatMap((id) => {
      const own = bySubject.get(id)?.filter((problem) => keepsOut(problem, served)) ?? [];
      const ofParents = (parents.get(id) ?? []).flatMap(
        (parent) => bySubject.get(parent)?.filter(isError) ?? [],
      );
      return own.length + ofParents.length > 0 ? [[id, [...ofParents, ...own]] as const] : [];
    }),
  );
  const routesOf = new Map<Problem, string[]>();
  for (const [id, causes] of reasons)
    for (const problem of causes) if (problem.subject !== id) appendTo(routesOf, problem, id);
  return {
    summaries: Array.from(reasons, ([id, causes]) => ({
      id,
      hosts: hostsOf(id, served.cluster),
      paths: [],
      backends: [],
      isCached: false,
      notServed: reasonText(id, causes),
    })),
    problems: problems.map((problem) => {
      const routes = routesOf.get(problem);
      if (routes) return { ...problem, routes };
      return reasons.has(problem.subject) ? ofUnserved(problem) : problem;
    }),
  };
}

function isError({ severity }: Problem): boolean {
  return severity === 'error';
}

function keepsOut(
  problem: Problem,
  { cluster, configuration }: Parameters<typeof unservedRoutes>[0],
): boolean {
  const { id, effect, subject } = problem;
  if (id !== 'AddressNotAssigned')
    return isError(problem) || effect === 'closed' || effect === 'rejected' || id === 'ClassNotServed';
  // A class that waits for the address of its load balancer has listeners, and serves its Ingresses.
  const ingress = cluster.Ingress.get(subject.replace('Ingress/', ''));
  const name = ingress && classNameOf(ingress);
  const listeners = configuration.listeners.flatMap(({ servers }) => servers.flatMap((one) => one.listeners));
  return !listeners
    .map(listenerName)
    .some((one) => (name === undefined ? one.startsWith('IngressClass ') : one === `IngressClass ${name}`));
}

function ofUnserved(problem: Problem): Problem {
  const { effect, ...rest } = problem;
  if (effect !== 'degraded') return problem;
  return problem.id === 'AddressNotAssigned' ? { ...problem, severity: 'error', effect: 'closed' } : rest;
}

function reasonText(id: string, causes: readonly Problem[]): string {
  const texts = causes.map(({ subject, cause }) =>
    subject === id ? cause : `${labelOf(subject)}: ${cause}`,
  );
  return [...new Set(texts)].join('\n');
}

/** The IDs of the Gateways and ListenerSets that have accepted each route that is not served. */
function parentsOfRoutes(
  { cluster, statuses }: PlannedObjects,
  isServed: (id: string) => boolean,
): ReadonlyMap<string, readonly string[]> {
  const parents = new Map<string, string[]>();
  for (const { object, status } of statuses) {
    const id = objectId(object);
    if (status.shape !== 'route' || isServed(id)) continue;
    for (const { parentRef, conditions } of status.parents) {
      if (conditions.some((one) => one.type === 'Accepted' && one.status !== 'True')) continue;
      const key = `${parentRef.namespace}/${parentRef.name}`;
      const set = parentRef.kind === 'ListenerSet' ? cluster.ListenerSet.get(key) : undefined;
      appendTo(parents, id, `${parentRef.kind}/${key}`);
      if (set) appendTo(parents, id, `Gateway/${parentOf(set)}`);
    }
  }
  return parents;
}

function hostsOf(id: string, cluster: ClusterSnapshot): readonly string[] {
  const { kind, namespace, name } = parseObjectKey(id);
  const key = `${namespace}/${name}`;
  if (kind === 'Ingress') {
    const rules = cluster.Ingress.get(key)?.spec.rules ?? [];
    return [...new Set(rules.map(({ host = '*' }) => host))];
  }
  const hasHosts = kind === 'HTTPRoute' || kind === 'GRPCRoute' || kind === 'TLSRoute';
  const route = hasHosts ? cluster[kind].get(key) : undefined;
  return route?.spec.hostnames ?? (route ? ['*'] : []);
}
