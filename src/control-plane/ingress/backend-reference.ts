import type { Service } from '../apis/core/index.js';
import type { HttpBackendRef } from '../apis/gateway/index.js';
import type { IngressBackend } from '../apis/ingress/index.js';

/**
 * A backend that is not a Service keeps its kind, so that the route reports it as unsupported.
 *
 * @example
 * // in:  service: { name: 'app', port: { name: 'http' } }, where the port http is 80
 * // out: { group: '', kind: 'Service', name: 'app', weight: 1, port: 80 }
 */
export function toBackendRef(
  { service, resource }: IngressBackend,
  serviceOf: (name: string) => Service | undefined,
): HttpBackendRef {
  if (!service) {
    const { apiGroup: group = '', kind = '', name = '' } = resource ?? {};
    return { group, kind, name, weight: 1 };
  }
  const { name, port } = service;
  const number = servicePortOf(port, serviceOf(name))?.port ?? port.number;
  return { group: '', kind: 'Service', name, weight: 1, ...(number !== undefined && { port: number }) };
}

/** The port with that number or name. Otherwise, as in ingress-nginx, the first port with that `targetPort`. */
export function servicePortOf(
  { number, name }: NonNullable<IngressBackend['service']>['port'],
  service: Service | undefined,
): Service['spec']['ports'][number] | undefined {
  const { ports = [], type } = service?.spec ?? {};
  const own = ports.find((one) => (number === undefined ? one.name === name : one.port === number));
  // An external name can be reached on a port that its Service does not list.
  if (own || type === 'ExternalName') return own;
  return ports.find(
    ({ targetPort, protocol }) => protocol === 'TCP' && targetPort === (number ?? name ?? ''),
  );
}

/** Returns the name of the upstream that ingress-nginx creates for a backend. */
export function upstreamNameOf(namespace: string, { service }: IngressBackend): string {
  if (!service) return 'upstream-default-backend';
  return `${namespace}-${service.name}-${service.port.number ?? service.port.name ?? ''}`;
}
