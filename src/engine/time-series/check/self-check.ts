/**
 * The cache checks its own data in two ways. Recent steps expire early, and are compared with their new version, which shows
 * how late the backend's data arrives. A sample of assembled responses is compared with the backend's response for the
 * whole window. Both are ordinary fetches for the request that causes them, so storing their result is the repair.
 */
import { BoundedMap, ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import type { SeriesFindings } from '../../cache/admin/series-findings.js';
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
const SHORT_LIFETIME_MS = 2 * MINUTE_MS;
const LONG_LIFETIME_MS = 5 * MINUTE_MS;
/** Data is not equally late every time. */
const LATENESS_MARGIN = 1.25;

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

export class SelfCheck {
  readonly #findings: SeriesFindings;
  readonly #suspects = new BoundedMap<{ readonly score: number; readonly nextMs: number }>(MAX_ENTRIES);
  /** The owners of the plans that were sampled a moment ago. */
  readonly #sampled = new ExpiringMap<true>(MAX_ENTRIES);

  constructor(findings: SeriesFindings) {
    this.#findings = findings;
  }

  keepsDiffering({ plan, identity, requestedAtMs }: Checked): boolean {
    return isEnabled(plan) && this.#findings.keepsDiffering(identity.key, requestedAtMs);
  }

  /** The last step whose data had arrived at some time, as far as is known. */
  lastArrived({ plan, seriesQuery, requestedAtMs }: Checked, atMs = requestedAtMs): number {
    const lateMs = this.#latenessOf(plan, requestedAtMs);
    return lateMs > 0 ? lastStepBefore(seriesQuery, atMs - lateMs) : Infinity;
  }

  /** Stored parts without the steps that were fetched too early, according to what has been learned since. */
  usable(requested: Checked, parts: readonly SeriesPart[]): readonly SeriesPart[] {
    if (this.#latenessOf(requested.plan, requested.requestedAtMs) === 0) return parts;
    return parts.flatMap((part) => {
      if (part.lifetimeMs === undefined) return part;
      const steps = commonSteps(part, { from: part.from, to: this.lastArrived(requested, part.fetchedAtMs) });
      return steps ? cropPart(part, steps, requested.seriesQuery) : [];
    });
  }

  /** Divides fetched steps by how long they may be used. Those that are expected to change are stored only for comparison. */
  withLifetimes(
    { plan, seriesQuery: query, requestedAtMs }: Checked,
    part: SeriesPart,
  ): readonly SeriesPart[] {
    if (!isEnabled(plan)) return [part];
    const lateMs = this.#latenessOf(plan, requestedAtMs);
    const classes = [
      { minAgeMs: Math.max(FINAL_MS, 2 * lateMs), lifetimeMs: undefined },
      { minAgeMs: Math.max(YOUNG_MS, lateMs), lifetimeMs: LONG_LIFETIME_MS },
      { minAgeMs: lateMs, lifetimeMs: SHORT_LIFETIME_MS },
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

  /** Compares fetched steps with the recent steps that they replace. */
  compareRecent(requested: Checked, fetched: SeriesPart, findRecent: () => readonly SeriesPart[]): void {
    const { plan, seriesQuery: query, requestedAtMs } = requested;
    if (!isEnabled(plan)) return;
    for (const part of findRecent()) {
      const step = firstDifference(part, fetched, query);
      const wasUsed =
        part.lifetimeMs !== 0 && (step ?? part.from) <= this.lastArrived(requested, part.fetchedAtMs);
      if (wasUsed) plan.queries.recordCheck(step === undefined ? 'recentSame' : 'recentDifferent');
      if (step === undefined) continue;
      // The data arrived between the two fetches. A long pause between them says nothing about its lateness.
      const arrivedMs = Math.min(
        requestedAtMs,
        part.fetchedAtMs + Math.max(part.lifetimeMs ?? 0, SHORT_LIFETIME_MS),
      );
      const lateMs = arrivedMs - timeOf(query.grid, step) - query.lookaheadMs;
      this.#findings.addLateness(plan.owner, LATENESS_MARGIN * lateMs, requestedAtMs);
      break;
    }
    plan.queries.latenessMs = this.#latenessOf(plan, requestedAtMs);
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
    requested: Checked & { readonly storable: StepRange },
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
      else plan.queries.recordCheck('sampleSame');
      this.#score(requested, differs ? DIFFERENCE_SCORE : -1);
    });
  }

  /** Reports stored points that the backend has contradicted. */
  recordDifference({ plan, seriesQuery, requestedAtMs }: Checked): void {
    if (!isEnabled(plan)) return;
    plan.queries.recordCheck('sampleDifferent');
    plan.queries.recordDifference(seriesQuery.text, requestedAtMs);
  }

  #score({ identity: { key }, requestedAtMs }: Checked, change: number): void {
    const score = Math.min(MAX_SCORE, (this.#suspects.get(key)?.score ?? 0) + change);
    if (score > 0) this.#suspects.set(key, { score, nextMs: requestedAtMs + MIN_AGE_MS });
    else this.#suspects.delete(key);
    if (score === MAX_SCORE) this.#findings.addDiffering(key, requestedAtMs + PASS_THROUGH_MS);
  }

  #latenessOf(plan: CachePlan, nowMs: number): number {
    return isEnabled(plan) ? this.#findings.latenessOf(plan.owner, nowMs) : 0;
  }
}

/** How long a whole response may be used whose newest data has this age. Undefined if that data is final. */
export function recentLifetimeMs(plan: CachePlan, ageMs: number): number | undefined {
  return isEnabled(plan) && ageMs < FINAL_MS ? SHORT_LIFETIME_MS : undefined;
}

function isEnabled({ policy }: CachePlan): boolean {
  return policy.selfCheck !== false;
}

/** The last step that reads no data after a time. */
function lastStepBefore({ grid, lookaheadMs }: RangeQuery, timeMs: number): number {
  return stepAt(grid, timeMs - lookaheadMs);
}
