import type { RangeQuery } from '../provider.js';
import type { SeriesIdentity } from '../query/client-query.js';
import { commonSteps, type StepRange } from '../step-grid.js';
import type { SeriesPart } from '../store/series-part.js';
import type { BackendResponse } from './backend-response.js';
import type { CollapsedFetch } from './collapsed-fetch.js';
import type { FailedFetch, Recorded } from './recording-tap.js';

/** The result of a request for some steps. */
export type FlightOutcome =
  | {
      readonly type: 'part';
      readonly part: SeriesPart;
      readonly result: BackendResponse;
      /** Another worker has fetched it. */
      readonly isHandedOver?: boolean;
    }
  /** A response that cannot be stored; undefined if it could not be kept either. */
  | { readonly type: 'uncacheable'; readonly reason: string; readonly response: BackendResponse | undefined }
  /** A response that is only for the client whose request caused it. */
  | Extract<Recorded, { type: 'refused' }>
  /** The backend did not respond. */
  | FailedFetch
  /** The outcome is unknown, so the waiting requests check the store again. */
  | { readonly type: 'lost' };

export function isOutage(outcome: FlightOutcome): boolean {
  return outcome.type === 'refused' ? outcome.status >= 500 : isErrorFrom(500, outcome);
}

/** Whether the backend sent no response, or one with at least this status. */
export function isErrorFrom(status: number, outcome: FlightOutcome): boolean {
  return (
    outcome.type === 'failed' || (outcome.type === 'uncacheable' && (outcome.response?.status ?? 0) >= status)
  );
}

/** A request to the backend that others may wait for. */
export interface SeriesFlight extends StepRange {
  /** The steps that are the same for every window. */
  readonly common: StepRange;
  /** A query with the same window can use the remaining steps too. */
  readonly window: string;
  /** The value of `CacheStore.moment` when the flight began. */
  readonly since: number;
  readonly fetch: CollapsedFetch<FlightOutcome>;
}

/** This thread's requests in flight, by the key of their series. */
export class SeriesFlights {
  readonly #flights = new Map<string, readonly SeriesFlight[]>();

  /** A flight that started before a purge may return purged data, so later requests do not wait for it. */
  find({ key, store, uri, namespace, tags = [] }: SeriesIdentity): readonly SeriesFlight[] {
    return (
      this.#flights.get(key)?.filter(({ since }) => !store.hasPurged({ uri, namespace, tags }, since)) ?? NONE
    );
  }

  /** Resolves when the flights that now fetch any of the steps have ended. */
  outcomesOf(identity: SeriesIdentity, steps: StepRange): Promise<readonly FlightOutcome[]> {
    const outcomeOf = ({ fetch }: SeriesFlight): Promise<FlightOutcome> =>
      new Promise((resolve) => {
        fetch.await(resolve);
      });
    return Promise.all(
      this.find(identity)
        .filter((flight) => commonSteps(flight, steps))
        .map(outcomeOf),
    );
  }

  add(key: string, flight: SeriesFlight): void {
    this.#flights.set(key, [...(this.#flights.get(key) ?? NONE), flight]);
  }

  remove(key: string, flight: SeriesFlight): void {
    const others = (this.#flights.get(key) ?? NONE).filter((each) => each !== flight);
    if (others.length > 0) this.#flights.set(key, others);
    else this.#flights.delete(key);
  }
}

/** Returns which of the wanted steps a flight provides for a query. */
export function broughtBy(
  { from, to, common, window }: SeriesFlight,
  query: RangeQuery,
  wanted: StepRange,
): StepRange | undefined {
  const overlap = commonSteps({ from, to }, wanted);
  if (!overlap || window === windowOf(query)) return overlap;
  const shared = commonSteps(common, query.whole ?? common);
  return shared && commonSteps(shared, wanted);
}

/** Two queries for the same steps may want different parts of the buckets at their ends. */
export function windowOf(query: RangeQuery): string {
  if (!query.whole) return '';
  if (query.windowKey !== undefined) return `@${query.windowKey}`;
  const { path, body } = query.toSubQuery(query.steps);
  return `${path}\n${body?.toString('latin1') ?? ''}`;
}

const NONE: readonly SeriesFlight[] = [];
