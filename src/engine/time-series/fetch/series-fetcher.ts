import type { CachePlan } from '../../cache/cache-plan.js';
import { cacheKeyOf } from '../../cache/stores/cache-key.js';
import {
  FAILED,
  type FlightTable,
  type FlightClaim,
  type FlightOutcome as FlightEnd,
  OWN_CLAIM,
  STORED,
  NO_RESPONSE,
} from '../../cache/flights/flight-table.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { BackgroundFetcher, ResponseTap } from '../../exchange/contracts/response-cache.js';
import { type BackendResponse, decodeResponse } from './backend-response.js';
import type { SeriesIdentity } from '../query/client-query.js';
import { crossOriginFields } from '../respond/cross-origin-fields.js';
import type { RangeQuery } from '../provider.js';
import { subRequestHead } from '../query/query-request.js';
import { type Recorded, RecordingTap } from './recording-tap.js';
import { UncacheableResponse, type SeriesResponse } from '../series.js';
import {
  type FlightOutcome,
  type SeriesFlight,
  SeriesFlights,
  THREAD_PATIENCE_MS,
} from './series-flights.js';
import { cropPart, type SeriesPart } from '../store/series-part.js';
import { lengthOf, commonSteps, timeOf, type StepRange } from '../step-grid.js';
import type { StoredSeries } from '../store/stored-series.js';

/** Most bytes of a response that is kept here; a larger one only passes. */
export const MOST_RESPONSE_BYTES = 64 * 1024 * 1024;

/** So many steps are asked for without compression. */
const FEW_STEPS = 100;

/** A query that somebody has now. */
export interface RequestedRangeQuery {
  readonly exchange: Exchange;
  readonly plan: CachePlan;
  readonly seriesQuery: RangeQuery;
  readonly identity: SeriesIdentity;
  /** In ms since 1970. */
  readonly askedAtMs: number;
  /** The steps that may be stored: old enough not to change any more, and not too old. */
  readonly storable: StepRange;
}

/** What other threads are told. */
const CLAIM_ENDS = { part: STORED, unfit: FAILED, failed: NO_RESPONSE, lost: FAILED } as const;

interface FetcherOptions {
  readonly stored: StoredSeries;
  readonly background: BackgroundFetcher;
  /** Who fetches, over all threads. */
  readonly sharedTable: FlightTable;
}

/** Asks backends for steps, tells everybody who waits for them, and stores what is final. */
export class SeriesFetcher {
  readonly flights = new SeriesFlights();
  readonly #options: FetcherOptions;

  constructor(options: FetcherOptions) {
    this.#options = options;
  }

  /** @param isAlone what another thread has fetched was not enough, or takes too long. */
  fetch(
    asked: RequestedRangeQuery,
    range: StepRange,
    { isAlone, done }: { readonly isAlone: boolean; readonly done: (outcome: FlightOutcome) => void },
  ): void {
    const flight = this.#begin(asked, range);
    flight.waiting.push(done);
    const claim = isAlone ? OWN_CLAIM : this.#claim(asked, flight);
    if (claim) this.#ask(asked, flight, claim);
  }

  #ask(asked: RequestedRangeQuery, flight: SeriesFlight, claim: FlightClaim): void {
    const { exchange, seriesQuery } = asked;
    const query = seriesQuery.ask(flight);
    const tap = this.#tap(asked, flight, claim);
    const head = subRequestHead(exchange, query, lengthOf(flight) > FEW_STEPS);
    this.#options.background.fetch(exchange, head, tap, query.body);
  }

  /**
   * Has the exchange of the client itself ask for the whole window, so that the response passes while it is kept. Answers the
   * flight instead when another thread asks for the same.
   */
  relay(asked: RequestedRangeQuery, onHead: NonNullable<RelayedHead>): SeriesFlight | undefined {
    const flight = this.#begin(asked, asked.seriesQuery.steps);
    const claim = this.#claim(asked, flight);
    if (!claim) return flight;
    asked.exchange.tap = this.#tap(asked, flight, claim, onHead);
    return undefined;
  }

  #begin({ identity, seriesQuery, askedAtMs }: RequestedRangeQuery, range: StepRange): SeriesFlight {
    return this.flights.begin(identity.key, range, seriesQuery, askedAtMs);
  }

  #claim({ identity }: RequestedRangeQuery, flight: SeriesFlight): FlightClaim | undefined {
    const key = cacheKeyOf(`${identity.key}:${String(flight.from)}-${String(flight.to)}${flight.window}`);
    const endWaiting = (outcome: FlightEnd): void => {
      clearTimeout(patience);
      const isPending = outcome === NO_RESPONSE;
      this.flights.end(identity.key, flight, isPending ? { type: 'failed', status: 504 } : { type: 'lost' });
    };
    const claim = this.#options.sharedTable.claim(key, endWaiting);
    const patience = claim ? undefined : setTimeout(endWaiting, THREAD_PATIENCE_MS, FAILED);
    return claim;
  }

  #tap(
    asked: RequestedRangeQuery,
    flight: SeriesFlight,
    claim: FlightClaim,
    onHead?: RelayedHead,
  ): ResponseTap {
    const since = asked.identity.store.moment;
    return new RecordingTap({
      mostBytes: MOST_RESPONSE_BYTES,
      ...(onHead && { onHead }),
      done: (recorded) => {
        this.#settle(recorded, { asked, flight, since }, (outcome) => {
          claim.end(CLAIM_ENDS[outcome.type]);
          this.flights.end(asked.identity.key, flight, outcome);
        });
      },
    });
  }

  #settle(recorded: Recorded, fetched: Fetched, done: (outcome: FlightOutcome) => void): void {
    if (recorded.type === 'too-large') done({ type: 'unfit', reason: 'size', response: undefined });
    else if (recorded.type !== 'response') done(recorded);
    else {
      decodeResponse(recorded.response, MOST_RESPONSE_BYTES, (response) => {
        done(response ? this.#read(response, fetched) : { type: 'unfit', reason: 'encoding', response });
      });
    }
  }

  #read(response: BackendResponse, { asked, flight, since }: Fetched): FlightOutcome {
    const { seriesQuery, identity, askedAtMs, storable, plan } = asked;
    try {
      const part = partOf(response, flight, seriesQuery, askedAtMs);
      const final = commonSteps(part, storable);
      if (final) {
        this.#options.stored.keep(identity, seriesQuery, { part: cropPart(part, final, seriesQuery), since });
        plan.record.noteStored();
      }
      return { type: 'part', part };
    } catch (error) {
      if (!(error instanceof UncacheableResponse)) throw error;
      return { type: 'unfit', reason: error.message, response };
    }
  }
}

type RelayedHead = ConstructorParameters<typeof RecordingTap>[0]['onHead'];

interface Fetched {
  readonly asked: RequestedRangeQuery;
  readonly flight: SeriesFlight;
  /** The store's moment when it was asked. */
  readonly since: number;
}

/** @throws UnfitAnswer */
function partOf(
  { status, fields, body }: BackendResponse,
  { from, to }: StepRange,
  seriesQuery: RangeQuery,
  fetchedAtMs: number,
): SeriesPart {
  if (status !== 200) throw new UncacheableResponse(`status-${String(status)}`);
  if (/\bno-store\b/i.test(fields.get('cache-control') ?? '')) throw new UncacheableResponse('no-store');
  const response = seriesQuery.parse(body, { from, to });
  if (!isOnGrid(response, { from, to }, seriesQuery)) throw new UncacheableResponse('other-times');
  const said = crossOriginFields(fields);
  const frame = said.length > 0 ? { ...response.frame, fields: said } : response.frame;
  return { from, to, fetchedAtMs, series: response.series, frame };
}

/** Some backends round a window to a grid of their own. */
function isOnGrid(
  { series }: SeriesResponse,
  range: StepRange,
  { grid, points: format }: RangeQuery,
): boolean {
  const [fromMs, toMs] = [timeOf(grid, range.from), timeOf(grid, range.to)];
  return series.every(({ points }) => {
    const span = format.span(points);
    if (!span) return false;
    const [first, last] = span;
    return (
      first >= fromMs &&
      last <= toMs &&
      (first - fromMs) % grid.stepMs === 0 &&
      (last - fromMs) % grid.stepMs === 0
    );
  });
}
