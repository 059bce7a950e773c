import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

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
  'proxy-buffer-size',
  'proxy-buffering',
  'proxy-buffers-number',
  'proxy-busy-buffers-size',
  'proxy-max-temp-file-size',
  'proxy-request-buffering',
  'use-port-in-redirects',
];

export function readIgnored(annotations: AnnotationReader): IngressFeatures {
  annotations.ignore(...NAMES);
  if (annotations.flag('enable-influxdb') === true)
    annotations.unsupported('enable-influxdb', 'is not supported: scrape the Prometheus metrics instead');
  annotations.unsupported('stream-snippet', 'is not supported: use a TCPRoute or UDPRoute instead');
  return {};
}
