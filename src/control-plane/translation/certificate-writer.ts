import type { Certificate } from '../../shared/ir/tls.js';
import { collect } from '../../shared/util/collections/collections.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import { firstIndex } from '../../shared/util/collections/list.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { updateSortedArray } from '../../shared/util/collections/update-sorted.js';
import { allListeners } from '../graph/all-listeners.js';
import type { Graph, ResolvedListener } from '../graph/graph.js';
import type { CertificateNode } from '../graph/references/certificate-node.js';
import { toCertificate } from './tls.js';

/** Keeps the sorted list of certificates, in which unchanged ones are the same objects. */
export class CertificateWriter {
  #listeners: readonly ResolvedListener[] = [];
  #others: readonly CertificateNode[] = [];
  #certificates: readonly Certificate[] = [];

  /**
   * The certificates of all served listeners, the client certificates that Gateways and policies present to
   * backends, and the default certificate.
   */
  write(graph: Graph, another: CertificateNode | undefined): readonly Certificate[] {
    const listeners = allListeners(graph);
    const others = [
      ...graph.gateways.map(({ node }) => node.clientCertificate),
      ...[...graph.policies.backendTls.policies, ...graph.backends].map(({ certificate }) => certificate),
      another,
    ].filter((node) => node !== undefined);
    const { removed, added } = listDifference(this.#listeners, listeners);
    const nodes = new Map<string, CertificateNode | undefined>();
    for (const { key } of [...collect([...removed, ...added], servedCertificates), ...this.#others])
      nodes.set(key, undefined);
    // An unchanged listener may use the same certificate.
    const keep = (node: CertificateNode): void => {
      if (nodes.has(node.key)) nodes.set(node.key, node);
    };
    if (nodes.size > 0) for (const listener of listeners) servedCertificates(listener).forEach(keep);
    for (const node of others) nodes.set(node.key, node);
    [this.#listeners, this.#others] = [listeners, others];
    const before = this.#certificates;
    const changes = [...nodes].flatMap(([key, node]) => {
      const known = before[firstIndex(before, (one) => one.key < key)];
      const certificate = node && shareStructure(known, toCertificate(node));
      return certificate === known ? [] : [[key, certificate] as const];
    });
    return (this.#certificates = updateSortedArray(before, changes, ({ key }) => key));
  }
}

function servedCertificates({ node, served }: ResolvedListener): readonly CertificateNode[] {
  return served ? (node.tls?.certificates ?? []) : [];
}
