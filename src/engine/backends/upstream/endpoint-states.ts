import type { Upstream } from '../../../shared/ir/upstream.js';
import { EndpointTable, joinedRows } from './endpoint-table.js';
import { EndpointState } from './endpoint-state.js';

/** The number of rows allocated at a time for endpoints that no other thread knows. */
const OWN_ROWS = 1_024;

/**
 * Looks up the state of endpoints. An endpoint has thread-local state if the main thread gave it no row, because there
 * are too many endpoints or the data plane runs alone.
 */
export class EndpointStates {
  readonly #shared: EndpointTable | undefined;
  #own: EndpointTable | undefined;
  readonly #freeRows: number[] = [];
  #nextRow = 0;

  constructor(shared: EndpointTable | undefined) {
    this.#shared = shared;
  }

  /** Changes when an endpoint leaves or returns to service. */
  get version(): number {
    return (this.#shared?.version ?? 0) + (this.#own?.version ?? 0);
  }

  /** @param index of the endpoint in its upstream. */
  of(upstream: Upstream, index: number): EndpointState {
    const row = joinedRows(upstream)?.[index];
    return this.#shared && row !== undefined && row >= 0
      ? new EndpointState(this.#shared, row)
      : this.#createOwn();
  }

  release(state: EndpointState): void {
    if (this.#own && state.isOn(this.#own)) this.#freeRows.push(state.row);
  }

  /** Lets one thread at a time make a decision about several endpoints. */
  decide(decision: () => void): void {
    (this.#shared ?? this.#own)?.decide(decision);
  }

  #createOwn(): EndpointState {
    this.#own ??= new EndpointTable(EndpointTable.allocate(1, OWN_ROWS), 0);
    const state = new EndpointState(this.#own, this.#freeRows.pop() ?? this.#nextRow++ % OWN_ROWS);
    state.reset(true);
    return state;
  }
}
