import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures } from '../ingress-features.js';
import { requestKeyOf, ROUTE_VARIABLE, variablesIn } from './request-variables.js';

type SessionCookie = NonNullable<NonNullable<TricksterTrafficPolicy['spec']['backends']>['sessionCookie']>;

const TOKEN = /^[A-Za-z0-9!#$%&'*+.^_|~-]+$/;
const SAME_SITES = ['None', 'Lax', 'Strict'] as const;

/**
 * `affinity: cookie` and the attributes of its cookie.
 *
 * @example
 * // in:  affinity: cookie
 * // out: cache: { sticky: 'cookie', stickyKey: 'INGRESSCOOKIE' }
 */
export function readAffinity(annotations: AnnotationReader): IngressFeatures {
  const isOn = annotations.oneOf('affinity', ['cookie']) !== undefined;
  // These two have no effect: a client always stays on its endpoint until that endpoint is gone.
  annotations.ignore('affinity-mode', 'session-cookie-change-on-failure');
  const name = annotations.matching('session-cookie-name', TOKEN, 'cookie name') ?? 'INGRESSCOOKIE';
  const expires = annotations.integer('session-cookie-expires');
  const seconds = annotations.integer('session-cookie-max-age') ?? expires;
  const sessionCookie = readAttributes(annotations);
  if (!isOn) return {};
  return {
    cache: {
      sticky: 'cookie',
      stickyKey: name,
      ...(seconds !== undefined && seconds > 0 && { stickyTTL: `${seconds}s` }),
    },
    traffic: { backends: { sessionCookie } },
  };
}

function readAttributes(annotations: AnnotationReader): SessionCookie {
  const path = annotations.matching('session-cookie-path', /^\/[!-:<-~]*$/, 'path');
  const domain = annotations.matching('session-cookie-domain', /^\.?[A-Za-z0-9.-]+$/, 'domain');
  const secure = annotations.flag('session-cookie-secure');
  const sameSite = annotations.text('session-cookie-samesite');
  const known = SAME_SITES.find((one) => one.toLowerCase() === sameSite?.toLowerCase());
  if (sameSite !== undefined && !known)
    annotations.refuse('session-cookie-samesite', `must be None, Lax or Strict, not "${sameSite}"`);
  return {
    sameSite: known ?? 'Unset',
    ...(annotations.flag('session-cookie-conditional-samesite-none') === true && {
      conditionalSameSite: true,
    }),
    ...(path !== undefined && { path }),
    ...(domain !== undefined && { domain }),
    ...(secure !== undefined && { secure }),
  };
}

type Balancing = NonNullable<NonNullable<TricksterTrafficPolicy['spec']['backends']>['balancing']>;

/**
 * Reads `upstream-hash-by`, `load-balance` and `service-upstream`. `upstream-hash-by` overrides
 * `load-balance`.
 *
 * @example
 * // in:  upstream-hash-by: $request_uri
 * // out: traffic.backends.balancing: { algorithm: 'hrw', key: 'uri' }
 */
export function readBalancing(annotations: AnnotationReader, { settings }: ReadingContext): IngressFeatures {
  const algorithm = annotations.oneOf('load-balance', ['round_robin', 'ewma']);
  const balancing =
    readHash(annotations, settings.isConverting === true) ??
    (algorithm === 'ewma' ? { algorithm: 'lt' } : undefined);
  const isService = annotations.flag('service-upstream') ?? false;
  if (!balancing && !isService) return {};
  return {
    traffic: {
      backends: { ...(balancing && { balancing }), ...(isService && { routingMode: 'service' }) },
    },
  };
}

function readHash(annotations: AnnotationReader, isConverting: boolean): Balancing | undefined {
  const isSubset = annotations.flag('upstream-hash-by-subset') === true;
  const subsetSize = annotations.integer('upstream-hash-by-subset-size', { min: 1, max: 100 }) ?? 3;
  const text = annotations.text('upstream-hash-by');
  if (text === undefined) return undefined;
  const variables = variablesIn(text.replace(ROUTE_VARIABLE, ''));
  const keys = variables.flatMap((variable) => hashKeyOf(variable, variables.length) ?? []);
  // `$scheme` can be ignored: requests with equal keys still reach the same pod, and the distribution stays even.
  const ignored = variables.filter(
    (variable) => variable !== 'scheme' && hashKeyOf(variable, 1) === undefined,
  );
  if (keys.length === 0 || ignored.length > 0)
    annotations.unsupported(
      'upstream-hash-by',
      `"${keys.length === 0 ? text : `$${ignored.join(', $')}`}" is not one of $remote_addr, $host, $request_uri, $http_NAME, $cookie_NAME and $arg_NAME`,
    );
  if (keys.length === 0) return undefined;
  const key = isConverting && keys.length > 1 ? singleKeyOf(keys, annotations) : keys.join();
  return { algorithm: 'hrw', key, ...(isSubset && { subsetSize }) };
}

/** `$uri` hashes only the path if the key has other variables. Otherwise every query parameter would affect the hash. */
function hashKeyOf(variable: string, variables: number): string | undefined {
  if (variable === 'uri' && variables > 1) return 'path';
  return /^(request_)?uri$/.test(variable) ? 'uri' : requestKeyOf(variable);
}

/** A printed policy can have only one hash key. Requests that have all keys in common still reach the same pod. */
function singleKeyOf(keys: readonly string[], annotations: AnnotationReader): string {
  const key = (keys.find((one) => one !== 'host') ?? 'host').replace(/^path$/, 'uri');
  annotations.unsupported(
    'upstream-hash-by',
    `has several variables, but a policy has one key, so only ${key} is hashed`,
  );
  return key;
}
