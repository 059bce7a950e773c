import type { Endpoint, EndpointSlice } from '../apis/core/endpoint-slice.js';
import type { Service } from '../apis/core/service.js';

/** How a replica of the gateway learns where it runs. */
export interface ReplicaIdentity {
  /** Set by the operator; wins over what the pod's endpoint says. */
  readonly zone?: string;
  readonly pod?: { readonly namespace: string; readonly name: string };
}

export interface Locality {
  readonly zone: string | undefined;
  readonly node: string | undefined;
}

/**
 * The pod is an endpoint of its own Service, which reveals its zone and node without permission to read
 * Nodes.
 */
export function findLocality(
  { zone, pod }: ReplicaIdentity,
  slices: ReadonlyMap<string, readonly EndpointSlice[]>,
): Locality {
  const own =
    pod &&
    [...slices]
      .flatMap(([service, ofService]) => (service.startsWith(`${pod.namespace}/`) ? ofService : []))
      .map((slice) => ownEndpointIn(slice, pod))
      .find((endpoint) => endpoint !== undefined);
  return { zone: zone ?? own?.zone, node: own?.nodeName };
}

export function ownEndpointIn(
  { metadata, endpoints }: EndpointSlice,
  pod: ReplicaIdentity['pod'],
): Endpoint | undefined {
  return pod?.namespace === metadata.namespace
    ? endpoints.find(({ targetRef }) => targetRef?.name === pod.name)
    : undefined;
}

/**
 * How far each endpoint is from this replica: 0 for the preferred ones. The rules are kube-proxy's: hints count only if
 * every ready endpoint has them and one names this zone or node. Without hints, `trafficDistribution` compares the
 * endpoints' own zones and nodes, which covers EndpointSlices that no controller writes hints for.
 */
export function distancesOf(
  ready: readonly Endpoint[],
  service: Service | undefined,
  { zone, node }: Locality,
): (endpoint: Endpoint) => number {
  const distribution = service?.spec.trafficDistribution ?? '';
  const levels = [
    nearness(
      ready,
      node,
      ({ hints }) => hints?.forNodes,
      distribution === 'PreferSameNode' ? ({ nodeName }) => nodeName : undefined,
    ),
    nearness(
      ready,
      zone,
      ({ hints }) => hints?.forZones,
      PREFERS_ZONE.has(distribution) ? (endpoint) => endpoint.zone : undefined,
    ),
  ].filter((isNear) => isNear !== undefined);
  return (endpoint) => {
    const level = levels.findIndex((isNear) => isNear(endpoint));
    return level < 0 ? levels.length : level;
  };
}

const PREFERS_ZONE: ReadonlySet<string> = new Set(['PreferClose', 'PreferSameZone', 'PreferSameNode']);

/** Undefined if no ready endpoint is near at this level. */
function nearness(
  ready: readonly Endpoint[],
  own: string | undefined,
  hintsOf: (endpoint: Endpoint) => readonly { readonly name: string }[] | undefined,
  locationOf: ((endpoint: Endpoint) => string | undefined) | undefined,
): ((endpoint: Endpoint) => boolean) | undefined {
  if (own === undefined) return undefined;
  const areHinted = ready.every((endpoint) => (hintsOf(endpoint) ?? []).length > 0);
  const isNear = (endpoint: Endpoint): boolean =>
    areHinted ? hintsOf(endpoint)?.some(({ name }) => name === own) === true : locationOf?.(endpoint) === own;
  return ready.some(isNear) ? isNear : undefined;
}
