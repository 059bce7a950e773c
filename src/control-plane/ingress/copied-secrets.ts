import type { Secret } from '../apis/core/secret.js';
import { impliedName, isImplied, shownName } from '../apis/ingress/implied-names.js';
import type { ServedIngress } from './served-ingress.js';
import type { Secrets } from './tracked-objects.js';

/**
 * Policies refer to Secrets of their own namespace. An Ingress that may use a Secret of another namespace gets a copy of
 * it under this name. The copy exists only in the snapshot.
 */
export function copiedSecretName({
  namespace,
  name,
}: {
  readonly namespace: string;
  readonly name: string;
}): string {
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
  return names.flatMap((name) =>
    name !== undefined && isImplied({ namespace: '', name })
      ? [{ name, original: shownName(name).replace(':', '/') }]
      : [],
  );
}

export function copiedSecrets(members: readonly ServedIngress[], secrets: Secrets): readonly Secret[] {
  return members.flatMap((member) =>
    secretCopiesOf(member).flatMap(({ name, original }) => {
      const secret = secrets.get(original);
      return secret ? [{ ...secret, metadata: { namespace: member.ingress.metadata.namespace, name } }] : [];
    }),
  );
}

/** Makes a message name the original of a copy. */
export function withOriginalSecrets(message: string): string {
  return message.replace(/Secret [a-z0-9-]+\/ingress:([a-z0-9-]+):/g, 'Secret $1/');
}
