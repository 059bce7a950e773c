import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Service } from '../../apis/core/service.js';
import { isImplied } from '../../apis/ingress/implied-names.js';
import { gatewayConditions } from '../conditions/gateway.js';
import type { HostRecord } from '../conflicts/host-record.js';
import type { Libraries } from '../libraries.js';
import type { Tables } from '../memory/lookup.js';
import { Memo, StableValues } from '../memory/memo.js';
import type { Rows } from '../memory/rows.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { GraphSettings } from '../settings.js';
import type { AddressOutcome, PublishedPorts, StatusAddress } from './address-outcome.js';
import { assignPoolAddresses, bindRecorded, type HeldAddresses, type Holdings } from './address-pool.js';
import {
  type AddressRequests,
  CLUSTER_SCOPE,
  isClusterInternal,
  SENTINEL_SCOPE,
  wantsAddress,
} from './address-requests.js';
import { AddressServiceIndex } from './address-services.js';
import { reservedAddresses } from './recorded-addresses.js';
import { type PublishedAddresses, refuseSharedAddress, sharedAddress } from './gateway-address.js';
import { reachesOf } from './load-balancer-reach.js';
import { assignOwnServices, type OwnServices } from './own-services.js';

interface AddressInput {
  readonly cluster: ClusterSnapshot;
  readonly publishedAddresses: PublishedAddresses;
  readonly publishedPorts?: PublishedPorts | undefined;
  readonly tables: Tables<Rows>;
  readonly record: HostRecord;
}

const NOTHING_HELD: readonly { readonly value: string }[] = [];

/** Assigns addresses to Gateways according to the mode of their class, and remembers the assignments. */
export class AddressAssigner {
  readonly #libraries: Libraries;
  readonly #settings: GraphSettings;
  readonly #services = new AddressServiceIndex();
  readonly #assigned = new Memo<OwnServices>();
  readonly #outcomes = new StableValues<AddressOutcome>();
  /** The assignments of the last pass, which the statuses may not show yet. */
  #held: HeldAddresses = new Map();
  /** The Gateways of the first pass do not wait for their status, because there may be no leader to write it. */
  #initial: ReadonlySet<string> | undefined;

  constructor(libraries: Libraries, settings: GraphSettings) {
    this.#libraries = libraries;
    this.#settings = settings;
  }

  /** The outcomes are those of all Gateways. */
  assign(gateways: readonly GatewayNode[], input: AddressInput): OwnServices {
    const { cluster, publishedAddresses, publishedPorts, record } = input;
    const pools = [...cluster.AddressPool.values()];
    const inMode = (mode: string): readonly GatewayNode[] =>
      gateways.filter((node) => node.parameters.addressing === mode && !node.refused && wantsAddress(node));
    // The mode of a class with invalid parameters is unknown.
    const refused = pools.length > 0 ? gateways.filter((node) => node.refused) : [];
    const [pooled, owning] = [[...inMode('pool'), ...refused], inMode('service')];
    const published = publishedPorts && cluster.Service.get(publishedPorts.service);
    const services = this.#services.beside(published, cluster.Service);
    const listenerSets = owning.length > 0 ? [...input.tables.listenerSets.values()] : [];
    const recorded = new Map(
      pooled.map(({ id }) => [id, cluster.Gateway.get(id)?.status?.addresses ?? NOTHING_HELD]),
    );
    this.#initial ??= new Set(inMode('pool').map(({ id }) => id));
    const reserved = reservedAddresses(record, gateways, cluster);
    const inputs = [
      publishedAddresses,
      publishedPorts,
      published,
      cluster.Namespace,
      record.unread.join(),
      record.isRestored,
      JSON.stringify([...reserved]),
      ...gateways,
      '|',
      ...pools,
      '|',
      ...recorded.values(),
      services,
      ...listenerSets,
    ];
    const assigned = this.#assigned.get('all', inputs, () => {
      const ownServices = assignOwnServices(owning, {
        published,
        services,
        listenerSets,
        usedPorts: [
          ...[...gateways, ...listenerSets].flatMap(({ listeners }) => listeners),
          ...this.#settings.reservedPorts,
        ].map(({ port }) => port),
        assumesServices: this.#settings.assumesOwnServices === true,
        libraries: this.#libraries,
      });
      const fromPools = this.#fromPools(pooled, recorded, { ...input, reserved });
      const outcomes = this.#settle(gateways, (node) =>
        this.#outcomeOf(node, fromPools.get(node.id) ?? ownServices.outcomes.get(node.id), input),
      );
      return { ...ownServices, outcomes };
    });
    this.#held = new Map(
      pooled.map(({ id, refused: isRefused }) => {
        const { addresses = [], isReserved } = assigned.outcomes.get(id) ?? {};
        return [id, isRefused && !isReserved ? [] : addresses];
      }),
    );
    return assigned;
  }

  endGeneration(): void {
    this.#assigned.endGeneration();
  }

  /** The status is what all replicas see, so it takes precedence over this process's memory. */
  #fromPools(
    pooled: readonly GatewayNode[],
    recorded: HeldAddresses,
    { cluster, tables, record, reserved }: AddressInput & Pick<Holdings, 'reserved'>,
  ): ReadonlyMap<string, AddressOutcome> {
    const lookup = { find: <K extends keyof Rows>(table: K, key: string) => tables[table].get(key) };
    const libraries = this.#libraries;
    const remembered: HeldAddresses = this.#settings.reassignsAddresses === true ? new Map() : this.#held;
    // A status that was written before a restored record arrived must not overrule it.
    const statuses = record.isRestored ? withoutReserved(recorded, reserved) : recorded;
    const held = { statuses, reserved, remembered };
    const outcomes = assignPoolAddresses(pooled, cluster.AddressPool.values(), held, {
      lookup,
      libraries,
      unread: record.unread,
    });
    if (this.#settings.recordsAddresses !== true) return outcomes;
    return bindRecorded(outcomes, recorded, (id, address) => {
      const node = tables.gateways.get(id);
      // The Gateway of Ingresses has no status.
      if (!node || isImplied(node.ref) || this.#initial?.has(id)) return true;
      return node.requestedAddresses.some(({ value = '' }) => libraries.canonicalAddress(value) === address);
    });
  }

  /** @param own what a pool or the Gateway's own Service provides */
  #outcomeOf(node: GatewayNode, own: AddressOutcome | undefined, input: AddressInput): AddressOutcome {
    const { cluster, publishedAddresses, publishedPorts } = input;
    if (!wantsAddress(node))
      return withRoutability(node, { bind: [], addresses: [] }, undefined, this.#libraries);
    if (own?.isAssumed === true || own?.isReserved) return own;
    if (own) {
      const service = own.service && cluster.Service.get(`${own.service.namespace}/${own.service.name}`);
      return withRoutability(node, own, service, this.#libraries);
    }
    const published = publishedPorts && cluster.Service.get(publishedPorts.service);
    const refusal = refuseSharedAddress(node, published);
    if (refusal) return refusal;
    const shared = {
      ...sharedAddress(node, publishedAddresses, this.#libraries),
      ...(publishedPorts && { reachable: publishedPorts }),
      ...(published && { reaches: reachesOf(published.metadata.annotations, published.spec) }),
    };
    return withRoutability(node, shared, published, this.#libraries);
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
}

function withoutReserved(statuses: HeldAddresses, reserved: Holdings['reserved']): HeldAddresses {
  const taken = new Set([...reserved.values()].flat());
  return new Map(
    [...statuses].map(([id, all]) => [
      id,
      reserved.has(id) ? [] : all.filter(({ value }) => !taken.has(value)),
    ]),
  );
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
