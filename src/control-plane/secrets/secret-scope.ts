import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { originalSecretKey } from '../ingress/copied-secrets.js';

/** Which Secrets `kubernetes.secret_namespaces` lets the gateway read. */
export interface SecretScope {
  /** Undefined if the option is not set. */
  readonly secretNamespaces: readonly string[] | undefined;
  readonly isSecretRead: (key: string) => boolean;
}

export function secretScope(
  { secretNamespaces: listed }: { readonly secretNamespaces?: readonly string[] },
  ownNamespace: string,
): SecretScope {
  const namespaces = listed && new Set([ownNamespace, ...listed]);
  return {
    secretNamespaces: namespaces && [...namespaces],
    isSecretRead: (key) => namespaces?.has(parseNamespacedName(originalSecretKey(key)).namespace) ?? true,
  };
}
