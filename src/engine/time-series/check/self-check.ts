/**
 * The cache checks its own data in two ways. Recent steps expire early, and the next refresh fetches them together with
 * its new steps. If they have changed, and the backend repeats its new result, the data of that query arrives late.
 * A sample of assembled responses is compared with the backend's response for the whole window. In both cases, storing
 * the result is the repair.
 */
import { BoundedMap, ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import { roundLateness, type SeriesFindings } from '../../cache/admin/series-findings.js';
import type { CachePlan } from '../../cache/cache-plan.js';
import type { FlightOutcome } from '../fetch/series-flights.js';
import type { RangeQuery } from '../provider.js';
import type { SeriesIdentity } from '../query/client-query.js';
import { commonSteps, overlapOf, stepAt, type StepRange, timeOf } from '../step-grid.js';
import { cropPart, type SeriesPart } from '../store/series-part.js';
import { firstDifference } from './compare-parts.js';

const MINUTE_MS = 60_000;
/** Steps up to this age are used for the short lifetime, and those up to the final age for the long one. */
const YOUNG_MS = 5 * MINUTE_MS;
const FINAL_MS = 15 * MINUTE_MS;
/** The long lifetime is a multiple of the short one, so that both end at the same refresh. */
const PUNCTUAL = { shortMs: 5 * MINUTE_MS, longMs: 15 * MINUTE_MS };
const NEW_OR_LATE = { shortMs: 2 * MINUTE_MS, longMs: 5 * MINUTE_MS };
/** A refresh can store final steps after recent ones that are still in use. They are this old when those have expired. */
const NEWEST_MS = FINAL_MS + 2 * PUNCTUAL.longMs;
/** Data is not equally late every time. */
const LATENESS_MARGIN = 1.25;
/** The least time between two repeated requests of a query. */
const REPEAT_GAP_MS = MINUTE_MS;
/** For this long, a result that the backend did not repeat keeps its query from learning a lateness. */
const UNREPEATABLE_MS = 30 * MINUTE_MS;

const DEFAULT_PERCENT = 1;
/** The least time between two samples of a backend. */
const SAMPLE_GAP_MS = 5000;
/** Data that was fetched more recently is not worth a sample, unless the policy asks for every response. */
const MIN_AGE_MS = 30_000;
/** A difference adds this to the score of a query, and an equal response subtracts 1. A query with a score is sampled again. */
const DIFFERENCE_SCORE = 2;
const MAX_SCORE = 5;
const PASS_THROUGH_MS = 60 * MINUTE_MS;
const MAX_ENTRIES = 4096;

interface Checked {
  readonly plan: CachePlan;
  readonly seriesQuery: RangeQuery;
  readonly identity: SeriesIdentity;
  readonly requestedAtMs: number;
}

interface CheckedWindow extends Checked {
  readonly storable: StepRange;
}

/** Stored steps have changed, which may be late data. */
interface Change {
  readonly lateMs: number;
  /** If it is late data, the steps up to this one are complete now. */
  readonly lastComplete: number;
}

/** Sends the same request again. The callback is not called if that fails. */
type Repeat = (done: (part: SeriesPart) => void) => void;

export class SelfCheck {
  readonly #findings: SeriesFindings;
  readonly #suspects = new BoundedMap<{ readonly score: number; readonly nextMs: number }>(MAX_ENTRIES);
  /** The owners of the plans that were sampled a moment ago. */
  readonly #sampled = new ExpiringMap<true>(MAX_ENTRIES);
  /** The keys of the queries that were repeated a moment ago. */
  readonly #repeated = new ExpiringMap<true>(MAX_ENTRIES);

  constructor(findings: SeriesFindings) {
    this.#findings = findings;
  }

  keepsDiffering({ plan, identity, requestedAtMs }: Checked): boolean {
    return isEnabled(plan) && this.#findings.isMarked('differs', identity.key, requestedAtMs);
  }

  /** The last step whose data had arrived at some time, as far as is known. */
  lastArrived(requested: Checked, atMs = requested.requestedAtMs): number {
    const lateMs = this.#latenessOf(requested);
    return lateMs > 0 ? lastStepBefore(requested.seriesQuery, atMs - lateMs) : Infinity;
  }

  /**
   * The stored parts of a range, without the steps that were fetched too early according to what has been learned
   * since. The newest parts after a gap are left out too, so that one request fetches the gap and the newest steps.
   */
  usable(requested: CheckedWindow, range: StepRange, parts: readonly SeriesPart[]): readonly SeriesPart[] {
    let next = Math.max(range.from, requested.storable.from);
    const { plan, seriesQuery, requestedAtMs } = requested;
    const newest = isEnabled(plan) ? lastStepBefore(seriesQuery, requestedAtMs - NEWEST_MS) : Infinity;
    return parts.flatMap((part) => {
      const isRecent = part.lifetimeMs !== undefined;
      const to = isRecent ? Math.min(part.to, this.lastArrived(requested, part.fetchedAtMs)) : part.to;
      if (to < part.from || (part.from > next && (isRecent || part.from > newest))) return [];
      next = Math.max(next, to + 1);
      return cropPart(part, { from: part.from, to }, seriesQuery);
    });
  }

  /** Compares fetched steps with the recent steps that they replace, and returns the parts to store. */
  check(
    requested: CheckedWindow,
    fetched: SeriesPart,
    findRecent: () => readonly SeriesPart[],
    repeat: Repeat,
  ): readonly SeriesPart[] {
    const { plan, seriesQuery: query, requestedAtMs, storable } = requested;
    if (!isEnabled(plan)) return [fetched];
    const recent = findRecent();
    const change = this.#findChange(requested, fetched, recent);
    if (change) this.#confirm(requested, fetched, change, repeat);
    plan.queries.latenessMs = this.#findings.latenessOf(plan.owner, requestedAtMs);
    // The lateness of other queries applies only to a first fetch, so it costs a punctual query one larger refresh.
    const isFirst = recent.length === 0 && fetched.from <= storable.from;
    const lateMs = Math.max(
      this.#latenessOf(requested),
      isFirst ? plan.queries.latenessMs : (change?.lateMs ?? 0),
    );
    const isPunctual = !isFirst && lateMs === 0 && recent.every(({ lifetimeMs }) => lifetimeMs !== 0);
    return withLifetimes(fetched, query, lateMs, isPunctual ? PUNCTUAL : NEW_OR_LATE);
  }

  #findChange(requested: Checked, fetched: SeriesPart, recent: readonly SeriesPart[]): Change | undefined {
    const { plan, seriesQuery: query, identity, requestedAtMs } = requested;
    if (this.#findings.isMarked('unrepeatable', identity.key, requestedAtMs)) return undefined;
    for (const part of recent) {
      const { fetchedAtMs, lifetimeMs = 0 } = part;
      const step = firstDifference(part, fetched, query);
      const wasUsed = lifetimeMs !== 0 && (step ?? part.from) <= this.lastArrived(requested, fetchedAtMs);
      if (wasUsed) plan.queries.recordCheck(step === undefined ? 'recentSame' : 'recentDifferent');
      if (step === undefined) continue;
      // The data arrived between the two fetches. A long pause between them says nothing about its lateness.
      const pauseMs = Math.min(requestedAtMs - fetchedAtMs, Math.max(lifetimeMs, NEW_OR_LATE.shortMs));
      const changedMs = timeOf(query.grid, step);
      return {
        lateMs: roundLateness(LATENESS_MARGIN * (fetchedAtMs + pauseMs - changedMs - query.lookaheadMs)),
        // About one pause of data has arrived, and its end may still be arriving.
        lastComplete: Math.max(step, stepAt(query.grid, changedMs + pauseMs / 2)),
      };
    }
    return undefined;
  }

  /** A backend may return other points each time, as Prometheus does for ties in `topk`. That is not late data. */
  #confirm(
    { plan, seriesQuery, identity: { key }, requestedAtMs }: Checked,
    fetched: SeriesPart,
    { lateMs, lastComplete }: Change,
    repeat: Repeat,
  ): void {
    const findings = this.#findings;
    if (!findings.raisesLateness(key, lateMs, requestedAtMs) || this.#repeated.get(key, requestedAtMs))
      return;
    this.#repeated.set(key, true, requestedAtMs + REPEAT_GAP_MS);
    repeat((again) => {
      if (
        firstDifference(fetched, again, seriesQuery, { from: fetched.from, to: lastComplete }) === undefined
      )
        for (const subject of [key, plan.owner]) findings.addLateness(subject, lateMs, requestedAtMs);
      else findings.mark('unrepeatable', key, requestedAtMs + UNREPEATABLE_MS);
    });
  }

  /** Decides whether the response to a request is a candidate for {@link sample}. */
  draws({ plan, identity, requestedAtMs }: Checked): boolean {
    if (!isEnabled(plan) || this.#sampled.get(plan.owner, requestedAtMs)) return false;
    const suspect = this.#suspects.get(identity.key);
    if (suspect) return suspect.nextMs <= requestedAtMs;
    return Math.random() * 100 < (plan.policy.selfCheckPercent ?? DEFAULT_PERCENT);
  }

  /** @param fetchWhole fetches and stores the whole window in the background. */
  sample(
    requested: CheckedWindow,
    served: readonly SeriesPart[],
    fetchWhole: (done: (outcome: FlightOutcome) => void) => void,
  ): void {
    const { plan, seriesQuery: query, requestedAtMs, storable } = requested;
    const minAgeMs = plan.policy.selfCheckPercent === 100 ? 0 : MIN_AGE_MS;
    const isOld = served.some(({ fetchedAtMs }) => requestedAtMs - fetchedAtMs >= minAgeMs);
    if (!isOld || this.#sampled.get(plan.owner, requestedAtMs)) return;
    this.#sampled.set(plan.owner, true, requestedAtMs + SAMPLE_GAP_MS);
    // Newer steps may change between the two responses.
    const settled = overlapOf(storable, { from: storable.from, to: this.lastArrived(requested) });
    const parts = [...served];
    fetchWhole((outcome) => {
      if (outcome.type !== 'part') {
        plan.queries.recordCheck('sampleFailed');
        if (this.#suspects.has(requested.identity.key)) this.#score(requested, -1);
        return;
      }
      const differs = parts.some((part) => firstDifference(part, outcome.part, query, settled) !== undefined);
      if (differs) this.recordDifference(requested);
      else {
        plan.queries.recordCheck('sampleSame');
        this.#score(requested, -1);
      }
    });
  }

  /** Reports stored points that the backend has contradicted. */
  recordDifference(requested: Checked): void {
    const { plan, seriesQuery, requestedAtMs } = requested;
    if (!isEnabled(plan)) return;
    plan.queries.recordCheck('sampleDifferent');
    plan.queries.recordDifference(seriesQuery.text, requestedAtMs);
    this.#score(requested, DIFFERENCE_SCORE);
  }

  #score({ identity: { key }, requestedAtMs }: Checked, change: number): void {
    const score = Math.min(MAX_SCORE, (this.#suspects.get(key)?.score ?? 0) + change);
    if (score > 0) this.#suspects.set(key, { score, nextMs: requestedAtMs + MIN_AGE_MS });
    else this.#suspects.delete(key);
    if (score === MAX_SCORE) this.#findings.mark('differs', key, requestedAtMs + PASS_THROUGH_MS);
  }

  #latenessOf({ plan, identity, requestedAtMs }: Checked): number {
    return isEnabled(plan) ? this.#findings.latenessOf(identity.key, requestedAtMs) : 0;
  }
}

/** Divides fetched steps by how long they may be used. Those that are expected to change are stored only for comparison. */
function withLifetimes(
  part: SeriesPart,
  query: RangeQuery,
  lateMs: number,
  { shortMs, longMs }: typeof PUNCTUAL,
): readonly SeriesPart[] {
  const classes = [
    { minAgeMs: Math.max(FINAL_MS, 2 * lateMs), lifetimeMs: undefined },
    { minAgeMs: Math.max(YOUNG_MS, lateMs), lifetimeMs: longMs },
    { minAgeMs: lateMs, lifetimeMs: shortMs },
    { minAgeMs: -Infinity, lifetimeMs: 0 },
  ];
  let from = part.from;
  return classes.flatMap(({ minAgeMs, lifetimeMs }) => {
    const steps = commonSteps(part, { from, to: lastStepBefore(query, part.fetchedAtMs - minAgeMs) });
    if (!steps) return [];
    from = steps.to + 1;
    return { ...cropPart(part, steps, query), ...(lifetimeMs !== undefined && { lifetimeMs }) };
  });
}

/** How long a whole response may be used whose newest data has this age. Undefined if that data is final. */
export function recentLifetimeMs(plan: CachePlan, ageMs: number): number | undefined {
  return isEnabled(plan) && ageMs < FINAL_MS ? NEW_OR_LATE.shortMs : undefined;
}

function isEnabled({ policy }: CachePlan): boolean {
  return policy.selfCheck !== false;
}

/** The last step that reads no data after a time. */
function lastStepBefore({ grid, lookaheadMs }: RangeQuery, timeMs: number): number {
  return stepAt(grid, timeMs - lookaheadMs);
}
