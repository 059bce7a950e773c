import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';

/** `proxy-connect-timeout` and `proxy-read-timeout`, in seconds without a unit. */
export function readTimeouts(annotations: AnnotationReader): IngressTraits {
  const connect = annotations.integer('proxy-connect-timeout', { min: 1 });
  const read = annotations.integer('proxy-read-timeout');
  // How long a body takes is up to the client.
  annotations.ignore('proxy-send-timeout');
  return {
    ...(connect !== undefined && { traffic: { backends: { connectTimeout: `${connect}s` } } }),
    ...(read !== undefined && { cache: { timeout: `${read}s` } }),
  };
}
