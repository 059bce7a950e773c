import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Service } from '../../apis/core/service.js';
import { gatewayConditions } from '../conditions/gateway.js';
import type { Libraries } from '../libraries.js';
import type { Tables } from '../memory/lookup.js';
import { Memo, StableValues } from '../memory/memo.js';
import type { Rows } from '../memory/rows.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { AddressOutcome, PublishedPorts, StatusAddress } from './address-outcome.js';
import { assignPoolAddresses, type HeldAddresses } from './address-pool.js';
import {
  type AddressRequests,
  CLUSTER_SCOPE,
  isClusterInternal,
  SENTINEL_SCOPE,
  wantsAddress,
} from './address-requests.js';
import { type PublishedAddresses, refuseSharedAddress, sharedAddress } from './gateway-address.js';
import { assignOwnServices } from './own-services.js';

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

/**
 * Adds the entries with a routability to what the addressing mode has assigned (GEP-5093).
 * @param service the one that leads to the Gateway's listeners; its ClusterIPs satisfy `Cluster`
 */
function withRoutability(
  requests: AddressRequests,
  outcome: AddressOutcome,
  service: Service | undefined,
  libraries: Libraries,
): AddressOutcome {
  const clusterIps = service ? clusterIpsOf(service) : [];
  const ordinary = isClusterInternal(requests) ? [] : scoped(outcome.addresses, requests, clusterIps);
  const free = new Set(clusterIps.filter((ip) => ordinary.every(({ value }) => value !== ip)));
  const addresses = [...ordinary];
  const unassigned = [...requests.unsupportedAddresses];
  // Entries with a value choose first.
  for (const { value = '' } of requests.clusterAddresses.toSorted(
    (a, b) => Number(!a.value) - Number(!b.value),
  )) {
    const found = [...free].find((ip) => value === '' || ip === libraries.canonicalAddress(value));
    if (found === undefined) unassigned.push(`spec.addresses: ${describeMissing(value)}`);
    else {
      free.delete(found);
      addresses.push({ type: 'IPAddress', value: found, routability: CLUSTER_SCOPE });
    }
  }
  if (unassigned.length === 0) return { ...outcome, addresses };
  const message = unassigned.join('; ');
  if (addresses.length > 0) return { ...outcome, addresses, unassigned: message };
  return {
    ...outcome,
    bind: [],
    addresses,
    problem: outcome.problem ?? gatewayConditions.addressNotAssigned(message),
  };
}

function describeMissing(value: string): string {
  return value === ''
    ? 'no ClusterIP is available for routability Cluster'
    : `${value} is not a ClusterIP of the Gateway's Service`;
}

function scoped(
  addresses: readonly StatusAddress[],
  { requestedAddresses }: AddressRequests,
  clusterIps: readonly string[],
): readonly StatusAddress[] {
  const sentinels = requestedAddresses.filter(({ routability }) => routability === SENTINEL_SCOPE);
  const unnamed = sentinels.filter(({ value = '' }) => value === '').length;
  return addresses.map((address, index) => {
    if (index < unnamed || sentinels.some(({ value }) => value === address.value))
      return { ...address, routability: SENTINEL_SCOPE };
    return clusterIps.includes(address.value) ? { ...address, routability: CLUSTER_SCOPE } : address;
  });
}

function clusterIpsOf({ spec }: Service): readonly string[] {
  return (spec.clusterIPs ?? [spec.clusterIP ?? '']).filter((ip) => ip !== '' && ip !== 'None');
}
