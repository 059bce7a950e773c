import type { HealthCheck, UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { hostDialer } from '../../transport/host-dialer.js';
import { ProbedState, problemOf } from './probe-loop.js';

export interface AddressProbes {
  readonly check: HealthCheck;
  readonly probe: (endpoint: UpstreamEndpoint) => Promise<void>;
  /** Called when `endpoints` has changed, before they are probed. */
  readonly onResolved: () => void;
  /** Called when `unhealthy` may have changed. */
  readonly onChange: () => void;
}

/** Probes every address of an endpoint that is a host name. The name fails a probe if all its addresses do. */
export class AddressChecks {
  /** One endpoint for each address. Empty unless the name has several. */
  endpoints: readonly UpstreamEndpoint[];
  readonly #name: UpstreamEndpoint;
  #states: ReadonlyMap<string, ProbedState>;

  /** `before` has sent the same probe under earlier settings of the backend. */
  constructor(name: UpstreamEndpoint, before?: AddressChecks) {
    this.#name = name;
    this.endpoints = before?.endpoints ?? [];
    const states = before ? [...before.#states] : [];
    this.#states = new Map(states.map(([address, { verdict }]) => [address, new ProbedState(verdict)]));
  }

  /** Empty if all addresses are unhealthy, because the name itself is then reported. */
  get unhealthy(): readonly { readonly endpoint: UpstreamEndpoint; readonly problem: string }[] {
    const unhealthy = this.endpoints.flatMap((endpoint) => {
      const problem = this.#states.get(endpoint.address)?.verdict?.problem;
      return problem === undefined ? [] : [{ endpoint, problem }];
    });
    return unhealthy.length < this.endpoints.length ? unhealthy : [];
  }

  async probe(probes: AddressProbes): Promise<void> {
    this.#follow(await hostDialer.endpointsOf(this.#name), probes);
    if (this.endpoints.length === 0) return probes.probe(this.#name);
    const problems = await Promise.all(
      this.endpoints.map(async (endpoint) => {
        const problem = await problemOf(() => probes.probe(endpoint));
        if (this.#states.get(endpoint.address)?.record(problem, probes.check)) probes.onChange();
        return problem;
      }),
    );
    if (!problems.includes(undefined)) throw new Error(problems[0]);
  }

  #follow(resolved: readonly UpstreamEndpoint[], { onResolved, onChange }: AddressProbes): void {
    const endpoints = resolved.length > 1 ? resolved : [];
    if (JSON.stringify(endpoints) === JSON.stringify(this.endpoints)) return;
    this.endpoints = endpoints;
    this.#states = new Map(
      endpoints.map(({ address }) => [address, this.#states.get(address) ?? new ProbedState()]),
    );
    onResolved();
    onChange();
  }
}
