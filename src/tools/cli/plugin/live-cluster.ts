import { type ClusterSnapshot, clusterOf } from '../../../control-plane/apis/cluster-snapshot.js';
import { type Kind, type KindDescription, KINDS } from '../../../control-plane/apis/kinds.js';
import { keyOf } from '../../../control-plane/apis/meta.js';
import type { ObjectsByKind } from '../../../control-plane/apis/objects.js';
import { listAt } from '../../../control-plane/kube/client/json.js';
import { decodeObject } from '../../../control-plane/kube/watch/decode-object.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { Kubectl } from './kubectl.js';

export interface LiveCluster {
  readonly cluster: ClusterSnapshot;
  /** The kinds that the user may not list. */
  readonly forbidden: readonly Kind[];
}

/** These do not affect how a request is routed, and EndpointSlices are the largest list. */
const SKIPPED: ReadonlySet<Kind> = new Set(['EndpointSlice', 'CachePurge']);
/** Helm's release records are large, and no route refers to them. */
const SECRET_SELECTOR = '--field-selector=type!=helm.sh/release.v1';
const PARALLEL_LISTS = 4;

/** Lists the objects of all namespaces with the user's own permissions. */
export async function readLiveCluster(kubectl: Pick<Kubectl, 'json'>): Promise<LiveCluster> {
  const items = new Map<Kind, readonly unknown[] | 'forbidden'>();
  const queue = KINDS.filter(({ kind }) => !SKIPPED.has(kind)).values();
  const work = async (): Promise<void> => {
    for (const description of queue) items.set(description.kind, await list(kubectl, description));
  };
  await Promise.all(Array.from({ length: PARALLEL_LISTS }, work));
  return {
    cluster: clusterOf((kind) => {
      const listed = items.get(kind) ?? [];
      return decodeAll(kind, listed === 'forbidden' ? [] : listed);
    }),
    forbidden: KINDS.flatMap(({ kind }) => (items.get(kind) === 'forbidden' ? [kind] : [])),
  };
}

async function list(
  kubectl: Pick<Kubectl, 'json'>,
  { kind, plural, group }: KindDescription,
): Promise<readonly unknown[] | 'forbidden'> {
  const resource = group === '' ? plural : `${plural}.${group}`;
  try {
    return listAt(
      await kubectl.json([
        'get',
        resource,
        '--all-namespaces',
        ...(kind === 'Secret' ? [SECRET_SELECTOR] : []),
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
