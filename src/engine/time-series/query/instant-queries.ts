/** Grafana sends an instant query with the time of the viewer's clock, so its requests do not repeat. */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { ObjectQuery } from '../provider.js';
import { DEFAULT_VOLATILE_MS } from '../store/volatile-window.js';

/** Whether the time is recent and has milliseconds. Storing such a result costs more than it saves. */
export function isOneOff(
  { instant }: ObjectQuery,
  { volatileMs = DEFAULT_VOLATILE_MS }: CachePolicy,
  nowMs: number,
): boolean {
  const timeMs = instant?.timeMs;
  return timeMs !== undefined && timeMs % 1000 !== 0 && Math.abs(nowMs - timeMs) < volatileMs;
}
