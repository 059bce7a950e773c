import type { Ingress } from '../../../apis/ingress/index.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import type { ReadingContext } from '../dialect.js';
import { readConfigMapData } from './references.js';

const NAME = /^[A-Za-z0-9_-]+$/;
const VALUE = /^[\t\u0020-\u007e]+$/;
const HOST = /^[A-Za-z0-9.:_${}-]+$/;

/** `custom-headers` for responses, and `upstream-vhost` for requests. */
export function readHeaders(
  annotations: AnnotationReader,
  _ingress: Ingress,
  context: ReadingContext,
): IngressFeatures {
  const set = customHeaders(annotations, context);
  const host = annotations.text('upstream-vhost');
  const isHost = host !== undefined && HOST.test(host);
  if (host !== undefined && !isHost) annotations.refuse('upstream-vhost', `"${host}" is not a valid host`);
  return {
    filters: [
      ...(set.length > 0
        ? [{ type: 'ResponseHeaderModifier', responseHeaderModifier: { set } } as const]
        : []),
      ...(isHost
        ? [
            {
              type: 'RequestHeaderModifier',
              requestHeaderModifier: { set: [{ name: 'Host', value: host }] },
            } as const,
          ]
        : []),
    ],
  };
}

/** These are often security headers such as `Content-Security-Policy`, so the Ingress fails closed without them. */
function customHeaders(annotations: AnnotationReader, context: ReadingContext) {
  const data = readConfigMapData(annotations, 'custom-headers', context);
  const headers = Object.entries(data ?? {}).map(([header, value]) => ({
    name: header,
    value: value.trim(),
  }));
  const bad = headers.find((header) => !NAME.test(header.name) || !VALUE.test(header.value));

  if (bad)
    annotations.refuse('custom-headers', `has the header "${bad.name}", whose name or value is invalid`, {
      isGuard: true,
    });
  return bad ? [] : headers;
}
