import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';

/** `enable-access-log`, `enable-opentelemetry` and `opentelemetry-trust-incoming-span`. */
export function readTelemetry(annotations: AnnotationReader): IngressFeatures {
  const isOff = (...names: readonly string[]): boolean =>
    names.map((name) => annotations.flag(name)).find((flag) => flag !== undefined) === false;
  const telemetry = {
    ...(isOff('enable-access-log') && { accessLog: false }),
    ...(isOff('enable-opentelemetry', 'enable-opentracing') && { tracing: false }),
    ...(isOff('opentelemetry-trust-incoming-span', 'opentracing-trust-incoming-span') && {
      trustIncomingSpan: false,
    }),
  };
  return Object.keys(telemetry).length > 0 ? { traffic: { telemetry } } : {};
}
