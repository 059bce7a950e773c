import type { AnnotationReader } from '../annotation-reader.js';
import type { IngressTraits } from '../ingress-traits.js';

/** `default-backend`, which stands for Services without endpoints, and `custom-http-errors`, for which it gives the pages. */
export function readDefaultBackend(annotations: AnnotationReader): IngressTraits {
  const name = annotations.matching('default-backend', {
    form: /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/,
    what: 'name of a Service',
  });
  const isForGateway = annotations.flag('disable-proxy-intercept-errors') ?? false;
  const statuses = annotations.list('custom-http-errors') ?? [];
  const wrong = statuses.find((status) => !/^[45][0-9]{2}$/.test(status));
  if (wrong !== undefined)
    annotations.refuse('custom-http-errors', `"${wrong}" is no status from 400 to 599`);
  if (name === undefined) {
    if (statuses.length > 0 && wrong === undefined)
      annotations.unsupported(
        'custom-http-errors',
        'changes nothing without default-backend, which gives the pages',
      );
    return {};
  }
  return {
    errorService: {
      name,
      statuses: wrong === undefined ? [...new Set(statuses)] : [],
      replacesBackends: !isForGateway,
    },
  };
}
