import { type EndpointSlice, serviceKeysOfSlice } from '../apis/core/endpoint-slice.js';
import type { Service } from '../apis/core/service.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { ObjectIndex } from '../graph/memory/object-index.js';
import { backendTlsOf, type BackendTlsResolution } from '../graph/policies/resolve-backend-tls.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import { updateSorted } from '../../shared/util/collections/update-sorted.js';
import { changedKeys, listDifference } from '../../shared/util/collections/differences.js';
import { Links } from '../../shared/util/collections/links.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import { type Locality, type ReplicaIdentity, findLocality } from './locality.js';
import { toUpstream } from './upstreams.js';
import type { UpstreamRequest } from './upstream-request.js';
import type { List } from '../../shared/util/collections/list.js';

/** What upstreams consist of, by `namespace/name` of the Service. */
interface Parts {
  readonly services: ReadonlyMap<string, Service>;
  readonly slices: ReadonlyMap<string, readonly EndpointSlice[]>;
  readonly winners: BackendTlsResolution['winners'];
  readonly locality: Locality;
}

const NOTHING: Omit<Parts, 'locality'> = { services: new Map(), slices: new Map(), winners: new Map() };

/** Translates the upstreams that are newly requested, and those whose Service changed. */
export class UpstreamWriter {
  readonly #slices = new ObjectIndex(serviceKeysOfSlice);
  /** By key of the upstream. */
  readonly #requested = new Map<string, UpstreamRequest>();
  readonly #written = new Map<string, Upstream>();
  /** Keys of upstreams by Service. */
  readonly #ofServices = new Links();
  #requests: List<UpstreamRequest> = [];
  #parts: Parts;
  #upstreams: List<Upstream> = [];
  readonly #replica: ReplicaIdentity;

  constructor(replica: ReplicaIdentity = {}) {
    this.#replica = replica;
    this.#parts = { ...NOTHING, locality: findLocality(replica, NOTHING.slices) };
  }

  /** Sorted by key, as the requests are. */
  write(
    requests: List<UpstreamRequest>,
    { Service: services, EndpointSlice: slices }: Pick<ClusterSnapshot, 'Service' | 'EndpointSlice'>,
    winners: BackendTlsResolution['winners'],
  ): List<Upstream> {
    const byService = this.#slices.of(slices);
    const parts = { services, slices: byService, winners, locality: this.#locate(byService) };
    const outdated = this.#follow(requests);
    if (parts.locality !== this.#parts.locality) for (const key of this.#requested.keys()) outdated.add(key);
    for (const name of ['services', 'slices', 'winners'] as const)
      for (const service of changedKeys<unknown>(this.#parts[name], parts[name]))
        for (const key of this.#ofServices.of(service)) outdated.add(key);
    this.#parts = parts;
    const changes = new Map<string, Upstream | undefined>();
    for (const key of outdated) {
      const request = this.#requested.get(key);
      const before = this.#written.get(key);
      const after = request && shareStructure(before, write(request, parts));
      if (after === before) continue;
      changes.set(key, after);
      if (after) this.#written.set(key, after);
      else this.#written.delete(key);
    }
    return (this.#upstreams = updateSorted(this.#upstreams, changes, ({ key }) => key));
  }

  /** The same object while this replica's zone and node stay the same. */
  #locate(slices: Parts['slices']): Locality {
    const { slices: before, locality } = this.#parts;
    const prefix = `${this.#replica.pod?.namespace ?? ''}/`;
    const mayDiffer = [...changedKeys(before, slices)].some((service) => service.startsWith(prefix));
    return mayDiffer ? shareStructure(locality, findLocality(this.#replica, slices)) : locality;
  }

  /** The keys of the upstreams whose requests changed. */
  #follow(requests: List<UpstreamRequest>): Set<string> {
    const { removed, added } = listDifference(this.#requests, requests);
    for (const request of removed) {
      this.#ofServices.remove(serviceIdOf(request), request.key);
      this.#requested.delete(request.key);
    }
    for (const request of added) {
      this.#ofServices.add(serviceIdOf(request), request.key);
      this.#requested.set(request.key, request);
    }
    this.#requests = requests;
    return new Set([...removed, ...added].map(({ key }) => key));
  }
}

function write(request: UpstreamRequest, { services, slices, winners, locality }: Parts): Upstream {
  const id = serviceIdOf(request);
  return toUpstream(request, {
    service: services.get(id),
    slices: slices.get(id) ?? [],
    locality,
    backendTls: request.allowsTls ? backendTlsOf(winners.get(id), request.target.portName) : undefined,
  });
}

function serviceIdOf({ target: { namespace, service } }: UpstreamRequest): string {
  return `${namespace}/${service}`;
}
