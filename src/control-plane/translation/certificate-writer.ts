import type { Certificate } from '../../shared/ir/tls.js';
import { changedKeys } from '../../shared/util/collections/differences.js';
import { firstIndex } from '../../shared/util/collections/list.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { updateSortedArray } from '../../shared/util/collections/update-sorted.js';
import type { Graph } from '../graph/graph.js';
import type { CertificateNode } from '../graph/references/certificate-node.js';
import { toCertificate } from './tls.js';

/** Keeps the sorted list of certificates, in which unchanged ones are the same objects. */
export class CertificateWriter {
  #nodes: ReadonlyMap<string, CertificateNode> = new Map();
  #certificates: readonly Certificate[] = [];

  /**
   * The certificates of all served listeners, the client certificates that Gateways and policies present to
   * backends, and the default certificate.
   */
  write(graph: Graph, another: CertificateNode | undefined): readonly Certificate[] {
    const nodes = new Map<string, CertificateNode>();
    const add = (node: CertificateNode | undefined): void => {
      if (node) nodes.set(node.key, node);
    };
    for (const owner of [...graph.gateways, ...graph.listenerSets])
      for (const { node, served } of owner.listeners) if (served) node.tls?.certificates.forEach(add);
    for (const { node } of graph.gateways) add(node.clientCertificate);
    for (const { certificate } of [...graph.policies.backendTls.policies, ...graph.backends])
      add(certificate);
    add(another);
    const before = this.#certificates;
    const changes = [...changedKeys(this.#nodes, nodes)].map((key) => {
      const [node, known] = [nodes.get(key), before[firstIndex(before, (one) => one.key < key)]];
      return [key, node && shareStructure(known, toCertificate(node))] as const;
    });
    this.#nodes = nodes;
    return (this.#certificates = updateSortedArray(before, changes, ({ key }) => key));
  }
}
