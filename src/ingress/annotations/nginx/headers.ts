import type { Ingress } from '../../../apis/ingress/index.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';
import type { ConfigMapsByName, ReadingContext } from '../read-traits.js';

const NAME = /^[A-Za-z0-9_-]+$/;
const VALUE = /^[\t\u0020-\u007e]+$/;
const HOST = /^[A-Za-z0-9.:_${}-]+$/;

/** `custom-headers`, for clients, and `upstream-vhost`, for backends. */
export function readHeaders(
  annotations: AnnotationReader,
  { metadata }: Ingress,
  { configMaps }: ReadingContext,
): IngressTraits {
  const set = customHeaders(annotations, metadata.namespace, configMaps);
  const host = annotations.text('upstream-vhost');
  const isHost = host !== undefined && HOST.test(host);
  if (host !== undefined && !isHost) annotations.refuse('upstream-vhost', `"${host}" is no host`);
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

/** They are said to be there by whoever relies on them (`Content-Security-Policy`), so without them nothing is served. */
function customHeaders(annotations: AnnotationReader, namespace: string, configMaps: ConfigMapsByName) {
  const text = annotations.text('custom-headers');
  if (text === undefined) return [];
  const [name = '', from = namespace] = text.split('/').reverse();
  const data = from === namespace ? configMaps.get(name)?.data : undefined;
  const headers = Object.entries(data ?? {}).map(([header, value]) => ({
    name: header,
    value: value.trim(),
  }));
  const bad = headers.find((header) => !NAME.test(header.name) || !VALUE.test(header.value));
  if (!data)
    annotations.refuse('custom-headers', `names no ConfigMap of the namespace ${namespace}: "${text}"`, {
      isGuard: true,
    });
  if (bad)
    annotations.refuse('custom-headers', `has a header that cannot be sent: "${bad.name}"`, {
      isGuard: true,
    });
  return bad ? [] : headers;
}
