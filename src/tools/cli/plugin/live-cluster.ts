import {
  type ClusterSnapshot,
  clusterOf,
  withForeignPolicies,
} from '../../../control-plane/apis/cluster-snapshot.js';
import { FOREIGN_POLICY_RESOURCES, readForeignPolicy } from '../../../control-plane/apis/foreign-policy.js';
import { type Kind, KINDS } from '../../../control-plane/apis/kinds.js';
import { keyOf } from '../../../control-plane/apis/meta.js';
import type { ObjectsByKind } from '../../../control-plane/apis/objects.js';
import { listAt } from '../../../control-plane/kube/client/json.js';
import { decodeObject } from '../../../control-plane/kube/watch/decode-object.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { Kubectl } from './kubectl.js';

export interface LiveCluster {
  readonly cluster: ClusterSnapshot;
  /** The kinds that the user may not list. */
  readonly forbidden: readonly string[];
}

/** These do not affect how a request is routed, and EndpointSlices are the largest list. */
const SKIPPED: ReadonlySet<Kind> = new Set(['EndpointSlice', 'CachePurge']);
/** Helm's release records are large, and no route refers to them. */
const SECRET_SELECTOR = '--field-selector=type!=helm.sh/release.v1';
const PARALLEL_LISTS = 4;

/** Lists the objects of all namespaces with the user's own permissions. */
export async function readLiveCluster(kubectl: Pick<Kubectl, 'json'>): Promise<LiveCluster> {
  const items = new Map<string, readonly unknown[] | 'forbidden'>();
  const resources = new Map<string, string>([
    ...KINDS.filter(({ kind }) => !SKIPPED.has(kind)).map(
      ({ kind, plural, group }) => [kind, group === '' ? plural : `${plural}.${group}`] as const,
    ),
    ...FOREIGN_POLICY_RESOURCES.map((resource) => [resource, resource] as const),
  ]);
  const queue = resources.entries();
  const work = async (): Promise<void> => {
    for (const [name, resource] of queue) items.set(name, await list(kubectl, resource));
  };
  await Promise.all(Array.from({ length: PARALLEL_LISTS }, work));
  const itemsOf = (name: string): readonly unknown[] => {
    const listed = items.get(name) ?? [];
    return listed === 'forbidden' ? [] : listed;
  };
  return {
    cluster: withForeignPolicies(
      clusterOf((kind) => decodeAll(kind, itemsOf(kind))),
      FOREIGN_POLICY_RESOURCES.flatMap(itemsOf).flatMap((item) => readForeignPolicy(item) ?? []),
    ),
    forbidden: [...resources.keys()].filter((name) => items.get(name) === 'forbidden'),
  };
}

async function list(
  kubectl: Pick<Kubectl, 'json'>,
  resource: string,
): Promise<readonly unknown[] | 'forbidden'> {
  try {
    return listAt(
      await kubectl.json([
        'get',
        resource,
        '--all-namespaces',
        ...(resource === 'secrets' ? [SECRET_SELECTOR] : []),
      ]),
      'items',
    );
  } catch (error) {
    if (messageOf(error).includes("doesn't have a resource type")) return [];
    if (messageOf(error).includes('(Forbidden)')) return 'forbidden';
    throw error;
  }
}

/** The gateway skips an object that it cannot decode, too. */
function decodeAll<K extends Kind>(
  kind: K,
  items: readonly unknown[],
): ReadonlyMap<string, ObjectsByKind[K]> {
  const decoded = items.map((item) => decodeObject(kind, item));
  return new Map(
    decoded.flatMap((one) => ('object' in one ? [[keyOf(one.object), one.object] as const] : [])),
  );
}
