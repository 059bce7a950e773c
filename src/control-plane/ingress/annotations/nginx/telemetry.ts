import { type AnnotationReader, readFlag } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';
import type { IngressFeatures } from '../ingress-features.js';

/**
 * `enable-access-log`, `enable-opentelemetry` and `opentelemetry-trust-incoming-span`.
 *
 * @example
 * // in:  enable-access-log: "false"
 * // out: traffic.telemetry.accessLog: false
 */
export function readTelemetry(annotations: AnnotationReader, { settings }: ReadingContext): IngressFeatures {
  const isOff = (...names: readonly string[]): boolean =>
    names.map((name) => annotations.flag(name)).find((flag) => flag !== undefined) === false;
  const telemetry = {
    ...(isOff('enable-access-log') && { accessLog: false }),
    ...(isOff('enable-opentelemetry', 'enable-opentracing') && { tracing: false }),
    ...(isOff('opentelemetry-trust-incoming-span', 'opentracing-trust-incoming-span') && {
      trustIncomingSpan: false,
    }),
  };
  const overridden = [
    ...(settings.logsEveryRequest === true ? ['enable-access-log'] : []),
    ...(settings.tracesEveryRequest === true ? ['enable-opentelemetry', 'enable-opentracing'] : []),
  ];
  for (const name of overridden.filter((one) => readFlag(annotations.own(one) ?? '') === false))
    annotations.unsupported(
      name,
      'is overridden by the configuration file: set kubernetes.defaults.optional_telemetry to allow it',
    );
  return Object.keys(telemetry).length > 0 ? { traffic: { telemetry } } : {};
}
