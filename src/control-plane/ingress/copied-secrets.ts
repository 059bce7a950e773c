import type { ProblemRecord } from '../../shared/causes/problem-message.js';
import { type NamespacedName, parseNamespacedName } from '../../shared/formats/object-keys.js';
import { collect } from '../../shared/util/collections/collections.js';
import type { Secret } from '../apis/core/secret.js';
import { impliedName, isImplied, shownName } from '../apis/ingress/implied-names.js';
import type { ServedIngress } from './served-ingress.js';
import type { Secrets } from './tracked-objects.js';

/**
 * Policies refer to Secrets of their own namespace. An Ingress that may use a Secret of another namespace gets a copy of
 * it under this name. The copy exists only in the snapshot.
 */
export function copiedSecretName({ namespace, name }: NamespacedName): string {
  return impliedName(`${namespace}:${name}`);
}

/** The copies that an Ingress uses, each with the `namespace/name` of its original. */
export function secretCopiesOf({
  features,
}: ServedIngress): readonly { readonly name: string; readonly original: string }[] {
  const { basic, digest } = features.traffic?.authentication ?? {};
  const names = [
    (basic ?? digest)?.usersFrom.name,
    features.clientCertificate?.authentication?.caFrom?.name,
    features.backendTls?.secret,
  ];
  return collect(names, (name) =>
    name !== undefined && isCopy(name) ? [{ name, original: originalOf(name) }] : [],
  );
}

export function copiedSecrets(members: readonly ServedIngress[], secrets: Secrets): readonly Secret[] {
  return collect(members, (member) =>
    collect(secretCopiesOf(member), ({ name, original }) => {
      const secret = secrets.get(original);
      return secret ? [{ ...secret, metadata: { namespace: member.ingress.metadata.namespace, name } }] : [];
    }),
  );
}

/** Replaces the name of a copied Secret in a problem with that of the original. */
export function withOriginalSecret(problem: ProblemRecord): ProblemRecord {
  const { reference, cause } = problem;
  const { name } = parseNamespacedName(reference?.key ?? '');
  if (reference?.kind !== 'Secret' || !isCopy(name)) return problem;
  const key = originalOf(name);
  return { ...problem, reference: { ...reference, key }, cause: cause.replace(reference.key, () => key) };
}

/** Returns the key of the original for a copied Secret, and any other key unchanged. */
export function originalSecretKey(key: string): string {
  const { name } = parseNamespacedName(key);
  return isCopy(name) ? originalOf(name) : key;
}

function isCopy(name: string): boolean {
  return isImplied({ namespace: '', name });
}

/** The inverse of {@link copiedSecretName}, as `namespace/name`. */
function originalOf(copy: string): string {
  return shownName(copy).replace(':', '/');
}
