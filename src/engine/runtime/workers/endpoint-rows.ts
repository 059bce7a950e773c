import { backendNameOf, isWatched, type Upstream } from '../../../shared/ir/upstream.js';
import type { ConfigurationDelta } from '../data-plane/configuration-delta.js';
import { addressOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import { type EndpointTable, MAX_ENDPOINTS } from '../../backends/upstream/endpoint-table.js';
import { EndpointState } from '../../backends/upstream/endpoint-state.js';
import type { List } from '../../../shared/util/collections/list.js';

/** The rows of each upstream's endpoints, in order. -1 means that no row was free. */
export type RowsOfUpstreams = readonly (readonly [upstream: string, rows: readonly number[]])[];

const NONE = -1;

/** Assigns rows in the shared table to the endpoints of watched upstreams. A remaining endpoint keeps its row. */
export class EndpointRows {
  readonly #sharedTable: EndpointTable;
  readonly #states = new Map<string, ReadonlyMap<string, EndpointState>>();
  #free: EndpointState[] = [];
  #next = 0;

  constructor(sharedTable: EndpointTable) {
    this.#sharedTable = sharedTable;
  }

  /** Assigns rows for the upstreams of a revision that is about to be served. */
  assign({ upstreams }: ConfigurationDelta): RowsOfUpstreams {
    const watched = (upstreams?.upserts ?? []).filter(isWatched);
    const predecessors = this.#predecessorsOf(watched, upstreams?.removals ?? []);
    for (const upstream of watched) this.#assignTo(upstream, predecessors.get(backendNameOf(upstream.key)));
    return this.of(watched);
  }

  #assignTo(upstream: Upstream, predecessor: ReadonlyMap<string, EndpointState> | undefined): void {
    const before = this.#states.get(upstream.key);
    const states = new Map(before);
    for (const endpoint of upstream.endpoints) {
      const name = addressOf(endpoint);
      const state = states.get(name) ?? this.#take();
      if (!state || states.has(name)) continue;
      // In a new upstream all endpoints are equally new, so none needs slow start.
      state.reset(before === undefined);
      const known = before ? undefined : predecessor?.get(name);
      if (known) state.inherit(known, upstream);
      states.set(name, state);
    }
    this.#states.set(upstream.key, states);
  }

  /** An edit of the settings changes the key of an upstream. Returns the states under the old keys, by backend name. */
  #predecessorsOf(
    upserts: readonly Upstream[],
    removals: readonly string[],
  ): ReadonlyMap<string, ReadonlyMap<string, EndpointState> | undefined> {
    if (upserts.every(({ key }) => this.#states.has(key))) return new Map();
    // An upstream that is being replaced comes last, so it wins over one that other routes still use.
    const keys = [...this.#states.keys(), ...removals.filter((key) => this.#states.has(key))];
    return new Map(keys.map((key) => [backendNameOf(key), this.#states.get(key)]));
  }

  of(upstreams: List<Upstream>): RowsOfUpstreams {
    return upstreams.filter(isWatched).map(({ key, endpoints }) => {
      const states = this.#states.get(key);
      return [key, endpoints.map((endpoint) => states?.get(addressOf(endpoint))?.row ?? NONE)];
    });
  }

  /** Called once these upstreams are served. Frees the rows of all other endpoints. */
  settle({ upstreams }: ConfigurationDelta): void {
    for (const { key, endpoints } of upstreams?.upserts ?? []) {
      const names = new Set(endpoints.map(addressOf));
      const states = [...(this.#states.get(key) ?? [])];
      this.#free.push(...states.filter(([name]) => !names.has(name)).map(([, state]) => state));
      if (states.length > 0) this.#states.set(key, new Map(states.filter(([name]) => names.has(name))));
    }
    for (const key of upstreams?.removals ?? []) {
      this.#free.push(...(this.#states.get(key)?.values() ?? []));
      this.#states.delete(key);
    }
  }

  /** Called when the revision was rejected and `serving` stays in effect. */
  discard({ upstreams }: ConfigurationDelta, serving: List<Upstream>): void {
    const refused = new Set(upstreams?.upserts.map(({ key }) => key));
    const upserts = serving.filter(({ key }) => refused.delete(key));
    this.settle({ upstreams: { upserts, removals: [...refused] } });
  }

  stateOf(upstream: string, endpoint: string): EndpointState | undefined {
    return this.#states.get(upstream)?.get(endpoint);
  }

  statesOf(upstream: string): ReadonlyMap<string, EndpointState> {
    return this.#states.get(upstream) ?? new Map<string, EndpointState>();
  }

  /** A row is reused only if its previous owner has no work in progress. */
  #take(): EndpointState | undefined {
    if (this.#next < MAX_ENDPOINTS) return new EndpointState(this.#sharedTable, this.#next++);
    const idle = this.#free.find(({ inFlight }) => inFlight <= 0);
    this.#free = this.#free.filter((state) => state !== idle);
    return idle;
  }
}
