import type { QueryCounts } from '../../../shared/ir/cache-survey.js';
import { type Counters, SERIES_CHECKS } from '../../../shared/telemetry/engine-counters.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { cutText } from '../../../shared/util/text/cut-text.js';

const MAX_ROUTES = 1000;
/** Reasons can contain names from queries. Further ones are counted as `other`. */
const MAX_REASONS = 32;
const MAX_QUERY_BYTES = 500;

/** How the time-series queries of one route were handled by this thread. */
export class RouteQueries {
  accelerated = 0;
  whole = 0;
  latenessMs = 0;
  readonly #passed = new Map<string, number>();
  readonly #counters: Counters | undefined;
  #checked = 0;
  #differed = 0;
  #lastDifference: QueryCounts['lastDifference'];

  constructor(counters?: Counters) {
    this.#counters = counters;
  }

  recordPassed(reason: string): void {
    const name = this.#passed.has(reason) || this.#passed.size < MAX_REASONS ? reason : 'other';
    this.#passed.set(name, (this.#passed.get(name) ?? 0) + 1);
  }

  recordCheck(check: keyof typeof SERIES_CHECKS): void {
    if (check !== 'sampleFailed') this.#checked += 1;
    if (check.endsWith('Different')) this.#differed += 1;
    const cell = SERIES_CHECKS[check];
    if (this.#counters) this.#counters[cell] = (this.#counters[cell] ?? 0) + 1;
  }

  recordDifference(query: string, atMs: number): void {
    this.#lastDifference = { query: cutText(query, MAX_QUERY_BYTES), atMs };
  }

  countsFor(route: string): QueryCounts {
    const { accelerated, whole, latenessMs } = this;
    const passed = [...this.#passed].map(([reason, requests]) => ({ reason, requests }));
    const checks = { checked: this.#checked, differed: this.#differed, lastDifference: this.#lastDifference };
    return { route, accelerated, whole, passed, latenessMs, ...checks };
  }
}

/** The counts of the routes whose policy names a provider. */
export class QueryStatistics {
  readonly #routes = new BoundedMap<RouteQueries>(MAX_ROUTES);
  readonly #counters: Counters | undefined;

  constructor(counters?: Counters) {
    this.#counters = counters;
  }

  of(route: string): RouteQueries {
    return this.#routes.getOrAdd(route, new RouteQueries(this.#counters));
  }

  counts(): readonly QueryCounts[] {
    return [...this.#routes].map(([route, queries]) => queries.countsFor(route));
  }
}
