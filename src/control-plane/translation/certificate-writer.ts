import type { Certificate } from '../../shared/ir/tls.js';
import { addCount, collect } from '../../shared/util/collections/collections.js';
import { changedKeys, listDifference } from '../../shared/util/collections/differences.js';
import { firstIndex } from '../../shared/util/collections/list.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { updateSortedArray } from '../../shared/util/collections/update-sorted.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { allListeners } from '../graph/all-listeners.js';
import type { GraphContext } from '../graph/context.js';
import type { Graph, ResolvedListener } from '../graph/graph.js';
import {
  type CertificateNode,
  type ListenerCertificate,
  SECRET_KEY_PREFIX,
} from '../graph/references/certificate-node.js';
import { toCertificate } from './tls.js';

type Secrets = ClusterSnapshot['Secret'];

/** Keeps the sorted list of certificates, in which unchanged ones are the same objects. */
export class CertificateWriter {
  readonly #certificateOf: GraphContext['certificateOf'];
  /** The certificates of served listeners, and the number of listeners that have each. */
  readonly #served = new Map<string, ListenerCertificate>();
  readonly #counts = new Map<string, number>();
  #graph: Graph | undefined;
  #secrets: Secrets = new Map();
  #others: ReadonlyMap<string, CertificateNode> = new Map();
  #certificates: readonly Certificate[] = [];

  constructor(certificateOf: GraphContext['certificateOf']) {
    this.#certificateOf = certificateOf;
  }

  /**
   * The certificates of all served listeners, the client certificates that Gateways and policies present to
   * backends, and the default certificate. That one changes only with `secrets`.
   */
  write(graph: Graph, secrets: Secrets, byDefault: CertificateNode | undefined): readonly Certificate[] {
    const before = this.#certificates;
    if (graph === this.#graph && secrets === this.#secrets) return before;
    const nodes = [
      ...graph.gateways.map(({ node }) => node.clientCertificate),
      ...[...graph.policies.backendTls.policies, ...graph.backends].map(({ certificate }) => certificate),
      byDefault,
    ].filter((node) => node !== undefined);
    const others = new Map(nodes.map((node) => [node.key, node]));
    const outdated = new Set([
      ...this.#followListeners(graph),
      ...changedKeys(this.#others, others),
      ...[...changedKeys(this.#secrets, secrets)].map((key) => SECRET_KEY_PREFIX + key),
    ]);
    [this.#graph, this.#secrets, this.#others] = [graph, secrets, others];
    const changes = [...outdated].flatMap((key) => {
      const nearest = before[firstIndex(before, (one) => one.key < key)];
      const known = nearest?.key === key ? nearest : undefined;
      const node = others.get(key) ?? this.#readServed(key);
      const certificate = node && shareStructure(known, toCertificate(node));
      return certificate === known ? [] : [[key, certificate] as const];
    });
    return (this.#certificates = updateSortedArray(before, changes, ({ key }) => key));
  }

  /** Returns the keys of the certificates whose listeners changed. */
  #followListeners(graph: Graph): readonly string[] {
    const difference = listDifference(this.#graph ? allListeners(this.#graph) : [], allListeners(graph));
    const removed = collect(difference.removed, servedCertificates);
    const added = collect(difference.added, servedCertificates);
    for (const { key } of removed) if (!addCount(this.#counts, key, -1)) this.#served.delete(key);
    for (const certificate of added) {
      addCount(this.#counts, certificate.key, 1);
      this.#served.set(certificate.key, certificate);
    }
    return [...removed, ...added].map(({ key }) => key);
  }

  #readServed(key: string): CertificateNode | undefined {
    const served = this.#served.get(key);
    if (!served || served.pair) return served;
    const secret = key.slice(SECRET_KEY_PREFIX.length);
    return this.#certificateOf(secret, this.#secrets.get(secret));
  }
}

function servedCertificates({ node, served }: ResolvedListener): readonly ListenerCertificate[] {
  return served ? (node.tls?.certificates ?? []) : [];
}
