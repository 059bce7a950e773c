import type { Registry } from 'prom-client';

import type { EndpointHealth, UpstreamHealth, WatchedBackends } from '../../shared/ir/endpoint-health.js';
import { backendNameOf } from '../../shared/ir/upstream.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { METRICS } from '../../shared/telemetry/metrics-catalog.js';
import { registerAtScrape, type Series } from '../../shared/telemetry/scraped-metric.js';

export function registerEndpoints(registry: Registry, watched: Omit<WatchedBackends, 'onChange'>): void {
  const perEndpoint = (read: (health: EndpointHealth) => number): readonly Series[] =>
    watched.endpoints.map((health) => ({ labels: labelsOf(health), value: read(health) }));
  registerAtScrape(registry, METRICS.memberInFlight, () => perEndpoint(({ inFlight }) => inFlight));
  registerAtScrape(registry, METRICS.memberAvailable, () =>
    perEndpoint(({ problem }) => (problem === undefined ? 1 : 0)),
  );
  registerAtScrape(registry, METRICS.memberEjections, () => perEndpoint(({ ejections }) => ejections));
  registerAtScrape(registry, METRICS.poolAdmitsFailing, () =>
    watched.impaired.map(({ upstream, isPanic }) => ({
      labels: { backend: backendNameOf(upstream) },
      value: isPanic ? 1 : 0,
    })),
  );
}

function labelsOf({ upstream, endpoint }: EndpointHealth): Record<string, string> {
  return { backend: backendNameOf(upstream), endpoint };
}

/** Logs once when an endpoint leaves service and once when it returns. Call it after each change. */
export class EndpointLog {
  readonly #logger: Logger;
  #out: ReadonlyMap<string, EndpointHealth> = new Map();
  #panicking: ReadonlySet<string> = new Set();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  update(impaired: readonly UpstreamHealth[]): void {
    const out = new Map(impaired.flatMap((one) => one.out.map((health) => [idOf(health), health] as const)));
    for (const [id, health] of out) {
      const { problem, backInMs } = health;
      const again = backInMs === undefined ? {} : { againInSeconds: Math.ceil(backInMs / 1_000) };
      if (!this.#out.has(id))
        this.#logger.warn(
          { ...labelsOf(health), problem, ...again },
          'endpoint is unhealthy, removed from load balancing',
        );
    }
    for (const [id, health] of this.#out)
      if (!out.has(id)) this.#logger.info(labelsOf(health), 'endpoint is healthy again');
    this.#out = out;
    this.#updatePanic(new Set(impaired.filter(({ isPanic }) => isPanic).map(({ upstream }) => upstream)));
  }

  #updatePanic(panicking: ReadonlySet<string>): void {
    for (const upstream of panicking) {
      if (!this.#panicking.has(upstream))
        this.#logger.error(
          { backend: backendNameOf(upstream) },
          'too few healthy endpoints, sending requests to all endpoints of the backend',
        );
    }
    for (const upstream of this.#panicking)
      if (!panicking.has(upstream))
        this.#logger.info({ backend: backendNameOf(upstream) }, 'backend has enough healthy endpoints again');
    this.#panicking = panicking;
  }
}

function idOf({ upstream, endpoint }: EndpointHealth): string {
  return `${upstream}|${endpoint}`;
}
