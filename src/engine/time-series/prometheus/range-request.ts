import type { StepAlignment } from '../../../shared/ir/cache-policy.js';
import { type QuerySize, sizeBetween } from '../query/query-size.js';
import { gridOf, stepAt, type StepGrid, type StepRange } from '../step-grid.js';

/** A range query, as `query_range` takes it. */
export interface RangeRequest {
  readonly query: string;
  readonly grid: StepGrid;
  readonly steps: StepRange;
  /** Everything else that was sent, sorted: it may change the response. */
  readonly others: readonly (readonly [name: string, value: string])[];
  /** The steps differ from those that the client requested. */
  readonly isRealigned: boolean;
}

interface Window {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** Prometheus rejects more points with its own error message. */
const MAX_POINTS = 11_000;
/** Parameters that do not affect the response: the timeout, and the cache buster that browsers add. */
const IRRELEVANT = new Set(['timeout', '_']);
/** With these parameters, the response depends on the whole window. */
const WHOLE_WINDOW = ['stats', 'limit', 'explain', 'trace', 'analyze'];

/** Returns the parsed request, or the reason why it is passed to the backend uncached. */
export function readRangeRequest(
  parameters: URLSearchParams,
  alignment: StepAlignment = 'off',
): RangeRequest | string {
  const special = WHOLE_WINDOW.find((name) => (parameters.get(name) ?? '') !== '');
  if (special !== undefined) return `parameter-${special}`;
  const query = parameters.get('query') ?? '';
  const requested = readWindow(parameters);
  if (query === '' || !requested) return 'parameters';
  const { startMs, endMs, stepMs } = align(requested, alignment);
  if (endMs < startMs || (endMs - startMs) / stepMs > MAX_POINTS) return 'window';
  const grid = gridOf(startMs, stepMs);
  return {
    query,
    grid,
    steps: { from: stepAt(grid, startMs), to: stepAt(grid, endMs) },
    others: [...parameters]
      .filter(([name]) => !IRRELEVANT.has(name) && !['query', 'start', 'end', 'step'].includes(name))
      .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)),
    isRealigned: startMs !== requested.startMs,
  };
}

/** The size of a range query, as far as it can be parsed. */
export function sizeOfRange(parameters: URLSearchParams, nowMs: number): QuerySize {
  const [startMs, endMs] = ['start', 'end'].map((name) => anyTime(parameters.get(name) ?? '', nowMs));
  return sizeBetween(startMs, endMs, readStep(parameters.get('step') ?? ''));
}

/** VictoriaMetrics also accepts no time, a duration before now, milliseconds, and the beginning of a date. */
function anyTime(text: string, nowMs: number): number | undefined {
  if (text === '' || text === 'now') return nowMs;
  if (/^\d{13}$/.test(text)) return Number(text);
  const agoMs = prometheusDuration(text.replace(/^(?:now)?-/, ''));
  if (agoMs !== undefined) return nowMs - agoMs;
  return /^\d{4}-\d\d/.test(text) ? Date.parse(text) : readTime(text);
}

function readWindow(parameters: URLSearchParams): Window | undefined {
  const startMs = readTime(parameters.get('start') ?? '');
  const endMs = readTime(parameters.get('end') ?? '');
  const stepMs = readStep(parameters.get('step') ?? '');
  return startMs === undefined || endMs === undefined || stepMs === undefined
    ? undefined
    : { startMs, endMs, stepMs };
}

/** Points have no width, so the ends are never partial. Only two alignment modes move them. */
function align({ startMs, endMs, stepMs }: Window, alignment: StepAlignment): Window {
  const round = alignment === 'truncate' ? Math.floor : alignment === 'drop' ? Math.ceil : undefined;
  return round
    ? { stepMs, startMs: round(startMs / stepMs) * stepMs, endMs: Math.floor(endMs / stepMs) * stepMs }
    : { startMs, endMs, stepMs };
}

const SECONDS = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.(\d+))?(?:Z|[+-]\d\d:\d\d)$/;

/** Seconds since 1970, rounded to ms as Prometheus does, or RFC 3339; undefined when it is neither, or finer than ms. */
export function readTime(text: string): number | undefined {
  if (SECONDS.test(text)) {
    const seconds = Number(text);
    const whole = Math.trunc(seconds);
    return whole * 1000 + Math.round((seconds - whole) * 1000);
  }
  const [matched, fraction = ''] = RFC_3339.exec(text) ?? [];
  if (matched === undefined || /[^0]/.test(fraction.slice(3))) return undefined;
  const ms = Date.parse(matched);
  return Number.isNaN(ms) ? undefined : ms;
}

/** The step in ms. Undefined if the text is invalid or finer than a millisecond. */
function readStep(text: string): number | undefined {
  const ms = SECONDS.test(text) ? Number(text) * 1000 : prometheusDuration(text);
  return ms !== undefined && Number.isInteger(ms) && ms > 0 ? ms : undefined;
}

/** In the order of the groups below. */
const UNIT_MS = [365 * 86_400_000, 7 * 86_400_000, 86_400_000, 3_600_000, 60_000, 1000, 1];
const DURATION =
  /^(?:(\d{1,15})y)?(?:(\d{1,15})w)?(?:(\d{1,15})d)?(?:(\d{1,15})h)?(?:(\d{1,15})m)?(?:(\d{1,15})s)?(?:(\d{1,15})ms)?$/;

/** A duration as Prometheus reads it (`1h30m`, units in this order), in ms. */
export function prometheusDuration(text: string): number | undefined {
  const parts = text === '' ? undefined : DURATION.exec(text)?.slice(1);
  return parts?.reduce((total, count, index) => total + Number(count || 0) * (UNIT_MS[index] ?? 0), 0);
}
