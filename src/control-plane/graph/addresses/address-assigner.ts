import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Libraries } from '../libraries.js';
import type { Tables } from '../memory/lookup.js';
import { Memo, StableValues } from '../memory/memo.js';
import type { Rows } from '../memory/rows.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import { assignPoolAddresses, type HeldAddresses } from './address-pool.js';
import { wantsAddress } from './address-requests.js';
import { assignOwnServices } from './own-services.js';
import { sharedAddress, type PublishedAddresses, refuseSharedAddress } from './gateway-address.js';
import type { AddressOutcome, PublishedPorts } from './address-outcome.js';
import { withRoutability } from './routability.js';

interface AddressInput {
  readonly cluster: ClusterSnapshot;
  readonly publishedAddresses: PublishedAddresses;
  readonly publishedPorts?: PublishedPorts | undefined;
  readonly tables: Tables<Rows>;
}

const NOTHING_HELD: readonly { readonly value: string }[] = [];

/** Assigns addresses to Gateways according to the mode of their class, and remembers the assignments. */
export class AddressAssigner {
  readonly #libraries: Libraries;
  readonly #assumesServices: boolean;
  readonly #assigned = new Memo<ReadonlyMap<string, AddressOutcome>>();
  readonly #outcomes = new StableValues<AddressOutcome>();
  #held: HeldAddresses = new Map();

  constructor(libraries: Libraries, assumesServices = false) {
    this.#libraries = libraries;
    this.#assumesServices = assumesServices;
  }

  /** By Gateway. */
  assign(gateways: readonly GatewayNode[], input: AddressInput): ReadonlyMap<string, AddressOutcome> {
    const { cluster, publishedAddresses, publishedPorts } = input;
    const pools = [...cluster.AddressPool.values()];
    const inMode = (mode: string): readonly GatewayNode[] =>
      gateways.filter((node) => node.parameters.addressing === mode && !node.refused && wantsAddress(node));
    const [pooled, owning] = [inMode('pool'), inMode('service')];
    const published = publishedPorts && cluster.Service.get(publishedPorts.service);
    const held = new Map(pooled.map(({ id }) => [id, this.#heldBy(id, cluster)]));
    const inputs = [
      publishedAddresses,
      publishedPorts,
      published,
      cluster.Namespace,
      ...gateways,
      '|',
      ...pools,
      '|',
      ...held.values(),
      // Services change often, and matter only to Gateways that have their own.
      ...(owning.length > 0 ? [cluster.Service, ...input.tables.listenerSets.values()] : []),
    ];
    const assigned = this.#assigned.get('all', inputs, () => {
      const lookup = {
        find: <K extends keyof Rows>(table: K, key: string) => input.tables[table].get(key),
      };
      const ownServices = assignOwnServices(owning, {
        services: cluster.Service,
        listenerSets: input.tables.listenerSets.values(),
        published: publishedPorts,
        assumesServices: this.#assumesServices,
        libraries: this.#libraries,
      });
      const fromPools = assignPoolAddresses(pooled, pools, held, { lookup, libraries: this.#libraries });
      return this.#settle(gateways, (node) => {
        if (!wantsAddress(node))
          return withRoutability(node, { bind: [], addresses: [] }, undefined, this.#libraries);
        const own = fromPools.get(node.id) ?? ownServices.get(node.id);
        if (own?.isAssumed) return own;
        if (own) {
          const service = own.service && cluster.Service.get(`${own.service.namespace}/${own.service.name}`);
          return withRoutability(node, own, service, this.#libraries);
        }
        const refusal = refuseSharedAddress(node, published);
        if (refusal) return refusal;
        const shared = {
          ...sharedAddress(node, publishedAddresses, this.#libraries),
          ...(publishedPorts && { reachable: publishedPorts }),
        };
        return withRoutability(node, shared, published, this.#libraries);
      });
    });
    this.#held = new Map(pooled.map(({ id }) => [id, assigned.get(id)?.addresses ?? []]));
    return assigned;
  }

  endGeneration(): void {
    this.#assigned.endGeneration();
  }

  #settle(
    gateways: readonly GatewayNode[],
    outcomeOf: (node: GatewayNode) => AddressOutcome,
  ): ReadonlyMap<string, AddressOutcome> {
    const outcomes = gateways.map(
      (node) => [node.id, this.#outcomes.keep(node.id, outcomeOf(node))] as const,
    );
    this.#outcomes.endGeneration();
    return new Map(outcomes);
  }

  /** From this process's memory, or after a start from the status of the Gateway. */
  #heldBy(id: string, cluster: ClusterSnapshot): readonly { readonly value: string }[] {
    return this.#held.get(id) ?? cluster.Gateway.get(id)?.status?.addresses ?? NOTHING_HELD;
  }
}
