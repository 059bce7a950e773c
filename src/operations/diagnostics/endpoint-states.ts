import type { UpstreamHealth } from '../../shared/ir/endpoint-health.js';
import { isReady, type Upstream } from '../../shared/ir/upstream.js';
import type { EndpointView } from '../management/api/routes.js';
import { isUnreachable, type KnownFailure } from './backend-failures.js';

export interface EndpointState extends EndpointView {
  readonly failure?: KnownFailure;
}

/** Joins what requests and health checks have revealed about endpoints. */
export class EndpointStates {
  readonly #failures: ReadonlyMap<string, KnownFailure>;
  readonly #impaired: ReadonlyMap<string, UpstreamHealth>;
  readonly #replaced: ReadonlySet<string>;
  /** Keys of the upstreams that may have an unhealthy endpoint. */
  readonly suspects: ReadonlySet<string>;

  /** @param replaced the keys of the upstreams whose requests failover has recently sent elsewhere. */
  constructor(
    failures: readonly KnownFailure[],
    impaired: readonly UpstreamHealth[],
    replaced: ReadonlySet<string> = new Set(),
  ) {
    this.#replaced = replaced;
    this.#failures = new Map(failures.map((failure) => [`${failure.backend} ${failure.endpoint}`, failure]));
    this.#impaired = new Map(impaired.map((health) => [health.upstream, health]));
    this.suspects = new Set([...failures.map(({ backend }) => backend), ...this.#impaired.keys()]);
  }

  /** Whether failover passes over the upstream. Each worker avoids endpoints on its own, so only requests reveal that. */
  isLost({ key, endpoints, refusal }: Upstream): boolean {
    if (refusal) return false;
    const out = new Set(this.#impaired.get(key)?.out.map(({ endpoint }) => endpoint));
    const isUp = (address: string): boolean =>
      !out.has(address) && !isUnreachable(this.#failures.get(`${key} ${address}`));
    const hasHealthy = endpoints.some((one) => isReady(one) && isUp(`${one.address}:${one.port}`));
    return !hasHealthy || this.#replaced.has(key);
  }

  of({ key, endpoints }: Upstream): readonly EndpointState[] {
    const health = this.#impaired.get(key);
    const ejected = new Map(health?.out.map(({ endpoint, problem }) => [endpoint, problem]));
    return endpoints.map(({ address: host, port, isLeaving, isLastResort }): EndpointState => {
      const address = `${host}:${port}`;
      const failure = this.#failures.get(`${key} ${address}`);
      const problem = ejected.get(address);
      // When too few endpoints are healthy, the unhealthy ones get requests as well.
      if (problem !== undefined)
        return {
          address,
          state: health?.isPanic ? 'failing' : 'ejected',
          problem,
          ...(failure && { failure }),
        };
      if (failure) return { address, state: 'failing', problem: failure.detail, failure };
      return { address, state: isLeaving || isLastResort ? 'terminating' : 'ready' };
    });
  }
}
