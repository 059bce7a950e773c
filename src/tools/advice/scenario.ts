import type { TrafficSample } from '../../shared/ir/traffic-sample.js';

/** The default of `max_object_size_bytes`. */
const MAX_OBJECT_BYTES = 8 * 1024 * 1024;
export const SUGGESTED_TTL_MS = 60_000;

/** A cache policy whose effect is simulated. */
export interface Scenario {
  readonly ignoresTracking?: boolean;
  readonly ignoresSetCookie?: boolean;
  readonly hasDefaultTtl?: boolean;
  readonly ignoresVary?: boolean;
  readonly bypassesCookies?: boolean;
}

/** Why the policy would not cache a response; `''` if it would. Requests with credentials always bypass the cache. */
export function refusalUnder(scenario: Scenario, sample: TrafficSample): string {
  if (sample.refusal !== '') return sample.refusal;
  if (sample.credential !== '' || sample.isIdentified) return 'authenticated';
  if (sample.hasCookie && scenario.bypassesCookies) return 'cookie';
  if (sample.setsCookie && !scenario.ignoresSetCookie) return 'set-cookie';
  if (sample.lifetimeMs === undefined && !scenario.hasDefaultTtl) return 'no-lifetime';
  return sample.bytes > MAX_OBJECT_BYTES ? 'too-large' : '';
}

export function keyUnder({ ignoresTracking, ignoresVary }: Scenario, sample: TrafficSample): string {
  return `${sample.url} ${ignoresTracking ? 0 : sample.tracking} ${sample.encodingVariant} ${ignoresVary ? 0 : sample.variant}`;
}
