import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import { parseDuration } from '../../../../shared/util/text/duration.js';
import type { AnnotationReader } from '../annotation-reader.js';
import { readNetworks } from './addresses.js';
import { printDuration } from './print-duration.js';
import { refusalStatusOf } from './refusal-status.js';
import { requestKeyOf, variablesIn } from './request-variables.js';

type RateLimit = NonNullable<TricksterTrafficPolicy['spec']['rateLimits']>[number];

const GUARD = { isGuard: true } as const;
const TOO_MANY_REQUESTS = 429;

/** `global-rate-limit…`: a number of requests in a time window. */
export function readGlobalLimit(annotations: AnnotationReader): RateLimit | undefined {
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
