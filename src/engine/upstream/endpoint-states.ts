import type { Upstream } from '../../ir/upstream.js';
import { EndpointTable, joinedRows } from './endpoint-table.js';
import { EndpointState } from './endpoint-state.js';

/** Endpoints that no other thread knows, at a time. */
const OWN_ROWS = 1_024;

/**
 * Finds what is known of endpoints. Those that the main thread gave no row, because there are too many or because the
 * data plane is alone, are known in this thread only.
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
