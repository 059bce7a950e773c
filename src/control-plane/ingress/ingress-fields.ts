import {
  grantFix,
  mapProblems,
  type ProblemRecord,
  renameFields,
  type WithMessage,
} from '../../shared/causes/problem-message.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { withOriginalSecret } from './copied-secrets.js';
import type { ServedIngress } from './served-ingress.js';

/** Fields of the implied policies, and the annotations that they come from. */
const ANNOTATIONS: readonly (readonly [field: RegExp, annotation: string])[] = [
  [/^spec\.authentication\.(basic|digest)\.usersFrom/, 'auth-secret'],
  [/^spec\.authentication\.clientCertificate\.caFrom/, 'auth-tls-secret'],
  [/^spec\.authentication\.service\.(url|backendRef)/, 'auth-url'],
  [/^spec\.mirror\.(url|backendRef)/, 'mirror-target'],
];

/**
 * Rewrites a message about an implied route or policy, so that it names the fields and annotations of the
 * Ingress.
 */
export function withFieldsOf<T extends WithMessage<ProblemRecord>>(
  served: ServedIngress,
  host: number,
  report: T,
): T {
  const { ingress, hosts } = served;
  const paths = hosts[host]?.paths ?? [];
  const fieldOf = (rule: number, backend: string | undefined): string => {
    // A route has one rule for each path of the host, in order. The next rule serves the default backend.
    // Further rules are copies for redirects and canaries, whose path is known only if the host has just one.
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
  return mapProblems(report, (problem) =>
    renameFields(withIngressGrant(withPortName(withOriginalSecret(problem), served), served), rename),
  );
}

/**
 * Puts the unknown port name into the problem. A route has only port numbers, so the graph has reported just
 * a missing port.
 */
function withPortName(problem: ProblemRecord, { ingress, hosts }: ServedIngress): ProblemRecord {
  const { key = '', portNames } = problem.reference ?? {};
  if (!portNames) return problem;
  const ofPaths = hosts.flatMap(({ paths }) =>
    paths.flatMap(({ backend, canary }) => [backend, canary?.backend]),
  );
  const unknown = [...ofPaths, ingress.spec.defaultBackend].flatMap((backend) => {
    const name =
      backend?.service?.name === parseNamespacedName(key).name ? backend.service.port.name : undefined;
    return name === undefined || portNames.includes(name) ? [] : [`"${name}"`];
  });
  if (unknown.length === 0) return problem;
  return { ...problem, cause: `Service ${key} has no port named ${[...new Set(unknown)].join(' or ')}` };
}

/**
 * Corrects the suggested ReferenceGrant for an `auth-url`: it must allow Ingresses, not the implied policy.
 */
function withIngressGrant(problem: ProblemRecord, { ingress, features }: ServedIngress): ProblemRecord {
  const { reference, field } = problem;
  const isNamed = field.startsWith('spec.authentication.service') && features.authPath === undefined;
  if (reference?.state !== 'forbidden' || !isNamed) return problem;
  const from = { group: 'networking.k8s.io', kind: 'Ingress', namespace: ingress.metadata.namespace };
  return {
    ...problem,
    fix: grantFix(from, { group: '', kind: reference.kind, ...parseNamespacedName(reference.key) }),
  };
}
