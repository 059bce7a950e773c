import { atField, joinMessages } from '../../../shared/causes/problem-message.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { Service } from '../../apis/core/service.js';
import { isImplied } from '../../apis/ingress/implied-names.js';
import { gatewayConditions } from '../conditions/gateway.js';
import type { HostRecord } from '../conflicts/host-record.js';
import type { Rows } from '../context.js';
import type { Libraries } from '../libraries.js';
import type { Tables } from '../memory/lookup.js';
import { Memo, StableValues } from '../memory/memo.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { GraphSettings } from '../settings.js';
import type { AddressOutcome, PublishedPorts, StatusAddress } from './address-outcome.js';
import {
  assignPoolAddresses,
  bindOnceInStatus,
  type HeldAddresses,
  type ExistingAssignments,
} from './address-pool.js';
import {
  type AddressRequests,
  CLUSTER_SCOPE,
  isClusterInternal,
  SENTINEL_SCOPE,
  wantsAddress,
} from './address-requests.js';
import { AddressServiceIndex } from './address-services.js';
import { reservedAddresses } from './recorded-addresses.js';
import { type PublishedAddresses, refuseSharedAddress, selectServiceAddresses } from './gateway-address.js';
import { reachesOf } from './load-balancer-reach.js';
import { assignOwnServices, type OwnServices } from './own-services.js';

interface AddressInput {
  readonly cluster: ClusterSnapshot;
  readonly publishedAddresses: PublishedAddresses;
  readonly publishedPorts?: PublishedPorts | undefined;
  readonly tables: Tables<Rows>;
  readonly record: HostRecord;
}

const NO_ADDRESSES: readonly { readonly value: string }[] = [];

/** Assigns addresses to Gateways according to the mode of their class, and remembers the assignments. */
export class AddressAssigner {
  readonly #libraries: Libraries;
  readonly #settings: GraphSettings;
  readonly #services = new AddressServiceIndex();
  readonly #assigned = new Memo<OwnServices>();
  readonly #outcomes = new StableValues<AddressOutcome>();
  /** The assignments of the last pass, which the statuses may not show yet. */
  #held: HeldAddresses = new Map();
  /** The Gateways that existed at startup. They are served before their status has the address, because there may be no leader. */
  #gatewaysAtStartup: ReadonlySet<string> | undefined;

  constructor(libraries: Libraries, settings: GraphSettings) {
    this.#libraries = libraries;
    this.#settings = settings;
  }

  /** The result has an outcome for every Gateway, not only for those with their own Service. */
  assign(gateways: readonly GatewayNode[], input: AddressInput): OwnServices {
    const { cluster, publishedAddresses, publishedPorts, record } = input;
    const pools = [...cluster.AddressPool.values()];
    const inMode = (mode: string): readonly GatewayNode[] =>
      gateways.filter((node) => node.parameters.addressing === mode && !node.refused && wantsAddress(node));
    // A refused Gateway may belong to a class with invalid parameters, whose mode is unknown, so it keeps any pool address.
    const refused = pools.length > 0 ? gateways.filter((node) => node.refused) : [];
    const pooled = [...inMode('pool'), ...refused];
    const withOwnService = inMode('service');
    const published = publishedPorts && cluster.Service.get(publishedPorts.service);
    const services = this.#services.inNamespaceOf(published, cluster.Service);
    const listenerSets = withOwnService.length > 0 ? [...input.tables.listenerSets.values()] : [];
    const recorded = new Map(
      pooled.map(({ id }) => [id, cluster.Gateway.get(id)?.status?.addresses ?? NO_ADDRESSES]),
    );
    this.#gatewaysAtStartup ??= new Set(inMode('pool').map(({ id }) => id));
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
      const ownServices = assignOwnServices(withOwnService, {
        published,
        services,
        listenerSets,
        usedPorts: [
          ...[...gateways, ...listenerSets].flatMap(({ listeners }) => listeners),
          ...this.#settings.reservedPorts,
        ].map(({ port }) => port),
        assumesServices: this.#settings.assumesOwnServices === true,
        hasProxyProtocol: (port) => this.#settings.listenerSettings?.(port).proxyProtocol === true,
        libraries: this.#libraries,
      });
      const fromPools = this.#assignFromPools(pooled, recorded, { ...input, reserved });
      const outcomes = this.#stableOutcomes(gateways, (node) =>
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
  #assignFromPools(
    pooled: readonly GatewayNode[],
    recorded: HeldAddresses,
    { cluster, tables, record, reserved }: AddressInput & Pick<ExistingAssignments, 'reserved'>,
  ): ReadonlyMap<string, AddressOutcome> {
    const lookup = { find: <K extends keyof Rows>(table: K, key: string) => tables[table].get(key) };
    const libraries = this.#libraries;
    const remembered: HeldAddresses = this.#settings.reassignsAddresses === true ? new Map() : this.#held;
    // After a restore from a backup, the record of hostnames decides, because a leader may have written statuses without it.
    const statuses = record.isRestored ? withoutReserved(recorded, reserved) : recorded;
    const held = { statuses, reserved, remembered };
    const outcomes = assignPoolAddresses(pooled, cluster.AddressPool.values(), held, {
      lookup,
      libraries,
      unread: record.unread,
    });
    if (this.#settings.recordsAddresses !== true) return outcomes;
    return bindOnceInStatus(outcomes, recorded, (id, address) => {
      const node = tables.gateways.get(id);
      // The Gateway that is generated for an IngressClass has no status to wait for.
      if (!node || isImplied(node.ref) || this.#gatewaysAtStartup?.has(id)) return true;
      return node.requestedAddresses.some(({ value = '' }) => libraries.canonicalAddress(value) === address);
    });
  }

  /** @param own the result from a pool or from the Gateway's own Service; undefined for the shared address */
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
      ...selectServiceAddresses(node, publishedAddresses, this.#libraries),
      ...(publishedPorts && { reachable: publishedPorts }),
      ...(published && { reaches: reachesOf(published.metadata.annotations, published.spec) }),
    };
    return withRoutability(node, shared, published, this.#libraries);
  }

  /** Reuses the object of each unchanged outcome, so that later stages can skip its Gateway. */
  #stableOutcomes(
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

/** Drops the statuses of Gateways that have a reservation, and the reserved addresses from all other statuses. */
function withoutReserved(statuses: HeldAddresses, reserved: ExistingAssignments['reserved']): HeldAddresses {
  const taken = new Set([...reserved.values()].flat());
  return new Map(
    [...statuses].map(([id, all]) => [
      id,
      reserved.has(id) ? [] : all.filter(({ value }) => !taken.has(value)),
    ]),
  );
}

/**
 * Satisfies the entries of `spec.addresses` that have a `routability`, in addition to the addresses in `outcome` (GEP-5093).
 * @param service the Service that routes to the Gateway's listeners; its ClusterIPs satisfy `routability: Cluster`
 */
function withRoutability(
  requests: AddressRequests,
  outcome: AddressOutcome,
  service: Service | undefined,
  libraries: Libraries,
): AddressOutcome {
  const clusterIps = service ? clusterIpsOf(service) : [];
  const ordinary = isClusterInternal(requests)
    ? []
    : labelRoutability(outcome.addresses, requests, clusterIps);
  const free = new Set(clusterIps.filter((ip) => ordinary.every(({ value }) => value !== ip)));
  const addresses = [...ordinary];
  const unassigned = [...requests.unsupportedAddresses];
  // Entries that name an IP go first, so that an entry without a value does not take that IP.
  for (const { value = '' } of requests.clusterAddresses.toSorted(
    (a, b) => Number(!a.value) - Number(!b.value),
  )) {
    const found = [...free].find((ip) => value === '' || ip === libraries.canonicalAddress(value));
    if (found === undefined) unassigned.push(atField('spec.addresses', describeMissing(value)));
    else {
      free.delete(found);
      addresses.push({ type: 'IPAddress', value: found, routability: CLUSTER_SCOPE });
    }
  }
  if (unassigned.length === 0) return { ...outcome, addresses };
  const message = joinMessages(unassigned);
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

/** Sets the `routability` that the status reports for each address. */
function labelRoutability(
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
