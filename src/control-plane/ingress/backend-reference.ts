import type { Service } from '../apis/core/index.js';
import type { HttpBackendRef } from '../apis/gateway/index.js';
import type { IngressBackend } from '../apis/ingress/index.js';

/** A backend that is not a Service keeps its kind, so that the route reports it as unsupported. */
export function toBackendRef(
  { service, resource }: IngressBackend,
  serviceOf: (name: string) => Service | undefined,
): HttpBackendRef {
  if (!service) {
    const { apiGroup: group = '', kind = '', name = '' } = resource ?? {};
    return { group, kind, name, weight: 1 };
  }
  const { name, port } = service;
  const number = port.number ?? serviceOf(name)?.spec.ports.find((one) => one.name === port.name)?.port;
  return { group: '', kind: 'Service', name, weight: 1, ...(number !== undefined && { port: number }) };
}
