import type { TrafficCounts } from '../../src/operations/management/api/traffic.js';

const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

export function numberText(value: number): string {
  return COMPACT.format(value);
}

const CLOCK = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const CALENDAR = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

/** The local time, with the date unless it is today. */
export function timeText(atMs: number): string {
  return (new Date(atMs).toDateString() === new Date().toDateString() ? CLOCK : CALENDAR).format(atMs);
}

export function rateText(perSecond: number): string {
  return `${numberText(Number(perSecond.toFixed(2)))}/s`;
}

/** Undefined if there is nothing to divide by. */
export function ratio(part: number, whole: number): number | undefined {
  return whole > 0 ? part / whole : undefined;
}

export function orDash(value: number | null | undefined, format: (value: number) => string): string {
  return value === undefined || value === null ? '–' : format(value);
}

/** A revalidation reaches the backend, so it does not count as a hit. */
export function hitRatio({
  cacheHits,
  cacheRevalidations,
  cacheRequests,
}: TrafficCounts): number | undefined {
  return ratio(cacheHits - cacheRevalidations, cacheRequests);
}

export function revalidationRatio({ cacheRevalidations, cacheRequests }: TrafficCounts): number | undefined {
  return ratio(cacheRevalidations, cacheRequests);
}
