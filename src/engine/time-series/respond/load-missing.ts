import type { RequestedRangeQuery } from '../fetch/series-fetcher.js';
import { commonSteps, lengthOf, missingRanges } from '../step-grid.js';
import type { RangeServices } from './range-response.js';

/** A refresh fetches the newest steps anyway. Fetching this many more costs less than reading their block from Redis. */
const FEW_STEPS = 4;

/** Looks in the second tier for the steps that memory lacks. Returns undefined if there is nothing to look for. */
export function loadMissing(
  { stored, fetcher }: RangeServices,
  { identity, seriesQuery: query, storable }: RequestedRangeQuery,
): Promise<boolean> | undefined {
  const steps = commonSteps(query.steps, storable);
  if (!steps) return undefined;
  const flights = fetcher.flights.find(identity);
  const missing = missingRanges(steps, stored.held(identity, query, steps)).filter((range) => {
    const isRefresh =
      range.from > steps.from &&
      range.to === steps.to &&
      steps.to < query.steps.to &&
      lengthOf(range) <= FEW_STEPS;
    return !isRefresh && !flights.some(({ from, to }) => from <= range.from && to >= range.to);
  });
  return missing.length > 0 ? stored.loadFromTier(identity, query, missing).catch(() => false) : undefined;
}
