import { trimToVisible } from '../../../shared/formats/http/white-space.js';
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { CacheControl } from './cache-control.js';
import { parseSeconds, secondsOf } from './directives.js';
import { parseHttpDate } from './http-date.js';

/** The policy settings that adjust the freshness lifetimes given by origins. */
export type FreshnessRules = Pick<
  CachePolicy,
  'defaultTtlMs' | 'overrideTtlMs' | 'minTtlMs' | 'heuristicPercent' | 'heuristicMaxMs'
>;

export interface ArrivedResponse {
  readonly status: number;
  readonly fields: Fields;
  readonly receivedAtMs: number;
}

/** The status codes that are heuristically cacheable (RFC 9110 §15.1). */
const GUESSABLE: ReadonlySet<number> = new Set([200, 203, 204, 206, 300, 301, 308, 404, 405, 410, 414, 501]);
/** RFC 9111 §4.2.2 warns about heuristic lifetimes longer than a day. */
const DEFAULT_LONGEST_GUESS_MS = 24 * 60 * 60 * 1000;

/**
 * The freshness lifetime of a response in ms, or undefined if nothing specifies one. Precedence: the policy's
 * `overrideTTL`, the origin (RFC 9111 §4.2.1), a heuristic, the policy's `defaultTTL`. The policy's TTLs
 * apply only to successful responses.
 */
export function lifetimeOf(
  response: ArrivedResponse,
  control: CacheControl,
  rules: FreshnessRules,
): number | undefined {
  const isGood = takesDefaultLifetime(response.status);
  if (isGood && rules.overrideTtlMs !== undefined) return rules.overrideTtlMs;
  const given = givenLifetime(response, control) ?? guessedLifetime(response, control, rules);
  if (!isGood) return given;
  return given === undefined ? rules.defaultTtlMs : Math.max(given, rules.minTtlMs ?? 0);
}

/** Whether the policy's `defaultTTL`, `minTTL` and `overrideTTL` apply to a status. */
export function takesDefaultLifetime(status: number): boolean {
  return GUESSABLE.has(status) && status < 400;
}

/** `s-maxage`, then `max-age`, then Expires. */
export function givenLifetime(
  { fields, receivedAtMs }: Omit<ArrivedResponse, 'status'>,
  { directives, isTargeted }: CacheControl,
): number | undefined {
  const maxAge = secondsOf(directives, 's-maxage') ?? secondsOf(directives, 'max-age');
  const expires = isTargeted ? undefined : fields.get('expires');
  if (maxAge !== undefined || expires === undefined) return maxAge;
  const dateMs = dateOf(fields, receivedAtMs);
  // §5.3: an invalid date, especially `0`, represents a time in the past.
  return Math.max(0, (parseHttpDate(expires, receivedAtMs) ?? dateMs) - dateMs);
}

/**
 * RFC 9111 §4.2.2: the heuristic assumes that a resource which has not changed for a long time will not change soon.
 */
function guessedLifetime(
  { status, fields, receivedAtMs }: ArrivedResponse,
  { directives }: CacheControl,
  { heuristicPercent: percent = 0, heuristicMaxMs = DEFAULT_LONGEST_GUESS_MS }: FreshnessRules,
): number | undefined {
  const lastModified = fields.get('last-modified');
  if (percent === 0 || lastModified === undefined) return undefined;
  if (!GUESSABLE.has(status) && !directives.has('public')) return undefined;
  const modifiedMs = parseHttpDate(lastModified, receivedAtMs);
  if (modifiedMs === undefined) return undefined;
  const unchangedMs = Math.max(0, dateOf(fields, receivedAtMs) - modifiedMs);
  return Math.min(heuristicMaxMs, (unchangedMs * percent) / 100);
}

/** Returns the response's Date, or else its arrival time. */
export function dateOf(fields: Fields, receivedAtMs: number): number {
  const date = fields.get('date');
  return (date === undefined ? undefined : parseHttpDate(date, receivedAtMs)) ?? receivedAtMs;
}

/** RFC 9111 §4.2.3: how old a response was when it arrived, in ms. */
export function initialAge(fields: Fields, requestedAtMs: number, receivedAtMs: number): number {
  const apparent = Math.max(0, receivedAtMs - dateOf(fields, receivedAtMs));
  return Math.max(apparent, declaredAgeMs(fields) + (receivedAtMs - requestedAtMs));
}

/** `Date` is rounded down to seconds. */
const DATE_PRECISION_MS = 1000;

/** How old a response certainly was when it was requested, in ms. Unlike its initial age, this excludes a slow backend's time. */
export function priorAge({ fields, receivedAtMs }: ArrivedResponse, requestedAtMs: number): number {
  return Math.max(declaredAgeMs(fields), requestedAtMs - dateOf(fields, receivedAtMs) - DATE_PRECISION_MS);
}

function declaredAgeMs(fields: Fields): number {
  return parseSeconds(trimToVisible(fields.get('age')?.split(',', 1)[0] ?? '')) ?? 0;
}
