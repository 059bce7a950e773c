import type { Ingress } from '../../../apis/ingress/index.js';
import type { AnnotationReader } from '../annotation-reader.js';

/** The default of both settings. A certificate authority fetches this path without TLS or credentials. */
const CHALLENGES = '/.well-known/acme-challenge';

/** The paths of an Ingress that start with one of the prefixes in a ConfigMap setting. */
export function exemptPaths(
  annotations: AnnotationReader,
  setting: 'no-auth-locations' | 'no-tls-redirect-locations',
  { spec }: Ingress,
): readonly string[] {
  const listed = (annotations.setting(setting) ?? CHALLENGES).split(',').map((path) => path.trim());
  const paths = (spec.rules ?? []).flatMap(({ http }) => (http?.paths ?? []).map(({ path }) => path));
  return [...new Set(paths)].filter((path) => listed.some((start) => start !== '' && path.startsWith(start)));
}
