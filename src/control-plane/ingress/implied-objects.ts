import type { NamespacedName } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { ReferenceGrant } from '../apis/gateway/reference-grant.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { keyOf } from '../apis/meta.js';
import type { ObjectsByKind } from '../apis/objects.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import { JoinedMaps } from '../../shared/util/collections/joined-maps.js';
import { updateMap } from '../../shared/util/collections/versioned-map.js';
import type { List } from '../../shared/util/collections/list.js';
import type { Referrer } from '../graph/references/reference-grant.js';

/** An object that is derived from Ingresses. */
export type ImpliedObject = ObjectsByKind[
  | 'GatewayClass'
  | 'Gateway'
  | 'ListenerSet'
  | 'HTTPRoute'
  | 'TricksterTrafficPolicy'
  | 'TricksterCachePolicy'
  | 'BackendTLSPolicy'
  | 'TLSRoute'
  | 'TCPRoute'
  | 'UDPRoute'
  | 'Secret'
  | 'ReferenceGrant'];

interface OfKind {
  objects: ReadonlyMap<string, ImpliedObject>;
  readonly joined: JoinedMaps<ImpliedObject>;
}

/** Adds the implied objects to a snapshot. The map of a kind keeps its identity until one of its objects changes. */
export class ImpliedObjects {
  readonly #kinds = new Map<ImpliedObject['kind'], OfKind>();
  #objects: List<ImpliedObject> = [];

  /** No two objects of a kind may have the same key. */
  addTo(cluster: ClusterSnapshot, objects: List<ImpliedObject>): ClusterSnapshot {
    const { removed, added } = listDifference(this.#objects, objects);
    this.#objects = objects;
    const present = new Set(added);
    for (const [kind, changed] of Map.groupBy([...removed, ...added], (object) => object.kind)) {
      const ofKind = this.#kinds.get(kind) ?? {
        objects: new Map<string, ImpliedObject>(),
        joined: new JoinedMaps(),
      };
      ofKind.objects = updateMap(
        ofKind.objects,
        changed.map((one) => [keyOf(one), present.has(one) ? one : undefined]),
      );
      this.#kinds.set(kind, ofKind);
    }
    const maps = [...this.#kinds].map(
      ([kind, own]) => [kind, own.joined.of(cluster[kind], own.objects)] as const,
    );
    return { ...cluster, ...Object.fromEntries(maps) };
  }
}

/** Builds a ReferenceGrant, in the namespace of a core object, that lets `from` refer to that object. */
export function impliedGrant(
  name: string,
  from: Referrer,
  to: NamespacedName & { readonly kind: string },
): ReferenceGrant {
  return {
    apiVersion: `${GATEWAY_GROUP}/v1`,
    kind: 'ReferenceGrant',
    metadata: { namespace: to.namespace, name },
    spec: { from: [from], to: [{ group: '', kind: to.kind, name: to.name }] },
  };
}
