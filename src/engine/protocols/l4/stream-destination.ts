import type { WeightedBackend } from '../../../shared/ir/http.js';
import type { StreamApplication } from '../../../shared/ir/listener.js';
import { streamPortOf } from '../../../shared/ir/upstream.js';
import { hashText } from '../../../shared/util/hash.js';
import { backendIdentities } from '../../pipeline/exchange/attempts/endpoint-names.js';
import { MaglevTable } from '../../backends/upstream/maglev.js';
import { WeightedBackends } from '../../backends/upstream/weighted-backends.js';
import type { AddressCheck } from './address-check.js';

/** Chooses a backend by weight for each connection or session of a stream server. */
export class StreamDestination {
  /** Decides a new connection or session before `next` is called. Undefined if every client is allowed. */
  readonly checkAddress: AddressCheck | undefined;
  readonly hasRoute: boolean;
  readonly #backends: WeightedBackends<WeightedBackend>;
  /** Set if a client keeps the same backend. */
  readonly #table: MaglevTable<NamedBackend> | undefined;

  constructor({ route, backends, isByClient = false }: StreamApplication, checkAddress?: AddressCheck) {
    this.checkAddress = checkAddress;
    this.hasRoute = route !== undefined || backends.length > 0;
    this.#backends = new WeightedBackends(backends);
    if (isByClient && backends.length > 1) this.#table = new MaglevTable(named(backends));
  }

  /**
   * Returns the upstream key for the next connection from a client address, or undefined if it must be closed. Invalid
   * backends keep their share (GEP-1364).
   */
  next(client: string): string | undefined {
    const backend = this.#table ? this.#table.find(hashText(client))?.backend : this.#backends.next();
    return backend?.refusal ? undefined : backend?.upstream;
  }

  /** Whether connections may go to the Service port of this upstream, with whatever settings. */
  includes(upstream: string): boolean {
    const port = streamPortOf(upstream);
    return this.#backends.entries.some(
      ({ weight, refusal, upstream: own = '' }) => weight > 0 && !refusal && streamPortOf(own) === port,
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
