import type { Ingress } from '../../../apis/ingress/index.js';
import type { AnnotationReader } from '../annotation-reader.js';

/** Who makes certificates for a host asks for it, without TLS and without a password. */
const CHALLENGES = '/.well-known/acme-challenge';

/** The paths of an Ingress that begin with one of those that a setting of the ConfigMap lists. */
export function exemptPaths(
  annotations: AnnotationReader,
  setting: 'no-auth-locations' | 'no-tls-redirect-locations',
  { spec }: Ingress,
): readonly string[] {
  const listed = (annotations.setting(setting) ?? CHALLENGES).split(',').map((path) => path.trim());
  const paths = (spec.rules ?? []).flatMap(({ http }) => (http?.paths ?? []).map(({ path }) => path));
  return [...new Set(paths)].filter((path) => listed.some((start) => start !== '' && path.startsWith(start)));
}
