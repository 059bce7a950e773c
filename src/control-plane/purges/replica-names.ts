import { listAt, textAt, valueAt } from '../kube/client/json.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import { collectionPath, type ObjectName } from '../kube/client/resource-path.js';

const SLICES = { group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices', namespaced: true };
const MAX_SLICES = 500;

export interface Replica {
  readonly name: string;
  /** Undefined if the endpoint has none. */
  readonly address: string | undefined;
}

export async function replicaNames(
  client: Pick<KubeClient, 'list'>,
  service: ObjectName,
): Promise<readonly string[]> {
  return (await listReplicas(client, service)).map(({ name }) => name);
}

/** The pods that get traffic by a Service now. A pod that starts later catches up by itself: see `DiskCatchUp`. */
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
    .filter((endpoint) => valueAt(endpoint, 'conditions', 'ready') !== false)
    .flatMap((endpoint) => {
      const name = textAt(endpoint, 'targetRef', 'name');
      const address = listAt(endpoint, 'addresses').find((one) => typeof one === 'string');
      return name === undefined ? [] : [{ name, address }];
    });
  // A pod is in one slice for each family of addresses.
  return [...new Map(replicas.map((replica) => [replica.name, replica])).values()];
}
