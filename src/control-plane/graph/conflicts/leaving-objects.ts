import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Namespace } from '../../apis/core/index.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';

/** The kinds whose objects claim hostnames or ports. */
const CLAIMING_KINDS = [
  'Gateway',
  'ListenerSet',
  'HTTPRoute',
  'GRPCRoute',
  'TLSRoute',
  'TCPRoute',
  'UDPRoute',
  'Ingress',
] as const;

type Objects = ReadonlyMap<string, KubernetesObject>;

interface Marked {
  readonly from: Objects;
  readonly result: Objects;
}

/**
 * Treats the objects of a terminating namespace as being deleted themselves. Kubernetes deletes the pods of a
 * namespace first and everything else afterwards, so for half a minute an Ingress without a backend would
 * still be the oldest claim to its host.
 */
export class LeavingObjects {
  readonly #marked = new Map<string, Marked>();
  /** Caches the copy of an object, so that it keeps its identity in the next pass. */
  readonly #copies = new WeakMap<KubernetesObject, KubernetesObject>();
  #namespaces: ReadonlyMap<string, Namespace> | undefined;
  /** When the deletion of a namespace began, by its name. */
  #leaving: ReadonlyMap<string, string> = new Map();

  /** Gives the objects of terminating namespaces a `deletionTimestamp`. Returns the same snapshot if there are none. */
  mark(cluster: ClusterSnapshot): ClusterSnapshot {
    if (cluster.Namespace !== this.#namespaces) this.#findTerminating(cluster.Namespace);
    if (this.#leaving.size === 0) return cluster;
    const marked = CLAIMING_KINDS.map((kind) => [kind, this.#markKind(kind, cluster[kind])]);
    return { ...cluster, ...Object.fromEntries(marked) } as ClusterSnapshot;
  }

  #findTerminating(namespaces: ReadonlyMap<string, Namespace>): void {
    this.#namespaces = namespaces;
    const leaving = new Map<string, string>();
    for (const [name, { metadata }] of namespaces) {
      if (metadata.deletionTimestamp !== undefined) leaving.set(name, metadata.deletionTimestamp);
    }
    if (leaving.size === this.#leaving.size && [...leaving.keys()].every((name) => this.#leaving.has(name)))
      return;
    this.#leaving = leaving;
    this.#marked.clear();
  }

  #markKind(kind: string, from: Objects): Objects {
    const known = this.#marked.get(kind);
    if (known?.from === from) return known.result;
    const changes: [string, KubernetesObject][] = [];
    for (const [key, object] of from) {
      const since = this.#leaving.get(object.metadata.namespace ?? '');
      if (since !== undefined) changes.push([key, this.#copyOf(object, since)]);
    }
    const result = changes.length === 0 ? from : updateMap(from, changes);
    this.#marked.set(kind, { from, result });
    return result;
  }

  #copyOf(object: KubernetesObject, deletionTimestamp: string): KubernetesObject {
    const known = this.#copies.get(object);
    if (known) return known;
    const copy = { ...object, metadata: { deletionTimestamp, ...object.metadata } };
    this.#copies.set(object, copy);
    return copy;
  }
}
