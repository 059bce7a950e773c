import { listAt, textAt, valueAt } from '../kube/client/json.js';
import type { KubeClient } from '../kube/client/kube-client.js';
import { collectionPath, type ObjectName } from '../kube/client/resource-path.js';

const SLICES = { group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices', namespaced: true };
const MAX_SLICES = 500;

/** The pods that get traffic by a Service now. Those that do not serve yet have nothing stored that could be wrong. */
export async function replicaNames(
  client: Pick<KubeClient, 'list'>,
  { namespace, name }: ObjectName,
): Promise<readonly string[]> {
  const labelSelector = `kubernetes.io/service-name=${name}`;
  const { items } = await client.list(collectionPath(SLICES, namespace), {
    labelSelector,
    limit: MAX_SLICES,
  });
  const names = items
    .flatMap((slice) => listAt(slice, 'endpoints'))
    .filter((endpoint) => valueAt(endpoint, 'conditions', 'ready') !== false)
    .flatMap((endpoint) => textAt(endpoint, 'targetRef', 'name') ?? []);
  // In one slice for each family of addresses.
  return [...new Set(names)];
}
