import { withOriginalSecrets } from './copied-secrets.js';
import type { ServedIngress } from './served-ingress.js';

/** Fields of the implied policies, and the annotations that they come from. */
const ANNOTATIONS: readonly (readonly [field: RegExp, annotation: string])[] = [
  [/spec\.authentication\.(basic|digest)\.usersFrom/g, 'auth-secret'],
  [/spec\.authentication\.clientCertificate\.caFrom/g, 'auth-tls-secret'],
  [/spec\.authentication\.service\.(url|backendRef)/g, 'auth-url'],
  [/spec\.mirror\.(url|backendRef)/g, 'mirror-target'],
];

/** Makes a message about an implied route or policy name the fields and annotations of the Ingress. */
export function withFieldsOf({ hosts }: ServedIngress, host: number, message: string): string {
  const paths = hosts[host]?.paths ?? [];
  return ANNOTATIONS.reduce(
    (text, [field, annotation]) =>
      text.replace(field, `metadata.annotations["nginx.ingress.kubernetes.io/${annotation}"]`),
    withOriginalSecrets(message),
  ).replace(
    /spec\.rules\[(\d+)\]\.backendRefs\[0\]/g,
    (_text, index: string) =>
      `${paths[Number(index)]?.field ?? 'spec.defaultBackend'}${paths[Number(index)] ? '.backend' : ''}`,
  );
}
