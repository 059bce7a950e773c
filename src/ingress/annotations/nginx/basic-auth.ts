import type { Ingress } from '../../../apis/ingress/index.js';
import type { TricksterTrafficPolicy } from '../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { AnnotationReader } from '../annotation-reader.js';
import { readLocalName } from './local-name.js';

type Authentication = NonNullable<TricksterTrafficPolicy['spec']['authentication']>;

const GUARD = { isGuard: true } as const;

/** `auth-type`, `auth-secret`, `auth-secret-type` and `auth-realm`. */
export function readBasicAuth(
  annotations: AnnotationReader,
  ingress: Ingress,
): Authentication['basic'] | undefined {
  const type = annotations.oneOf('auth-type', ['basic', 'digest'], GUARD);
  // What lies in the Secret shows itself: an htpasswd file has a key of its own.
  annotations.oneOf('auth-secret-type', ['auth-file', 'auth-map'], GUARD);
  const realm = annotations.matching('auth-realm', { form: /^[ -~]{1,256}$/, what: 'name of a realm' });
  const secret = readLocalName(annotations, 'auth-secret', ingress);
  if (type === 'digest')
    annotations.unsupported(
      'auth-type',
      'asks for digest, which is not here: use basic, over https, with bcrypt in the Secret',
      GUARD,
    );
  if (type !== 'basic') {
    if (type === undefined && secret !== undefined)
      annotations.refuse('auth-secret', 'guards nothing without auth-type: basic', GUARD);
    return undefined;
  }
  if (annotations.text('auth-secret') === undefined)
    annotations.refuse('auth-type', 'needs auth-secret with the users', GUARD);
  if (secret === undefined) return undefined;
  return { usersFrom: { name: secret }, ...(realm !== undefined && { realm }) };
}
