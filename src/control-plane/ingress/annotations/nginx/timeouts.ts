import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/** `proxy-connect-timeout`, `proxy-send-timeout` and `proxy-read-timeout`, in seconds without a unit. */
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
