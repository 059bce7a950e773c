import { parseDuration } from '../../../../shared/util/text/duration.js';
import { REFILL_MS, type WithRefillInterval } from '../../../apis/ingress/refill-interval.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { type AnnotationReader, GUARD } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import { readNetworks } from './addresses.js';
import { MINUTE_MS, printDuration, SECOND_MS } from './print-duration.js';
import { refusalStatusOf } from './refusal-status.js';
import { requestKeyOf, variablesIn } from './request-variables.js';

type RateLimit = NonNullable<TricksterTrafficPolicy['spec']['rateLimits']>[number];

const TOO_MANY_REQUESTS = 429;

/** `global-rate-limit…`: a number of requests in a time window. */
function readGlobalLimit(annotations: AnnotationReader): RateLimit | undefined {
  const limit = annotations.integer('global-rate-limit', GUARD) ?? 0;
  const window = annotations.text('global-rate-limit-window');
  const exceptAddresses = readNetworks(annotations, 'global-rate-limit-ignored-cidrs');
  const keys = readKeys(annotations);
  if (limit === 0) return undefined;
  const windowMs = parseDuration(window ?? '') ?? 0;
  if (windowMs < 1000) {
    annotations.refuse(
      'global-rate-limit-window',
      `must be a duration of at least 1s, not "${window ?? ''}"`,
      GUARD,
    );
    return undefined;
  }
  return {
    limit,
    window: printDuration(windowMs),
    status: refusalStatusOf(annotations, 'global-rate-limit-status-code', TOO_MANY_REQUESTS),
    ...(keys && { keys }),
    ...(exceptAddresses && { exceptAddresses }),
  };
}

function readKeys(annotations: AnnotationReader): readonly string[] | undefined {
  const text = annotations.text('global-rate-limit-key');
  if (text === undefined) return undefined;
  const variables = variablesIn(text);
  const unknown = variables.find((variable) => requestKeyOf(variable) === undefined);
  if (unknown === undefined) return [...new Set(variables.flatMap((one) => requestKeyOf(one) ?? []))];
  annotations.unsupported(
    'global-rate-limit-key',
    `has $${unknown}, which is not supported in a key: use $remote_addr, $host, $http_NAME, $cookie_NAME or $arg_NAME`,
    GUARD,
  );
  return undefined;
}

type Spec = TricksterTrafficPolicy['spec'];

const DEFAULT_BURST = 5;
export const UNAVAILABLE = 503;

/**
 * `limit-connections`, `limit-rps`, `limit-rpm`, `global-rate-limit` and `limit-rate`.
 *
 * @example
 * // in:  limit-connections: "10"
 * // out: traffic.rateLimits: [{ connections: 10, status: 503 }]
 */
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
    rate > 0 ? [{ ...bucketLimit(rate, unitMs, burst), ...common('limit-req-status-code') }] : [];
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
 * Converts nginx's leaky bucket to a limit with a window. nginx allows a burst of `rate * burst` requests on top of the
 * current one. The window is the time in which the bucket refills at that rate.
 */
export function bucketLimit(
  rate: number,
  unitMs: number,
  burst: number,
): Pick<RateLimit, 'limit' | 'window'> & WithRefillInterval {
  const limit = rate * burst + 1;
  return { limit, window: printDuration(Math.ceil((limit * unitMs) / rate)), [REFILL_MS]: unitMs / rate };
}

/** `limit-rate` and `limit-rate-after`, in kilobytes. */
function readResponseRate(annotations: AnnotationReader): Spec['responseRate'] {
  const rate = annotations.integer('limit-rate') ?? 0;
  const after = annotations.integer('limit-rate-after') ?? 0;
  if (rate === 0) return undefined;
  return { maxPerSecond: `${rate}Ki`, ...(after > 0 && { after: `${after}Ki` }) };
}
