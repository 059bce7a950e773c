import {
  mapProblems,
  type ProblemRecord,
  renameFields,
  type WithMessage,
} from '../../shared/causes/problem-message.js';
import { withOriginalSecret } from './copied-secrets.js';
import type { ServedIngress } from './served-ingress.js';

/** Fields of the implied policies, and the annotations that they come from. */
const ANNOTATIONS: readonly (readonly [field: RegExp, annotation: string])[] = [
  [/^spec\.authentication\.(basic|digest)\.usersFrom/, 'auth-secret'],
  [/^spec\.authentication\.clientCertificate\.caFrom/, 'auth-tls-secret'],
  [/^spec\.authentication\.service\.(url|backendRef)/, 'auth-url'],
  [/^spec\.mirror\.(url|backendRef)/, 'mirror-target'],
];

/** Makes a message about an implied route or policy name the fields and annotations of the Ingress. */
export function withFieldsOf<T extends WithMessage<ProblemRecord>>(
  { ingress, hosts }: ServedIngress,
  host: number,
  report: T,
): T {
  const paths = hosts[host]?.paths ?? [];
  const fieldOf = (rule: number, backend: string | undefined): string => {
    // The rules after those of the paths are the default backend, or else copies of them for redirects and canaries.
    if (rule === paths.length && ingress.spec.defaultBackend) return 'spec.defaultBackend';
    const path = paths[rule] ?? (paths.length === 1 ? paths[0] : undefined);
    return path ? `${path.field}${backend === undefined ? '' : '.backend'}` : 'spec.rules';
  };
  const rename = (field: string): string => {
    const [implied, annotation] = ANNOTATIONS.find(([pattern]) => pattern.test(field)) ?? [];
    if (implied)
      return field.replace(
        implied,
        `metadata.annotations["nginx.ingress.kubernetes.io/${annotation ?? ''}"]`,
      );
    const [, rule, backend] = /^spec\.rules\[(\d+)\](\.backendRefs\[0\])?$/.exec(field) ?? [];
    return rule === undefined ? field : fieldOf(Number(rule), backend);
  };
  return mapProblems(report, (problem) => renameFields(withOriginalSecret(problem), rename));
}
