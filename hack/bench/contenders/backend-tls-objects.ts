import * as k8s from '../../../test/support/manifests.js';
import { httpRoutes } from './bench-objects.js';
import type { Setup } from './contender.js';

/** The usual routes, with verified TLS to the origin. */
export function backendTlsRoutes({ certificate }: Setup): object[] {
  const metadata = { name: 'origin', namespace: 'bench' };
  const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: metadata.name }];
  return [
    ...httpRoutes(),
    k8s.configMap('bench/origin', { 'ca.crt': certificate.authority }),
    k8s.manifest('BackendTLSPolicy', 'bench/origin', {
      targetRefs: [{ group: '', kind: 'Service', name: metadata.name, sectionName: 'tcp' }],
      validation: { hostname: 'bench.test', caCertificateRefs },
    }),
  ];
}
