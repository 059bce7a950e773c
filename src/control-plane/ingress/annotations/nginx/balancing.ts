import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import { requestKeyOf, variablesIn } from './request-variables.js';

type Balancing = NonNullable<NonNullable<TricksterTrafficPolicy['spec']['backends']>['balancing']>;

/** `upstream-hash-by`, else `load-balance`; and `service-upstream`. */
export function readBalancing(annotations: AnnotationReader): IngressFeatures {
  const algorithm = annotations.oneOf('load-balance', ['round_robin', 'ewma']);
  const balancing = readHash(annotations) ?? (algorithm === 'ewma' ? { algorithm: 'lt' } : undefined);
  const isService = annotations.flag('service-upstream') ?? false;
  if (!balancing && !isService) return {};
  return {
    traffic: {
      backends: { ...(balancing && { balancing }), ...(isService && { routingMode: 'service' }) },
    },
  };
}

function readHash(annotations: AnnotationReader): Balancing | undefined {
  const isSubset = annotations.flag('upstream-hash-by-subset') === true;
  const subsetSize = annotations.integer('upstream-hash-by-subset-size', { min: 1, max: 100 }) ?? 3;
  const text = annotations.text('upstream-hash-by');
  if (text === undefined) return undefined;
  const key = toRequestKey(text);
  if (key !== undefined) return { algorithm: 'hrw', key, ...(isSubset && { subsetSize }) };
  annotations.unsupported(
    'upstream-hash-by',
    `"${text}" is not one of $remote_addr, $host, $request_uri, $http_NAME, $cookie_NAME and $arg_NAME`,
  );
  return undefined;
}

/**
 * Picks the most specific variable. Requests that agree on all variables also agree on this one, so they still reach
 * the same endpoint.
 */
function toRequestKey(text: string): string | undefined {
  const keys = variablesIn(text).flatMap((variable) =>
    /^(request_)?uri$/.test(variable) ? 'uri' : (requestKeyOf(variable) ?? []),
  );
  return keys.find((key) => key !== 'host') ?? keys[0];
}
