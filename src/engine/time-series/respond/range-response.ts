import type { SelfCheck } from '../check/self-check.js';
import type { ConfirmedAccess } from '../query/confirmed-access.js';
import { OVERLAP_DIFFERS, TOO_MANY_ROWS } from '../series.js';
import type { BackendResponse } from '../fetch/backend-response.js';
import type { FollowerCallback, Retry } from '../fetch/collapsed-fetch.js';
import type { SeriesFetcher, RequestedRangeQuery } from '../fetch/series-fetcher.js';
import { broughtBy, type FlightOutcome, isOutage, type SeriesFlight } from '../fetch/series-flights.js';
import { pinBuffers } from '../store/pinned-buffers.js';
import { cropPart, type SeriesPart, withoutSteps } from '../store/series-part.js';
import { fewerRanges, lengthOf, missingRanges, commonSteps, type StepRange } from '../step-grid.js';
import type { RangeQuery } from '../provider.js';
import type { OldestFetch } from '../store/stale-entry.js';
import type { StoredSeries } from '../store/stored-series.js';
import type { FailedFetch } from '../fetch/recording-tap.js';
import type { TurnBudget } from './turn-budget.js';
import { BACKEND_QUOTA } from '../../pipeline/exchange/backend/backend-quota.js';

/**
 * The maximum number of fetches for one response. Beyond it, gaps are merged and the steps between them are
 * fetched again.
 */
const MAX_FETCHES = 8;
/** How often a response repeats fetches of its own that have ended without an outcome. */
const MAX_LOST_FETCHES = 4 * MAX_FETCHES;

/** Which fetches a request may wait for: those of all threads, of this thread, or none. */
type CollapseScope = 'threads' | 'thread' | 'none';

export interface RangeServices {
  readonly stored: StoredSeries;
  readonly fetcher: SeriesFetcher;
  readonly selfCheck: SelfCheck;
  readonly access: ConfirmedAccess;
  readonly turns: TurnBudget;
}

/** How a response was made. */
export interface RangeReport {
  /** The ranges that were fetched from the backend for it. */
  readonly fetched: readonly StepRange[];
  /** The ranges for which the backend gave no response. Used only with `servePartial`. */
  readonly failed: readonly StepRange[];
  /** The number of steps that were already stored. */
  readonly held: number;
  /** Part of it came from the fetch of another request. */
  readonly wasShared: boolean;
  /** The second tier that some of it came from. */
  readonly tier?: string | undefined;
}

/** The outcome of a query. */
export type RangeOutcome =
  | {
      readonly type: 'response';
      /** Adjacent parts, earliest first. */
      readonly parts: readonly SeriesPart[];
      readonly report: RangeReport;
      /** Undefined if all parts were stored. */
      readonly oldestFetch: OldestFetch | undefined;
    }
  /** The backend's own response, which contains more than its series. */
  | { readonly type: 'words'; readonly reason: string; readonly response: BackendResponse }
  /** The whole range must be fetched. `isLasting` means that trying a rewritten query first is pointless. */
  | { readonly type: 'whole'; readonly reason: string; readonly isLasting: boolean }
  | FailedFetch;

/** Finds the stored parts of a window, and waits for the rest. */
export class RangeResponse {
  readonly #services: RangeServices;
  readonly #requested: RequestedRangeQuery & { readonly servePartial: boolean };
  readonly #done: (outcome: RangeOutcome) => void;
  readonly #parts: SeriesPart[] = [];
  /** The stored ones among the parts. */
  readonly #neighbours: SeriesPart[] = [];
  readonly #fetched: StepRange[] = [];
  readonly #failed: StepRange[] = [];
  /** The outcome for the client if no better one is found. */
  #refusal: RangeOutcome | undefined;
  /** End the pins of the stored parts, which count towards the memory budget while the rest is fetched. */
  readonly #releases: (() => void)[] = [];
  #oldestFetch: OldestFetch | undefined;
  #held = 0;
  #open = 0;
  #lostFetches = 0;
  #wasShared = false;
  #isOver = false;

  constructor(
    services: RangeServices,
    requested: RequestedRangeQuery & { readonly servePartial: boolean },
    done: (outcome: RangeOutcome) => void,
  ) {
    this.#services = services;
    this.#requested = requested;
    this.#done = done;
  }

  /** Returns false, and does nothing, if neither stored steps nor fetches in flight are of use. */
  begin(): boolean {
    const { seriesQuery: query, identity } = this.#requested;
    const { steps } = query;
    const stored = this.#findStored(steps);
    const flights = this.#services.fetcher.flights.find(identity);
    if (this.#expectsWarning && missingRanges(steps, stored).length > 0) {
      const same = flights.find(({ from, to }) => from === steps.from && to === steps.to);
      if (same) this.await(same);
      return same !== undefined;
    }
    if (stored.length === 0 && !flights.some((flight) => broughtBy(flight, query, steps))) return false;
    this.#cover(steps, stored, 'threads');
    return true;
  }

  /** A part with a warning is discarded, so splitting only adds a query. `servePartial` needs the parts for an outage. */
  get #expectsWarning(): boolean {
    return !this.#requested.servePartial && this.#services.fetcher.hasWarned(this.#requested.identity);
  }

  #findStored(range: StepRange): readonly SeriesPart[] {
    const requested = this.#requested;
    const { seriesQuery: query, identity, requestedAtMs } = requested;
    const { stored, selfCheck, access } = this.#services;
    const steps = commonSteps(range, query.whole ?? range);
    const parts = selfCheck.usable(requested, range, steps ? stored.find(identity, query, steps) : []);
    for (const { fetchedAtMs } of parts) access.confirm(identity, fetchedAtMs);
    if (access.isConfirmed(requested, identity, requestedAtMs)) return parts;
    // Fetching one step lets the backend refuse a caller whose access has been revoked.
    return withoutSteps(parts, [{ from: query.steps.to, to: query.steps.to }], query);
  }

  /** Waits for the fetch of another request that covers the whole window. */
  await(flight: SeriesFlight): void {
    this.#await(flight, this.#requested.seriesQuery.steps);
  }

  /** Fetches the whole window, because nothing is stored. */
  fetch(): void {
    this.#cover(this.#requested.seriesQuery.steps, [], 'threads');
  }

  #cover(steps: StepRange, stored: readonly SeriesPart[], collapseScope: CollapseScope): void {
    const { seriesQuery: query } = this.#requested;
    const missing = fewerRanges(missingRanges(steps, stored), MAX_FETCHES);
    if (missing.length > 0 && !this.#pin(stored)) {
      this.#end({ type: 'whole', reason: 'memory-budget', isLasting: false });
      return;
    }
    // Where gaps were merged, the stored steps between them are fetched again.
    for (const part of stored) {
      for (const range of missingRanges(part, missing)) {
        this.#held += lengthOf(range);
        const cropped = cropPart(part, range, query);
        this.#parts.push(cropped);
        this.#neighbours.push(cropped);
      }
    }
    // Parts that complete synchronously must not finish the response before all parts are requested.
    this.#open += 1;
    try {
      for (const range of missing) this.#request(range, collapseScope);
    } catch {
      this.#end({ type: 'whole', reason: 'query-not-understood', isLasting: false });
    }
    this.#close();
  }

  #pin(parts: readonly SeriesPart[]): boolean {
    // All series of a part are views of one block.
    const buffers = parts.flatMap(({ series }) => series[0]?.points ?? []);
    const release = pinBuffers(buffers, this.#requested.identity.namespace);
    if (release) this.#releases.push(release);
    return release !== undefined;
  }

  /** Waits for the fetches that already cover part of the range, and fetches the rest. */
  #request(range: StepRange, collapseScope: CollapseScope): void {
    const { fetcher } = this.#services;
    const { identity, seriesQuery: query } = this.#requested;
    let rest: readonly StepRange[] = [range];
    for (const flight of collapseScope === 'none' ? [] : fetcher.flights.find(identity)) {
      rest = rest.flatMap((open) => {
        const brought = broughtBy(flight, query, open);
        if (!brought) return [open];
        this.#await(flight, brought);
        return missingRanges(open, [brought]);
      });
    }
    for (const open of rest) {
      this.#fetched.push(open);
      this.#open += 1;
      const done = this.#receiverOf(open, true);
      fetcher.fetch(this.#requested, open, {
        isAlone: collapseScope !== 'threads',
        neighbours: [...this.#neighbours],
        done,
      });
    }
  }

  #await(flight: SeriesFlight, range: StepRange): void {
    const { steps } = this.#requested.seriesQuery;
    this.#wasShared = true;
    this.#open += 1;
    const isMeant = flight.from === steps.from && flight.to === steps.to;
    flight.fetch.follow(this.#requested.exchange, this.#receiverOf(range, isMeant));
  }

  #receiverOf(range: StepRange, isMeant: boolean): FollowerCallback<FlightOutcome> {
    return (outcome, retry) => {
      if (this.#isOver) return;
      if (retry) this.#retry(range, retry);
      else this.#receive(range, outcome, isMeant);
      this.#close();
    };
  }

  /** After another request's fetch has ended with an error. */
  #retry(range: StepRange, retry: Retry): void {
    const { isReload } = this.#requested.permit;
    this.#lookAgain(range, retry === 'alone' ? 'none' : 'thread', isReload ? [] : undefined);
  }

  /** @param isMeant a response that cannot be used as a part also applies to this query. */
  #receive(range: StepRange, outcome: FlightOutcome, isMeant: boolean): void {
    if (outcome.type === 'part') this.#addFetched(range, outcome);
    else if (outcome.type === 'lost') this.#replaceLost(range);
    else if (
      outcome.type === 'uncacheable' &&
      !isMeant &&
      (outcome.response || outcome.reason === TOO_MANY_ROWS)
    ) {
      if (this.#expectsWarning) this.#end({ type: 'whole', reason: outcome.reason, isLasting: false });
      else this.#lookAgain(range, 'none');
    } else {
      this.#refusal ??= endOf(outcome, range, this.#requested.seriesQuery);
      if (this.#requested.servePartial && isOutage(outcome)) this.#failed.push(range);
      else this.#end(this.#refusal);
    }
  }

  #addFetched(
    range: StepRange,
    { part, result, isHandedOver }: Extract<FlightOutcome, { type: 'part' }>,
  ): void {
    if (isHandedOver === true) {
      this.#wasShared = true;
      this.#uncount(range);
    }
    this.#parts.push(cropPart(part, range, this.#requested.seriesQuery));
    if (part.fetchedAtMs < (this.#oldestFetch?.startMs ?? Infinity))
      this.#oldestFetch = { startMs: part.fetchedAtMs, result };
  }

  /** All waiting requests check again now, and one of them fetches for the others. */
  #replaceLost(range: StepRange): void {
    const quota = BACKEND_QUOTA.get(this.#requested.exchange);
    if (this.#fetched.includes(range)) this.#lostFetches += 1;
    if (quota?.refusal || this.#lostFetches > MAX_LOST_FETCHES) this.#end({ type: 'failed', status: 502 });
    // Requests over their quota would wait for each other, and be refused one at a time.
    else this.#lookAgain(range, quota?.isExhausted === true ? 'none' : 'thread');
  }

  #lookAgain(range: StepRange, collapseScope: CollapseScope, stored = this.#findStored(range)): void {
    this.#uncount(range);
    if (this.#requested.exchange.closed) this.#end({ type: 'failed', status: 502 });
    else this.#cover(range, stored, collapseScope);
  }

  #uncount(range: StepRange): void {
    const at = this.#fetched.indexOf(range);
    if (at >= 0) this.#fetched.splice(at, 1);
  }

  #close(): void {
    this.#open -= 1;
    if (this.#open > 0 || this.#isOver) return;
    if (this.#parts.length === 0) {
      this.#end(this.#refusal ?? { type: 'failed', status: 502 });
      return;
    }
    const { turns } = this.#services;
    if (turns.isSpent && !this.#pin(this.#parts))
      this.#end({ type: 'whole', reason: 'memory-budget', isLasting: false });
    else
      turns.run(() => {
        this.#respond();
      });
  }

  #respond(): void {
    this.#end({
      type: 'response',
      parts: this.#parts.sort((a, b) => a.from - b.from),
      oldestFetch: this.#oldestFetch,
      report: {
        fetched: this.#fetched.filter((range) => !this.#failed.includes(range)),
        failed: this.#failed,
        held: this.#held,
        wasShared: this.#wasShared,
      },
    });
  }

  #end(outcome: RangeOutcome): void {
    if (this.#isOver) return;
    this.#isOver = true;
    for (const release of this.#releases) release();
    this.#done(outcome);
    // A fetch that is still running keeps this object alive.
    this.#parts.length = 0;
    this.#neighbours.length = 0;
    this.#oldestFetch = undefined;
  }
}

function endOf(
  outcome: Exclude<FlightOutcome, { type: 'part' | 'lost' }>,
  range: StepRange,
  { steps, isRewritten }: RangeQuery,
): Exclude<RangeOutcome, { type: 'response' }> {
  if (outcome.type === 'failed') return outcome;
  if (outcome.type === 'refused') return { type: 'whole', reason: outcome.reason, isLasting: false };
  const { response, reason } = outcome;
  if (isRewritten === true)
    return { type: 'whole', reason, isLasting: !isOutage(outcome) && reason !== 'memory-budget' };
  const isWhole = lengthOf(range) === lengthOf(steps);
  // An error for one part applies to the whole window. Other content besides series may differ for the whole window.
  return response && (isWhole || response.status >= 400)
    ? { type: 'words', reason, response }
    : { type: 'whole', reason, isLasting: reason === OVERLAP_DIFFERS || reason === TOO_MANY_ROWS };
}
