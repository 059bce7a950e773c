import type { BackendResponse } from './backend-response.js';
import type { RangeQuery } from '../provider.js';
import type { SeriesPart } from '../store/series-part.js';
import { commonSteps, overlapOf, type StepRange } from '../step-grid.js';

/** What came of a request for some steps. */
export type FlightOutcome =
  | { readonly type: 'part'; readonly part: SeriesPart }
  /** An answer that is not for the store; undefined when it was too large to be kept. */
  | { readonly type: 'unfit'; readonly reason: string; readonly response: BackendResponse | undefined }
  /** The backend gave none. */
  | { readonly type: 'failed'; readonly status: number }
  /** Nobody knows: whoever waited has to look again. */
  | { readonly type: 'lost' };

/** A request to the backend that others may wait for. */
export interface SeriesFlight extends StepRange {
  /** The steps that are the same for whoever asks. */
  readonly common: StepRange;
  /** Who asks for this gets the others from it as well. */
  readonly window: string;
  readonly startedAtMs: number;
  readonly waiting: ((outcome: FlightOutcome) => void)[];
}

/** Who asks later than this does not wait for a request that may hang, but makes another one. */
export const PATIENCE_MS = 5000;

/** Nor does anybody wait longer for another thread: its client may read slowly, and nobody here can see that. */
export const THREAD_PATIENCE_MS = 15_000;

/** The requests of this thread that are on their way, by whose series they are for. */
export class SeriesFlights {
  readonly #flights = new Map<string, readonly SeriesFlight[]>();

  /** Those that are young enough to wait for. */
  find(key: string, nowMs: number): readonly SeriesFlight[] {
    return this.#flights.get(key)?.filter(({ startedAtMs }) => nowMs - startedAtMs < PATIENCE_MS) ?? NONE;
  }

  begin(key: string, { from, to }: StepRange, query: RangeQuery, startedAtMs: number): SeriesFlight {
    const flight = {
      from,
      to,
      common: overlapOf({ from, to }, query.whole ?? { from, to }),
      window: windowOf(query),
      startedAtMs,
      waiting: [],
    };
    this.#flights.set(key, [...(this.#flights.get(key) ?? []), flight]);
    return flight;
  }

  end(key: string, flight: SeriesFlight, outcome: FlightOutcome): void {
    const all = this.#flights.get(key) ?? NONE;
    if (!all.includes(flight)) return;
    const others = all.filter((each) => each !== flight);
    if (others.length > 0) this.#flights.set(key, others);
    else this.#flights.delete(key);
    for (const notify of flight.waiting) notify(outcome);
  }
}

/** What a flight brings to a query, of some steps that it lacks. */
export function broughtBy(
  { from, to, common, window }: SeriesFlight,
  query: RangeQuery,
  wanted: StepRange,
): StepRange | undefined {
  if (window === windowOf(query)) return commonSteps({ from, to }, wanted);
  const shared = commonSteps(common, query.whole ?? common);
  return shared && commonSteps(shared, wanted);
}

/** Two who want the same steps want other parts of the buckets that their windows cut. */
function windowOf(query: RangeQuery): string {
  if (!query.whole) return '';
  const { path, body } = query.ask(query.steps);
  return `${path}\n${body?.toString('latin1') ?? ''}`;
}

const NONE: readonly SeriesFlight[] = [];
