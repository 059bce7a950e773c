import { takesReads, takesWrites } from '../../engine/backends/upstream/backend-failover.js';
import type { FailoverTarget } from '../../engine/pipeline/exchange/backend/upstream.js';
import type { EndpointHealth, UpstreamHealth } from '../../shared/ir/endpoint-health.js';
import { isReady, type Upstream } from '../../shared/ir/upstream.js';
import type { EndpointView } from '../management/api/routes.js';
import { isUnreachable, type KnownFailure } from './backend-failures.js';

export interface EndpointState extends EndpointView {
  readonly failure?: KnownFailure;
  /** Set if the endpoint is ejected or fails its health check. */
  readonly health?: EndpointHealth;
}

interface Reports {
  readonly failures: readonly KnownFailure[];
  readonly impaired: readonly UpstreamHealth[];
  /** The keys of the upstreams whose requests failover has recently sent elsewhere. */
  readonly replaced: ReadonlySet<string>;
  readonly nowMs: number;
}

/** Workers avoid an endpoint for at most 10 s after a failure, and report a lasting failure every 5 s. */
const CONFIRMED_MS = 15_000;

/** Joins what requests and health checks have revealed about endpoints. */
export class EndpointStates {
  readonly #reports: Reports;
  readonly #failures: ReadonlyMap<string, KnownFailure>;
  readonly #impaired: ReadonlyMap<string, UpstreamHealth>;
  #lastKnown: EndpointStates | undefined;
  /** Keys of the upstreams that may have an unhealthy endpoint. */
  readonly suspects: ReadonlySet<string>;

  constructor(reports: Reports) {
    const { failures, impaired } = reports;
    this.#reports = reports;
    this.#failures = new Map(failures.map((failure) => [`${failure.backend} ${failure.endpoint}`, failure]));
    this.#impaired = new Map(impaired.map((health) => [health.upstream, health]));
    this.suspects = new Set([...failures.map(({ backend }) => backend), ...this.#impaired.keys()]);
  }

  /** The states as if requests had just confirmed every known failure. */
  asLastKnown(): EndpointStates {
    return (this.#lastKnown ??= new EndpointStates({ ...this.#reports, nowMs: -Infinity }));
  }

  /** The upstream as failover sees it in the workers. Each avoids endpoints on its own, so only requests reveal that. */
  targetOf({ key, endpoints, refusal }: Upstream): FailoverTarget {
    if (refusal) return { key, isClosed: true };
    const { replaced, nowMs } = this.#reports;
    const out = new Set(this.#impaired.get(key)?.out.map(({ endpoint }) => endpoint));
    const ready = endpoints.filter(isReady).map(({ address: host, port, isClusterIp = false }) => {
      const address = `${host}:${port}`;
      const failure = this.#failures.get(`${key} ${address}`);
      const isConfirmed = replaced.has(key) || nowMs - (failure?.atMs ?? 0) < CONFIRMED_MS;
      const isRefusing = isUnreachable(failure) && isConfirmed;
      const reachability = {
        isAvoided: isRefusing || replaced.has(key),
        hasDropped: failure?.kind === 'early',
        isRiskyTrial: false,
        isOnlyLate: false,
      };
      return { reachability, isOut: out.has(address), lacksPods: isClusterIp && isRefusing };
    });
    return {
      key,
      endpointCount: endpoints.filter(({ isLeaving }) => !isLeaving).length,
      hasReadyEndpoint: ready.some(({ lacksPods }) => !lacksPods),
      isUsable: (isWrite) => ready.filter(({ isOut }) => !isOut).some(isWrite ? takesWrites : takesReads),
    };
  }

  of({ key, endpoints }: Upstream): readonly EndpointState[] {
    const impaired = this.#impaired.get(key);
    const ejected = new Map(impaired?.out.map((health) => [health.endpoint, health]));
    return endpoints.map(({ address: host, port, isLeaving, isLastResort }): EndpointState => {
      const address = `${host}:${port}`;
      const failure = this.#failures.get(`${key} ${address}`);
      const health = ejected.get(address);
      // When too few endpoints are healthy, the unhealthy ones get requests as well.
      if (health?.problem !== undefined)
        return {
          address,
          state: impaired?.isPanic ? 'failing' : 'ejected',
          problem: health.problem,
          health,
          ...(failure && { failure }),
        };
      if (failure) return { address, state: 'failing', problem: failure.detail, failure };
      return { address, state: isLeaving || isLastResort ? 'terminating' : 'ready' };
    });
  }
}
