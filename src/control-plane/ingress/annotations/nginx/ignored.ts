import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import { parseNginxSize } from './body-size.js';

/** Buffers, logs and traces of nginx, which make no difference to clients. */
const NAMES = [
  'client-body-buffer-size',
  // Read together with the ConfigMap, in `defaultsFor`.
  'enable-global-auth',
  'enable-rewrite-log',
  'http2-push-preload',
  'influxdb-host',
  'influxdb-measurement',
  'influxdb-port',
  'influxdb-server-name',
  'opentelemetry-operation-name',
  'proxy-buffering',
  'proxy-buffers-number',
  'proxy-busy-buffers-size',
  'proxy-max-temp-file-size',
  'proxy-request-buffering',
  'use-port-in-redirects',
];

/** The gateway's limit for the response headers of a backend, in KiB. */
function maxHeadKibOf(annotations: AnnotationReader): number {
  return /^(GRPCS?|FCGI)$/i.test(annotations.text('backend-protocol') ?? '') ? 64 : 128;
}

/** nginx refuses response headers that exceed this buffer. */
function checkBufferSize(annotations: AnnotationReader): void {
  const text = annotations.text('proxy-buffer-size') ?? '';
  const limit = maxHeadKibOf(annotations);
  if ((parseNginxSize(text) ?? 0) > limit * 1024)
    annotations.unsupported(
      'proxy-buffer-size',
      `is "${text}", but response headers above ${limit} KiB get 502`,
    );
}

export function readIgnored(annotations: AnnotationReader): IngressFeatures {
  annotations.ignore(...NAMES);
  checkBufferSize(annotations);
  if (annotations.flag('enable-influxdb') === true)
    annotations.unsupported('enable-influxdb', 'is not supported: scrape the Prometheus metrics instead');
  annotations.unsupported('stream-snippet', 'is not supported: use a TCPRoute or UDPRoute instead');
  return {};
}
