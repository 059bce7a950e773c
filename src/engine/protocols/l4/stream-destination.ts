import { parseObjectKey } from '../../../shared/formats/object-keys.js';
import type { WeightedBackend } from '../../../shared/ir/http.js';
import type { StreamApplication } from '../../../shared/ir/listener.js';
import { streamPortOf } from '../../../shared/ir/upstream.js';
import { hashText } from '../../../shared/util/hash.js';
import { backendIdentities } from '../../pipeline/exchange/attempts/endpoint-names.js';
import { BackendFailover } from '../../backends/upstream/backend-failover.js';
import { MaglevTable } from '../../backends/upstream/maglev.js';
import { WeightedBackends } from '../../backends/upstream/weighted-backends.js';
import type { AddressCheck } from './address-check.js';
import type { RelayServices } from './relay-services.js';
import { StreamFailover } from './stream-failover.js';

type FailoverServices = Pick<RelayServices, 'upstreams' | 'failovers'>;

interface StreamChoice {
  /** The key of the upstream. */
  readonly upstream?: string | undefined;
  readonly failover?: StreamFailover | undefined;
}

/** Chooses a backend by weight for each connection or session of a stream server. */
export class StreamDestination {
  /** Decides a new connection or session before `next` is called. Undefined if every client is allowed. */
  readonly checkAddress: AddressCheck | undefined;
  readonly hasRoute: boolean;
  /** The key of the route, and its namespace. */
  readonly route: string | undefined;
  readonly namespace: string | undefined;
  readonly #backends: WeightedBackends<WeightedBackend>;
  /** Set if a client keeps the same backend. */
  readonly #table: MaglevTable<NamedBackend> | undefined;
  readonly #application: StreamApplication;
  /** Created for the first client, because the upstreams are not known before. */
  #order: BackendFailover<WeightedBackend> | undefined;

  constructor(application: StreamApplication, checkAddress?: AddressCheck) {
    const { route, backends, isByClient = false } = application;
    this.#application = application;
    this.checkAddress = checkAddress;
    this.route = route;
    this.namespace = route === undefined ? undefined : parseObjectKey(route).namespace;
    this.hasRoute = route !== undefined || backends.length > 0;
    this.#backends = new WeightedBackends(backends);
    if (isByClient && backends.length > 1) this.#table = new MaglevTable(named(backends));
  }

  /**
   * Returns the upstream key for the next connection from a client address, or undefined if it must be closed. Invalid
   * backends keep their share (GEP-1364).
   */
  next(client: string): string | undefined {
    const backend = this.#byWeight(client);
    return backend?.refusal ? undefined : backend?.upstream;
  }

  #byWeight(client: string): WeightedBackend | undefined {
    return this.#table ? this.#table.find(hashText(client))?.backend : this.#backends.next();
  }

  /** Like `next`, with the route's failover if it has one. */
  choose(client: string, services: FailoverServices): StreamChoice {
    const failover = this.#failoverFor(client, services);
    return { failover, upstream: failover ? failover.upstream : this.next(client) };
  }

  #failoverFor(client: string, { upstreams, failovers }: FailoverServices): StreamFailover | undefined {
    const { route = '', backends, failover, isByClient } = this.#application;
    if (!failover) return undefined;
    this.#order ??= new BackendFailover(
      backends,
      failover,
      backends.map(({ upstream }) => upstream),
      ({ upstream }) => (upstream === undefined ? undefined : upstreams.get(upstream)),
    );
    const key = isByClient ? hashText(client) : undefined;
    return new StreamFailover(this.#order, this.#byWeight(client), key, (own) =>
      failovers?.record(route, own),
    );
  }

  /** Whether connections may go to the Service port of this upstream, with whatever settings. */
  includes(upstream: string): boolean {
    const port = streamPortOf(upstream);
    const { standbys = [] } = this.#application.failover ?? {};
    return this.#backends.entries.some(
      ({ weight, refusal, upstream: own = '' }, index) =>
        (weight > 0 || standbys.includes(index)) && !refusal && streamPortOf(own) === port,
    );
  }
}

interface NamedBackend {
  readonly name: string;
  readonly weight: number;
  readonly backend: WeightedBackend;
}

function named(backends: readonly WeightedBackend[]): readonly NamedBackend[] {
  const names = backendIdentities(backends.map(({ upstream }) => upstream));
  return backends.map((backend, index) => ({ name: names[index] ?? '', weight: backend.weight, backend }));
}
