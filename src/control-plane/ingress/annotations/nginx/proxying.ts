import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/** The default of ingress-nginx. */
const DEFAULT_TRIES = 3;
const MAX_ATTEMPTS = 10;

/** The defaults of ingress-nginx for `proxy-next-upstream…` and `proxy-send-timeout`. */
export const NGINX_BACKEND_DEFAULTS = { retry: { attempts: DEFAULT_TRIES - 1 }, sendTimeout: '60s' } as const;

const WORDS = new Set(['error', 'timeout', 'invalid_header', 'non_idempotent', 'off']);

/**
 * `proxy-next-upstream` and its limits: when a request is retried, on another endpoint if there is one.
 *
 * @example
 * // in:  proxy-next-upstream-tries: "2"
 * // out: traffic.backends.retry: { attempts: 1 }
 */
export function readNextUpstream(annotations: AnnotationReader): IngressFeatures {
  const tries = annotations.integer('proxy-next-upstream-tries');
  const words = readConditions(annotations);
  const seconds = annotations.integer('proxy-next-upstream-timeout') ?? 0;
  if (words === undefined && tries === undefined && seconds === 0) return {};
  const conditions = words ?? ['error', 'timeout'];
  const statuses = conditions.flatMap((word) => (word.startsWith('http_') ? [Number(word.slice(5))] : []));
  const attempts = conditions.includes('off')
    ? 0
    : // Without a limit, nginx retries a request until every endpoint has been tried.
      Math.min((tries ?? DEFAULT_TRIES) || Infinity, MAX_ATTEMPTS + 1) - 1;
  return {
    traffic: {
      backends: {
        retry: {
          attempts,
          ...(seconds > 0 && { within: `${seconds}s` }),
          ...(statuses.length > 0 && { statuses }),
          ...(conditions.includes('non_idempotent') && { methods: 'all' }),
        },
      },
    },
  };
}

function readConditions(annotations: AnnotationReader): readonly string[] | undefined {
  const words = annotations.text('proxy-next-upstream')?.split(/\s+/);
  const bad = words?.find((word) => !WORDS.has(word) && !/^http_(403|404|429|500|502|503|504)$/.test(word));
  if (bad === undefined) return words;
  annotations.refuse(
    'proxy-next-upstream',
    `"${bad}" is not a valid condition, so the default conditions apply`,
  );
  return undefined;
}

/**
 * `proxy-connect-timeout`, `proxy-send-timeout` and `proxy-read-timeout`, in seconds without a unit.
 *
 * @example
 * // in:  proxy-connect-timeout: "5"
 * // out: traffic.backends.connectTimeout: '5s'
 */
export function readTimeouts(annotations: AnnotationReader): IngressFeatures {
  const connect = annotations.integer('proxy-connect-timeout', { min: 1 });
  const read = annotations.integer('proxy-read-timeout');
  const send = annotations.integer('proxy-send-timeout');
  const backends = {
    ...(connect !== undefined && { connectTimeout: `${connect}s` }),
    ...(send !== undefined && { sendTimeout: `${send}s` }),
  };
  return {
    ...(Object.keys(backends).length > 0 && { traffic: { backends } }),
    ...(read !== undefined && { cache: { timeout: `${read}s` } }),
  };
}

/**
 * `connection-proxy-header` and `proxy-http-version`. Both are used for backends that serve one request per connection.
 *
 * @example
 * // in:  proxy-http-version: "1.0"
 * // out: traffic.backends.keepAlive: false
 */
export function readKeepAlive(annotations: AnnotationReader): IngressFeatures {
  const connection = annotations.text('connection-proxy-header')?.toLowerCase();
  const isOld = annotations.oneOf('proxy-http-version', ['1.0', '1.1']) === '1.0';
  const closes = connection === undefined ? isOld : connection === 'close';
  // Neither annotation affects nginx's `grpc_pass`.
  const isGrpc = /^GRPCS?$/i.test(annotations.text('backend-protocol') ?? '');
  return closes && !isGrpc ? { traffic: { backends: { keepAlive: false } } } : {};
}

/**
 * `proxy-request-buffering`. Unlike in ingress-nginx, it is off by default.
 *
 * @example
 * // in:  proxy-request-buffering: "on"
 * // out: buffersRequests: true
 */
export function readRequestBuffering(annotations: AnnotationReader): IngressFeatures {
  return annotations.text('proxy-request-buffering')?.toLowerCase() === 'on' ? { buffersRequests: true } : {};
}
