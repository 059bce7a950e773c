import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import { readNetworks } from './addresses.js';
import { readGlobalLimit } from './global-limit.js';
import { printDuration } from './print-duration.js';
import { refusalStatusOf } from './refusal-status.js';

type Spec = TricksterTrafficPolicy['spec'];
type RateLimit = NonNullable<Spec['rateLimits']>[number];

const GUARD = { isGuard: true } as const;
const DEFAULT_BURST = 5;
const UNAVAILABLE = 503;
const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;

/** `limit-connections`, `limit-rps`, `limit-rpm`, `global-rate-limit` and `limit-rate`. */
export function readLimits(annotations: AnnotationReader): IngressFeatures {
  const connections = annotations.integer('limit-connections', GUARD) ?? 0;
  const perSecond = annotations.integer('limit-rps', GUARD) ?? 0;
  const perMinute = annotations.integer('limit-rpm', GUARD) ?? 0;
  const burst = Math.max(1, annotations.integer('limit-burst-multiplier') ?? DEFAULT_BURST);
  const exceptAddresses =
    readNetworks(annotations, 'limit-allowlist') ?? readNetworks(annotations, 'limit-whitelist');
  const common = (setting: string) => ({
    status: refusalStatusOf(annotations, setting, UNAVAILABLE),
    ...(exceptAddresses && { exceptAddresses }),
  });
  const ofRequests = (rate: number, unitMs: number): readonly RateLimit[] =>
    rate > 0 ? [{ ...slidingLimit(rate, unitMs, burst), ...common('limit-req-status-code') }] : [];
  const overall = readGlobalLimit(annotations);
  const rateLimits: readonly RateLimit[] = [
    ...(connections > 0 ? [{ connections, ...common('limit-conn-status-code') }] : []),
    ...ofRequests(perMinute, MINUTE_MS),
    ...ofRequests(perSecond, SECOND_MS),
    ...(overall ? [overall] : []),
  ];
  const responseRate = readResponseRate(annotations);
  return {
    traffic: { ...(rateLimits.length > 0 && { rateLimits }), ...(responseRate && { responseRate }) },
  };
}

/**
 * nginx allows a burst of `rate * burst` requests on top of the current one. The equivalent sliding window allows that
 * many in the time that the rate needs to earn them.
 */
export function slidingLimit(
  rate: number,
  unitMs: number,
  burst: number,
): Pick<RateLimit, 'limit' | 'window'> {
  const limit = rate * burst + 1;
  return { limit, window: printDuration(Math.ceil((limit * unitMs) / rate)) };
}

/** `limit-rate` and `limit-rate-after`, in kilobytes. */
function readResponseRate(annotations: AnnotationReader): Spec['responseRate'] {
  const rate = annotations.integer('limit-rate') ?? 0;
  const after = annotations.integer('limit-rate-after') ?? 0;
  if (rate === 0) return undefined;
  return { maxPerSecond: `${rate}Ki`, ...(after > 0 && { after: `${after}Ki` }) };
}
