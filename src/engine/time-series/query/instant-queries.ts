/** Grafana sends an instant query with the time of the viewer's clock, so its requests do not repeat. */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { ObjectQuery } from '../provider.js';
import { DEFAULT_VOLATILE_MS } from '../store/volatile-window.js';

/** A time this close to the gateway's clock counts as the present. */
const CLOCK_TOLERANCE_MS = 1000;

/** With `maxStaleness`, queries for the present share one result in each period of that length. Undefined for other queries. */
export function sharedInstant(
  query: ObjectQuery,
  { maxStalenessMs = 0 }: CachePolicy,
  nowMs: number,
): ObjectQuery | undefined {
  const { instant } = query;
  const timeMs = instant?.timeMs ?? nowMs;
  if (!instant || Math.abs(nowMs - timeMs) >= Math.min(maxStalenessMs, DEFAULT_VOLATILE_MS)) return undefined;
  // A result for the future lacks samples, so a viewer with a fast clock would give the others wrong values.
  if (timeMs > nowMs + CLOCK_TOLERANCE_MS) return undefined;
  const key = `period:${String(Math.floor(timeMs / maxStalenessMs))}:${instant.key()}`;
  return { ...query, key, ttlMs: maxStalenessMs, settledAtMs: undefined, sharedAtMs: timeMs };
}

/** A running fetch may be for any time up to the present, so a query for the past waits only for one with its own time. */
export function fetchKeyOf(key: string, { sharedAtMs = Infinity }: ObjectQuery, nowMs: number): string {
  return sharedAtMs < nowMs - CLOCK_TOLERANCE_MS ? `${key}@${String(sharedAtMs)}` : key;
}

/** Whether the time is recent and has milliseconds. Storing such a result costs more than it saves. */
export function isOneOff(
  { instant }: ObjectQuery,
  { volatileMs = DEFAULT_VOLATILE_MS }: CachePolicy,
  nowMs: number,
): boolean {
  const timeMs = instant?.timeMs;
  return timeMs !== undefined && timeMs % 1000 !== 0 && Math.abs(nowMs - timeMs) < volatileMs;
}
