/** The lists of Gateways and backends in the dashboard. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { StatusPlan } from '../../control-plane/planning/status-plan.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import { appendTo } from '../../shared/util/collections/collections.js';
import {
  MAX_RELATED,
  type ObjectSummary,
  type RouteSummary,
  type Setting,
} from '../management/api/routes.js';
import type { EndpointStates } from './endpoint-states.js';
import { backendId, objectId } from './object-ids.js';
import { listText } from './settings.js';

export function objectSummary(
  id: string,
  settings: readonly Setting[],
  ids: readonly string[],
): ObjectSummary {
  const related = [...new Set(ids)];
  return { id, settings, related: related.slice(0, MAX_RELATED), relatedCount: related.length };
}

/** Only the Gateways of this controller have a planned status. */
export function gatewaySummaries(cluster: ClusterSnapshot, statuses: StatusPlan): readonly ObjectSummary[] {
  const routes = new Map<string, string[]>();
  for (const { object, status } of statuses)
    for (const { parentRef, conditions } of status.shape === 'route' ? status.parents : [])
      if (conditions.some((each) => each.type === 'Accepted' && each.status === 'True'))
        appendTo(routes, [parentRef.kind, parentRef.namespace, parentRef.name].join('/'), objectId(object));
  return statuses.flatMap(({ object, status }) => {
    if (status.shape !== 'gateway' && status.shape !== 'listenerset') return [];
    const key = `${object.namespace}/${object.name}`;
    const gateway = status.shape === 'gateway' ? cluster.Gateway.get(key) : undefined;
    const listeners = (gateway ?? cluster.ListenerSet.get(key))?.spec.listeners ?? [];
    const addresses = status.shape === 'gateway' ? status.addresses.map(({ value }) => value) : [];
    const settings = [
      ...(gateway ? [{ name: 'class', value: gateway.spec.gatewayClassName }] : []),
      ...(addresses.length > 0 ? [{ name: 'addresses', value: listText(addresses) }] : []),
      ...listeners.map(({ name, protocol, port, hostname = '*' }) => ({
        name: `listener ${name}`,
        value: `${protocol} ${hostname}:${port}`,
      })),
    ];
    const id = objectId(object);
    return [objectSummary(id, settings, routes.get(id) ?? [])];
  });
}

export function backendSummaries(
  upstreams: Iterable<Upstream>,
  routes: readonly RouteSummary[],
  states: EndpointStates,
): readonly ObjectSummary[] {
  const users = routesByBackend(routes);
  // One Service port may be several upstreams.
  return [...Map.groupBy(upstreams, ({ key }) => backendId(key))].map(([id, group]) => {
    const endpoints = Map.groupBy(
      group.flatMap((upstream) => states.of(upstream)),
      ({ state }) => state,
    );
    const settings = [...endpoints].map(([state, each]) => ({
      name: state,
      value: listText([...new Set(each.map(({ address }) => address))]),
    }));
    return objectSummary(id, settings, users.get(id) ?? []);
  });
}

/** Maps the ID of each backend to the IDs of the routes that name it. */
export function routesByBackend(routes: readonly RouteSummary[]): ReadonlyMap<string, readonly string[]> {
  const ids = new Map<string, string[]>();
  for (const { id, backends } of routes) for (const backend of backends) appendTo(ids, backend, id);
  return ids;
}
