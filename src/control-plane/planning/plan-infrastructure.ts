import type { ListenerNode } from '../graph/nodes/listener-node.js';
import { sortedBy } from '../../shared/util/collections/collections.js';
import { allListeners } from '../graph/all-listeners.js';
import type { Graph } from '../graph/graph.js';
import { StableValues } from '../graph/memory/memo.js';
import type { PlannedInfrastructure, PlannedSelection, PlannedService } from './status-plan.js';

/** Says what the objects made for Gateways must carry; the same object while nothing of it changed. */
export class InfrastructurePlanner {
  readonly #stable = new StableValues<PlannedInfrastructure>();
  readonly #selections = new StableValues<PlannedSelection>();

  plan(graph: Graph): readonly PlannedService[] {
    const { gateways, backends, policies } = graph;
    const planned = gateways.flatMap(({ node, accepted, address: { service } }) => {
      const { labels, annotations } = node.infrastructure;
      const isEmpty = Object.keys(labels).length === 0 && Object.keys(annotations).length === 0;
      if ((isEmpty && !service) || accepted.status !== 'True') return [];
      const planned = { gateway: node.ref, labels, annotations, ...(service && { service }) };
      return [this.#stable.keep(node.id, planned)];
    });
    this.#stable.endGeneration();
    const listeners = backends.length > 0 ? allListeners(graph) : [];
    const used = new Set(listeners.flatMap(({ node }) => filterServicesOf(node)));
    for (const { collector } of policies.telemetry.winners.values())
      if (collector) used.add(collector.service);
    // Another controller may serve the other XBackends.
    const selections = backends.flatMap(({ id, ref, selection }) => {
      const isUsed =
        selection &&
        (used.has(selection.service) ||
          policies.backendUse.gatewaysOf(`${ref.namespace}/${selection.service}`).size > 0);
      return isUsed ? [this.#selections.keep(id, { backend: ref, ...selection })] : [];
    });
    this.#selections.endGeneration();
    return [...sortedBy(planned, ({ gateway }) => `${gateway.namespace}\0${gateway.name}`), ...selections];
  }
}

function filterServicesOf({ filters = [] }: ListenerNode): readonly string[] {
  return filters.flatMap(({ backend }) => (backend && 'target' in backend ? [backend.target.service] : []));
}
