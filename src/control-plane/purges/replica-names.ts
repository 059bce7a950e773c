import { listAt, textAt, valueAt } from '../kube/client/json.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import { collectionPath, type ObjectName } from '../kube/client/resource-path.js';

const SLICES = { group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices', namespaced: true };
const MAX_SLICES = 500;

export interface Replica {
  readonly name: string;
  /** Undefined if the endpoint has none. */
  readonly address: string | undefined;
  /** The pod gets no traffic now, but it may be running and keep its cache. */
  readonly isUnready?: true;
}

export async function replicaNames(
  client: Pick<KubeClient, 'list'>,
  service: ObjectName,
): Promise<readonly string[]> {
  return (await listReplicas(client, service)).filter(({ isUnready }) => !isUnready).map(({ name }) => name);
}

/** The pods of a Service, ready or not. A pod that starts later catches up by itself: see `DiskCatchUp`. */
export async function listReplicas(
  client: Pick<KubeClient, 'list'>,
  service: ObjectName,
): Promise<readonly Replica[]> {
  const { items } = await client.list(collectionPath(SLICES, service.namespace), {
    labelSelector: `kubernetes.io/service-name=${service.name}`,
    limit: MAX_SLICES,
  });
  const replicas = items
    .flatMap((slice) => listAt(slice, 'endpoints'))
    .flatMap((endpoint) => {
      const name = textAt(endpoint, 'targetRef', 'name');
      const address = listAt(endpoint, 'addresses').find((one) => typeof one === 'string');
      const isUnready = valueAt(endpoint, 'conditions', 'ready') === false;
      return name === undefined ? [] : [{ name, address, ...(isUnready && { isUnready }) }];
    });
  // A pod is in one slice for each family of addresses. It is ready if any of them says so.
  const readyLast = replicas.toSorted((a, b) => Number(!a.isUnready) - Number(!b.isUnready));
  return [...new Map(readyLast.map((replica) => [replica.name, replica])).values()];
}
