import type { Ingress } from '../../../apis/ingress/index.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import { readLocalName } from './local-name.js';

type Authentication = NonNullable<TricksterTrafficPolicy['spec']['authentication']>;

const GUARD = { isGuard: true } as const;

/** `auth-type`, `auth-secret`, `auth-secret-type` and `auth-realm`. */
export function readPasswords(
  annotations: AnnotationReader,
  ingress: Ingress,
): Pick<Authentication, 'basic' | 'digest'> | undefined {
  const type = annotations.oneOf('auth-type', ['basic', 'digest'], GUARD);
  // What lies in the Secret shows itself: an htpasswd file has a key of its own.
  annotations.oneOf('auth-secret-type', ['auth-file', 'auth-map'], GUARD);
  const realm = annotations.matching('auth-realm', { form: /^[ -~]{1,256}$/, what: 'name of a realm' });
  const secret = readLocalName(annotations, 'auth-secret', ingress);
  if (type === undefined) {
    if (secret !== undefined)
      annotations.refuse('auth-secret', 'guards nothing without auth-type: basic', GUARD);
    return undefined;
  }
  if (annotations.text('auth-secret') === undefined)
    annotations.refuse('auth-type', 'needs auth-secret with the users', GUARD);
  if (secret === undefined) return undefined;
  const usersFrom = { name: secret };
  if (type === 'basic') return { basic: { usersFrom, ...(realm !== undefined && { realm }) } };
  if (realm !== undefined) return { digest: { usersFrom, realm } };
  annotations.refuse('auth-type', 'needs auth-realm, the realm of the lines in the Secret', GUARD);
  return undefined;
}
