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
export function withFieldsOf({ ingress, hosts }: ServedIngress, host: number, message: string): string {
  const paths = hosts[host]?.paths ?? [];
  const fieldOf = (rule: number, backend: string | undefined): string => {
    // The rules after those of the paths are the default backend, or else copies of them for redirects and canaries.
    if (rule === paths.length && ingress.spec.defaultBackend) return 'spec.defaultBackend';
    const path = paths[rule] ?? (paths.length === 1 ? paths[0] : undefined);
    return path ? `${path.field}${backend === undefined ? '' : '.backend'}` : 'spec.rules';
  };
  return ANNOTATIONS.reduce(
    (text, [field, annotation]) =>
      text.replace(field, `metadata.annotations["nginx.ingress.kubernetes.io/${annotation}"]`),
    withOriginalSecrets(message),
  ).replace(
    /spec\.rules\[(\d+)\](\.backendRefs\[0\])?(?![.\w[])/g,
    (_text, rule: string, backend: string | undefined) => fieldOf(Number(rule), backend),
  );
}
