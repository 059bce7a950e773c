import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/**
 * `connection-proxy-header` and `proxy-http-version`. Both are used for backends that serve one request per
 * connection.
 */
export function readKeepAlive(annotations: AnnotationReader): IngressFeatures {
  const connection = annotations.text('connection-proxy-header')?.toLowerCase();
  const isOld = annotations.oneOf('proxy-http-version', ['1.0', '1.1']) === '1.0';
  const closes = connection === undefined ? isOld : connection === 'close';
  return closes ? { traffic: { backends: { keepAlive: false } } } : {};
}
