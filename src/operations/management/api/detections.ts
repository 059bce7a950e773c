import { byCount, type LeadingCount } from '../../../shared/util/collections/leading-counts.js';
import { sumBy } from './cache.js';
import { countText } from './format.js';
import type { Setting } from './routes.js';

/** `GET /trickster/detections` lists one of these for each control in detect mode. */
export interface Detection {
  /** `namespace/name` */
  readonly policy: string;
  /** The field of the policy, such as `rateLimits[0]`. */
  readonly control: string;
  /** The rule's fields, if it is in a policy. */
  readonly settings?: readonly Setting[];
  /** Why the rule, or one of its entries, does not apply. */
  readonly problems?: readonly string[];
  /** The first request under the current settings. Absent if there was none. */
  readonly sinceMs?: number;
  /** The requests and connections that the control has checked. */
  readonly checked: number;
  /** Those that it would have refused. */
  readonly detected: number;
  /** The detections by route ID. */
  readonly routes: readonly LeadingCount[];
  /** The leading client addresses. If they add up to less than `detected`, the counts are lower bounds. */
  readonly clients: readonly LeadingCount[];
  /** The same for the keys of a rate limit, the locations of `geoIP` and the header names of `denyHeaders`. */
  readonly keys: readonly LeadingCount[];
}

/** Adds up the reports of several replicas. */
export function mergeDetections(reports: readonly (readonly Detection[])[]): readonly Detection[] {
  return sumBy(reports.flat(), ({ policy, control }) => `${policy} ${control}`, addDetections);
}

function addDetections(a: Detection, b: Detection): Detection {
  const starts = [a.sinceMs, b.sinceMs].filter((start) => start !== undefined);
  return {
    ...a,
    ...(starts.length > 0 && { sinceMs: Math.min(...starts) }),
    checked: a.checked + b.checked,
    detected: a.detected + b.detected,
    routes: sumCounts([...a.routes, ...b.routes]),
    clients: sumCounts([...a.clients, ...b.clients]),
    keys: sumCounts([...a.keys, ...b.keys]),
  };
}

function sumCounts(counts: readonly LeadingCount[]): readonly LeadingCount[] {
  return sumBy(
    counts,
    ({ name }) => name,
    (a, b) => ({ name: a.name, count: a.count + b.count }),
  ).sort(byCount);
}

/** The rows that the command and the dashboard show of a list. */
const SHOWN_ROWS = 10;

export interface LeadingRow {
  readonly name: string;
  /** Such as `1,400` or `at least 1,400`. */
  readonly requests: string;
}

/** The leading rows, and then one named `others` for the detections that they do not account for. */
export function leadingRows(counts: readonly LeadingCount[], detected: number): readonly LeadingRow[] {
  const totalOf = (some: readonly LeadingCount[]): number => some.reduce((sum, { count }) => sum + count, 0);
  const isExact = totalOf(counts) >= detected;
  const rowOf = (name: string, count: number, bound: string): LeadingRow => ({
    name,
    requests: (isExact ? '' : `${bound} `) + count.toLocaleString('en'),
  });
  const shown = counts.slice(0, SHOWN_ROWS);
  const rest = detected - totalOf(shown);
  return [
    ...shown.map(({ name, count }) => rowOf(name, count, 'at least')),
    ...(rest > 0 ? [rowOf('others', rest, 'at most')] : []),
  ];
}

/** The rule's problems, and the share of its requests. A small share is never rounded to zero. */
export function resultLines({ checked, detected, problems = [] }: Detection): readonly string[] {
  if (checked === 0)
    return problems.length > 0 ? problems : ['No request has reached it since its last change.'];
  const percent = Number(((100 * detected) / checked).toPrecision(3));
  const share = `${detected.toLocaleString('en')} of ${countText(checked, 'request')} (${percent}%)`;
  return [...problems, `It would have refused ${share}.`];
}

/** `limit: 30; window: 1h` */
export function settingsText({ settings = [] }: Detection): string {
  return settings.map(({ name, value }) => `${name}: ${value}`).join('; ');
}

export const NO_DETECTIONS =
  'No control is in detect mode. Set mode: detect on rateLimits, ipACL, geoIP or denyHeaders in a TricksterTrafficPolicy.';
