import { sortedBy } from '../util/collections/collections.js';
import type { Graph } from '../graph/graph.js';
import { StableValues } from '../graph/memory/memo.js';
import type { PlannedInfrastructure } from './status-plan.js';

/** Says what the objects made for Gateways must carry; the same object while nothing of it changed. */
export class InfrastructurePlanner {
  readonly #stable = new StableValues<PlannedInfrastructure>();

  plan({ gateways }: Graph): readonly PlannedInfrastructure[] {
    const planned = gateways.flatMap(({ node, accepted, address: { service } }) => {
      const { labels, annotations } = node.infrastructure;
      const isEmpty = Object.keys(labels).length === 0 && Object.keys(annotations).length === 0;
      if ((isEmpty && !service) || accepted.status !== 'True') return [];
      const planned = { gateway: node.ref, labels, annotations, ...(service && { service }) };
      return [this.#stable.keep(node.id, planned)];
    });
    this.#stable.endGeneration();
    return sortedBy(planned, ({ gateway }) => `${gateway.namespace}\0${gateway.name}`);
  }
}
