import { httpRoutes } from './bench-objects.js';
import type { Setup } from './contender.js';

/** The usual routes, with verified TLS to the origin. */
export function backendTlsRoutes({ certificate }: Setup): object[] {
  const metadata = { name: 'origin', namespace: 'bench' };
  const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: metadata.name }];
  return [
    ...httpRoutes(),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'ca.crt': certificate.authority } },
    {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind: 'BackendTLSPolicy',
      metadata,
      spec: {
        targetRefs: [{ group: '', kind: 'Service', name: metadata.name, sectionName: 'tcp' }],
        validation: { hostname: 'bench.test', caCertificateRefs },
      },
    },
  ];
}
