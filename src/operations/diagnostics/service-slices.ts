/** What the EndpointSlices of a Service say about why it has no ready endpoint. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { SERVICE_NAME_LABEL } from '../../control-plane/apis/core/endpoint-slice.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { selectionServiceOf } from '../../control-plane/graph/nodes/backend.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import { perObject } from '../../shared/util/lazy.js';
import type { Problem } from '../management/api/overview.js';

const slicesByService = perObject((slices: ClusterSnapshot['EndpointSlice']) =>
  Map.groupBy(
    slices.values(),
    ({ metadata }) => `${metadata.namespace}/${metadata.labels?.[SERVICE_NAME_LABEL] ?? ''}`,
  ),
);

/**
 * Whether the selector of a backend (`Service/shop/cart/80`) finds no pod that stays, as after a scale to zero. A pod that
 * fails is listed as not ready. One that has no address yet is not listed.
 */
export function hasNoPods(backend: string, cluster: ClusterSnapshot): boolean {
  const { kind, namespace, name } = parseObjectKey(backend);
  const selecting = kind === 'XBackend' ? cluster.XBackend.get(`${namespace}/${name}`) : undefined;
  const key = `${namespace}/${selecting ? selectionServiceOf(selecting) : name}`;
  if (!cluster.Service.get(key)?.spec.selector) return false;
  const slices = slicesByService(cluster.EndpointSlice).get(key) ?? [];
  return slices.every(({ endpoints }) =>
    endpoints.every(({ conditions }) => conditions?.terminating === true),
  );
}

/** Explains a backend (`Service/shop/cart/80`) whose Service has endpoints, but none with the name of its port. */
export function slicePortMismatch(
  backend: string,
  cluster: ClusterSnapshot,
): Pick<Problem, 'cause' | 'fix'> | undefined {
  const { kind, namespace, name, section } = parseObjectKey(backend);
  const key = `${namespace}/${name}`;
  const service = kind === 'Service' ? cluster.Service.get(key) : undefined;
  const wanted = service?.spec.ports.find(({ port }) => String(port) === section);
  if (!service || !wanted) return undefined;
  const slices = (slicesByService(cluster.EndpointSlice).get(key) ?? []).filter(
    ({ endpoints }) => endpoints.length > 0,
  );
  const ports = slices.flatMap((slice) => slice.ports);
  if (!slices[0] || ports.some((one) => one.name === wanted.name && one.protocol === wanted.protocol))
    return undefined;
  const found = slices[0].ports.map((one) => `port "${one.name}" (${one.protocol})`).join(', ') || 'no port';
  return {
    cause: `The backend has no ready endpoints: EndpointSlice ${keyOf(slices[0])} has ${found}, but the Service’s port is "${wanted.name}" (${wanted.protocol}).`,
    // Kubernetes leaves out a port whose targetPort names no port of the pod.
    fix:
      service.spec.selector && typeof wanted.targetPort === 'string'
        ? `Name a container port "${wanted.targetPort}", or correct the Service’s targetPort.`
        : 'Give the port the same name and protocol in the EndpointSlice and in the Service.',
  };
}
