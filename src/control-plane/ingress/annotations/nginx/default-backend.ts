import type { Ingress } from '../../../apis/ingress/ingress.js';
import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressFeatures } from '../ingress-features.js';
import type { ReadingContext } from '../dialect.js';

/** `default-backend`, which stands in for Services without endpoints, and `custom-http-errors`. */
export function readDefaultBackend(
  annotations: AnnotationReader,
  _ingress: Ingress,
  { namespace, settings: { defaultBackendService } }: ReadingContext,
): IngressFeatures {
  const name = annotations.matching('default-backend', {
    form: /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/,
    what: 'Service name',
  });
  const replacesBackends = annotations.flag('disable-proxy-intercept-errors') !== true;
  const statuses = readStatuses(annotations);
  if (name !== undefined)
    return {
      errorService: { key: `${namespace}/${name}`, statuses: ['unavailable', ...statuses], replacesBackends },
    };
  if (statuses.length === 0) return {};
  if (defaultBackendService !== undefined)
    return { errorService: { key: defaultBackendService, statuses, replacesBackends } };
  annotations.unsupported(
    'custom-http-errors',
    'has no Service for the error pages: add the default-backend annotation, or set kubernetes.ingress.default_backend_service',
  );
  return {};
}

function readStatuses(annotations: AnnotationReader): readonly string[] {
  const statuses = annotations.list('custom-http-errors') ?? [];
  const invalid = statuses.find((status) => !/^[45][0-9]{2}$/.test(status));
  if (invalid === undefined) return [...new Set(statuses)];
  annotations.refuse('custom-http-errors', `"${invalid}" is not a status from 400 to 599`);
  return [];
}
